package project

import "math"

// extrapolationFactor is how many times longer than anything observed a repair, a recovery or a pattern
// of recurring outages is assumed to last.
const extrapolationFactor = 10

// repairTimes are the usual and worst-case repair times of a class. Both come from the rates. If those
// give none, the usual repair is as long as the longest measured fault, and the worst is ten times that.
type repairTimes struct{ usual, worst Repair }

func newRepairTimes(r Repair, episodes []Episode) repairTimes {
	if r != nil {
		return repairTimes{r, r}
	}
	longest := 0.0
	for _, e := range episodes {
		longest = max(longest, e.Outage)
		if !math.IsNaN(e.Duration) {
			longest = max(longest, e.Duration)
		}
	}
	if longest == 0 { // no fault duration is known, so nothing bounds the repair time
		return repairTimes{Constant(0), Constant(Year)}
	}
	return repairTimes{Constant(longest), Constant(extrapolationFactor * longest)}
}

// shortened returns the mean length of the initial outage if a repair that comes first ends it. An outage
// without a fault duration may be that of a real incident, repair included, so it keeps its length.
func (s *observation) shortened(r Repair) float64 {
	if s.length == 0 {
		return s.at
	}
	return meanCapped(r, s.at)
}

// mostIfEnded returns the most that the initial outage and the recurring ones cost, if they end by
// themselves. If the repair comes first, the service may still need the given recovery time.
func (s *observation) mostIfEnded(r Repair, recovery float64) float64 {
	cost := s.at
	if s.at > 0 {
		slower, _, _ := r.Above(s.at)
		cost = max(cost, meanCapped(r, s.at)+(1-slower)*recovery)
	}
	recurring := s.recurrence * meanExcess(r, s.length)
	return max(cost, min(cost+recurring, r.Mean())) // outages recur only until the repair
}

// distinctRatio is the factor by which two durations must differ to be more than timing noise.
const distinctRatio = 1.25

// meanCapped returns the mean of the repair time R when it is capped at t: E[min(R, t)].
func meanCapped(r Repair, t float64) float64 { return r.Mean() - meanExcess(r, t) }

// meanExcess returns the mean time by which the repair time R exceeds t: E[max(R-t, 0)].
func meanExcess(r Repair, t float64) float64 {
	p, mean, _ := r.Above(t)
	return mean - t*p
}

// meanExcessBeyond is like meanExcess, but counts only repairs that take longer than limit: E[R-t; R >
// limit]. It requires limit ≥ t.
func meanExcessBeyond(r Repair, t, limit float64) float64 {
	p, mean, _ := r.Above(limit)
	return mean - t*p
}
