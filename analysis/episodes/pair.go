package episodes

import (
	"math"

	"nines/analysis/internal/metric"
	"nines/analysis/stats"
)

// A Pair is the same fault on the same system, in real and in virtual time.
type Pair struct {
	Measured, Modelled *Group
	// Shift is how much longer outages are in virtual time, as a Hodges-Lehmann estimate with its
	// confidence interval: see [stats.Shift]. It is NaN if either side has a censored episode, or too
	// few episodes for an interval.
	Shift Estimate
}

// Pairs matches each real-time group with the virtual-time group at the same load or, failing that, the
// nearest load. CPU time is usually free in virtual time, so the load matters less there. The two groups are
// only compared, never merged.
func (s Set) Pairs() []Pair {
	var out []Pair
	for i := range s.Groups {
		a := &s.Groups[i]
		if b := s.virtualCounterpart(a); b != nil && !a.Virtual && a.Downtime().N > 0 {
			out = append(out, Pair{a, b, shift(a, b)})
		}
	}
	return out
}

// virtualCounterpart returns the virtual-time group to compare with a real-time group, or nil if there
// is none.
func (s Set) virtualCounterpart(a *Group) *Group {
	var best *Group
	rateDistance := func(g *Group) float64 { return math.Abs(g.Rate - a.Rate) }
	for i := range s.Groups {
		b := &s.Groups[i]
		key := a.Key
		key.Virtual, key.Rate, key.OfKnee = true, b.Rate, b.OfKnee
		if b.Key == key && b.Downtime().N > 0 && (best == nil || rateDistance(b) < rateDistance(best)) {
			best = b
		}
	}
	return best
}

func shift(a, b *Group) Estimate {
	none := Estimate{math.NaN(), math.NaN(), math.NaN()}
	if a.Downtime().Censored+b.Downtime().Censored > 0 {
		return none
	}
	d, i, ok := stats.Shift(a.outages(), b.outages(), Level)
	if !ok {
		return none
	}
	return Estimate{d, i.Lo, i.Hi}
}

// outages returns the downtime of each included episode.
func (g *Group) outages() []float64 {
	var v []float64
	for _, o := range g.Used() {
		v = append(v, o.Value(metric.Downtime).Value) // the statistics skip NaN
	}
	return v
}
