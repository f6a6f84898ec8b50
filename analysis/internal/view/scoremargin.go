package view

import (
	"nines/analysis/internal/metric"
)

// Margin is the relative difference below which a scorecard does not prefer one value to another. Most of its steps have
// one trial, and so no confidence interval.
const Margin = 0.1

// ClearlyBelow reports whether a is less than b by the [Margin], whatever their confidence intervals allow. It is false
// for values of fault injections that are too few for an interval.
func ClearlyBelow(a, b Value) bool {
	tooFew := func(v Value) bool { return v.Resolution > 0 && !v.HasInterval() && !v.Censored }
	if !a.Present() || !b.Present() || a.Censored || tooFew(a) || tooFew(b) {
		return false
	}
	most, least := max(a.Estimate, a.Under()), b.Estimate
	if a.HasInterval() {
		most = max(most, a.Hi)
	}
	if b.HasInterval() {
		least = min(least, b.Lo)
	}
	return most < least && a.Estimate*(1+Margin) < b.Estimate
}

// CellUnder returns the system's cell in the row of a fault. Its outage is a lower bound if the healing ended it.
func (s *Score) CellUnder(fault string) FaultCell {
	for row, c := range s.FaultCells() {
		if s.Faults.Rows[row].Fault.Spec == fault {
			c.Outage.Value = c.Outage.CensoredIf(c.Injections > 0 && c.neverGood())
			return c
		}
	}
	return FaultCell{Outage: Absent(metric.NotMeasured)}
}

// TotalOutage adds up the system's column in the table of faults. The ends of its interval are the sums of those of the
// cells, which makes it wider than a confidence interval. It is absent unless every cell can be ranked.
func (s *Score) TotalOutage() Value {
	total := Exact(metric.Milliseconds, 0)
	total.Lo, total.Hi = 0, 0
	for _, c := range s.FaultCells() {
		v := c.Outage
		if !v.Present() || !v.HasInterval() || c.NoLeader || c.Status() != Valid {
			return Absent(metric.NotApplicable)
		}
		total.Value = total.Map(func(sum float64) float64 { return sum + v.Estimate })
		total.Lo += v.Lo
		total.Hi += v.Hi
	}
	return total
}
