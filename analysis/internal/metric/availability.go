package metric

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/record"
	"nines/results"
)

// The availabilities by time.
const (
	Availability        ID = "availability"
	WriteAvailability   ID = "write_availability"
	PublishAvailability ID = "publish_availability"
)

// availabilities declares the metrics that restate one of the downtimes among the others.
func availabilities(others []Metric) []Metric {
	of := func(id, without ID, outage string) Metric {
		downtime := others[slices.IndexFunc(others, func(m Metric) bool { return m.ID == without })]
		return Metric{
			ID:         id,
			Requires:   downtime.needs(),
			Unit:       Ratio,
			Better:     results.More,
			Group:      downtime.Group,
			Aggregate:  Pooled, // a rare outage must not vanish in a median
			Without:    without,
			Definition: "share of the time without a " + outage + " outage",
			Trial:      func(s *analysis.Summary) Sample { return downtime.Trial(s).AsAvailability(s) },
		}
	}
	const unit = "write-availability-%"
	return []Metric{
		of(WriteAvailability, WriteDowntime, "write").benchmarked(GoUnits{NoFaults: unit, Faults: unit}),
		of(PublishAvailability, PublishDowntime, "publish"),
		of(Availability, TotalDowntime, "full"),
	}
}

// AsAvailability converts the total downtime of a trial to the remaining fraction of its measured period.
func (x Sample) AsAvailability(s *analysis.Summary) Sample {
	period := probedTime(s)
	if !x.Present() || period <= 0 {
		return None()
	}
	if x.Estimate == 0 {
		x.Upper = max(x.Upper, x.Floor)
	}
	rest := func(ms float64) float64 { return max(0, 1-ms/period) }
	return Sample{
		Estimate: rest(x.Estimate), Lower: rest(x.Upper), Upper: rest(x.Lower),
		Base:     period,
		AtMost:   x.Censored,
		Unprobed: x.Unprobed,
		Doubt:    x.Doubt,
	}
}

// probedTime returns the measured period in ms, without a final wait for the stragglers of an imported file.
func probedTime(s *analysis.Summary) float64 {
	period := 1000 * s.Period().Seconds()
	if !record.UsesTraffic(&s.Facts) || !s.Gaps.Measured {
		return period
	}
	var end analysis.MS
	for i, bin := range s.Timeline {
		if bin.Due > 0 {
			end = analysis.MS(i+1)*s.BinMS + s.Gaps.Resolution
		}
	}
	for _, st := range []Stream{AllProbes, WriteProbes} {
		for _, o := range slices.Concat(st.In(s).List, Unobserved(st.In(s))) {
			end = max(end, o.Start+o.Length)
		}
	}
	return min(period, float64(end))
}
