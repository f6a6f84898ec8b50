package metric

import (
	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
)

// withSharedOutages returns a copy of the metric that allows for overlapping faults. An outage counts for the fault that
// began last. If an earlier fault was still active, and has no downtime of its own, its value is the length of that outage.
func (m Metric) withSharedOutages() Metric {
	read := m.Episode
	isDowntime := m.Stream != NoStream && m.Group == flaws.Downtime
	if read == nil || !isDowntime && m.ID != FirstWrite {
		return m
	}
	m.Episode = func(e *Episode) Sample {
		x := read(e)
		if !x.Present() || x.Censored || !(e.HealFrom > e.Until) {
			return x
		}
		shared := Highest(Streams(e.Trial), func(shard *analysis.Summary) Sample { return m.sharedIn(shard, e) })
		switch {
		case shared.Estimate == 0:
		case isDowntime:
			if x.Estimate == 0 {
				x.Value, x.Doubt = shared.Value, shared.Doubt
			}
			x.Shared = shared.Estimate
		case x.Estimate == 0: // it would mean that writes never stopped
			return None()
		}
		return x
	}
	return m
}

// sharedIn returns the length of the longest outage that an episode shares with a later one.
func (m Metric) sharedIn(s *analysis.Summary, e *Episode) Sample {
	all := m.Stream.In(s)
	o := downtime.SharedIn(all, e.Episode, &s.Facts)
	if o.Length == 0 {
		return Of(0)
	}
	x := Sample{Value: bounded.Observed(float64(o.Length), o.Censored)}
	return x.AsTotalOf(all, float64(o.Start), float64(o.Start+o.Length))
}
