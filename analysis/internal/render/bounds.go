package render

import (
	"fmt"
	"math"

	"nines/analysis/internal/bounded"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
)

// complement formats 1 minus a fraction. It adds the lower bound if the fraction may be over 10% higher.
func complement(v view.Value) (main, bound string) {
	switch {
	case v.Censored && v.Estimate < 1:
		return "≤ " + percent(1-v.Estimate), ""
	case v.Under() > 0:
		return "over " + leastComplement(v.Under()), ""
	case !v.Censored && v.Upper > 1.1*v.Estimate:
		bound = " (at least " + leastComplement(v.Upper) + ")"
	}
	return percent(1 - v.Estimate), bound
}

// leastComplement formats 1 minus an upper bound, rounded down to the digits that [percent] shows.
func leastComplement(upper float64) string {
	digits := 3
	if upper < 0.1 {
		digits = 2
	}
	return percent(max(0, 1-humanize.RoundUp(upper, digits)))
}

// accuracy says how far the outage times in the cells may be from the truth, or returns "" if there are none. The
// errors of a total add up, so they can far exceed the resolution.
func accuracy(cells []section.Cell) string {
	var resolution, tooLong, tooShort float64
	include := func(v bounded.Value) {
		tooLong = max(tooLong, v.Estimate-v.Lower)
		if !math.IsInf(v.Upper, 1) {
			tooShort = max(tooShort, v.Upper-v.Estimate)
		}
	}
	for _, c := range cells {
		v := c.Value
		if v == nil || !v.Present() || v.Resolution == 0 || c.Heat != nil { // a heat map has its own note
			continue
		}
		resolution = max(resolution, v.Resolution)
		if v.Under() == 0 { // otherwise the cell shows its bound
			include(v.Value)
		}
		for _, s := range v.Samples { // a range or an interval shows them
			if s.Estimate > 0 {
				include(s.Value)
			}
		}
	}
	show := func(ms float64) string {
		return humanize.Trim(Value(view.Exact(metric.Milliseconds, humanize.RoundUp(max(ms, resolution), 2))))
	}
	switch worst := max(tooLong, tooShort); {
	case resolution == 0:
		return ""
	case worst > 4*max(resolution, min(tooLong, tooShort)):
		return fmt.Sprintf("Some outage times may be up to %s too long, or up to %s too short.", show(tooLong), show(tooShort))
	default:
		return fmt.Sprintf("Outage times are accurate to within %s.", show(worst))
	}
}
