package view

import "nines/analysis/scorecard"

// ClearlyBelow reports whether a is less than b by the [scorecard.Margin], whatever their confidence intervals allow. It is false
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
	return most < least && a.Estimate*(1+scorecard.Margin) < b.Estimate
}
