package render

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis/internal/bounded"
	"nines/analysis/internal/faultgrid"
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

// outageErrors returns how far the outage times in the cells may be from the truth. The errors of a total add up, so they
// can far exceed the resolution, which is 0 if there are no such times.
func outageErrors(cells []section.Cell) (resolution, tooLong, tooShort float64) {
	include := func(v bounded.Value) {
		tooLong = max(tooLong, v.Estimate-v.Lower)
		if !math.IsInf(v.Upper, 1) {
			tooShort = max(tooShort, v.Upper-v.Estimate)
		}
	}
	for _, c := range cells {
		v := c.Value
		if v == nil || !v.Present() || v.Resolution == 0 {
			continue
		}
		resolution = max(resolution, v.Resolution)
		if v.Under() == 0 { // otherwise the cell shows its bound
			include(v.Value)
		}
		for _, s := range v.Samples { // a range or an interval shows them, but a heat map has neither
			if s.Estimate > 0 && c.Heat == nil {
				include(s.Value)
			}
		}
	}
	return resolution, max(tooLong, resolution), max(tooShort, resolution)
}

// farLarger is the factor from which one error does not stand for another.
const farLarger = 4

func errorText(ms float64) string {
	return humanize.Trim(Value(view.Exact(metric.Milliseconds, humanize.RoundUp(ms, 2))))
}

// accuracy states the [outageErrors], or returns "" if there are none.
func accuracy(cells []section.Cell) string {
	switch resolution, tooLong, tooShort := outageErrors(cells); {
	case resolution == 0, cells[len(cells)-1].Heat != nil: // a heat map has its own note
		return ""
	case max(tooLong, tooShort) > farLarger*min(tooLong, tooShort):
		return fmt.Sprintf("Some outage times may be up to %s too long, or up to %s too short.", errorText(tooLong), errorText(tooShort))
	default:
		return fmt.Sprintf("Outage times are accurate to within %s.", errorText(max(tooLong, tooShort)))
	}
}

// explainOnce gives the tables of a document their legends, without the notes that an unfolded table above them has.
// Only the first table with outage times states their accuracy, and warns if that of a later table is far worse.
func explainOnce(parts []section.Part) []section.Part {
	var seen []string
	var stated *string
	var statedError, worstError float64
	for _, p := range parts {
		for i := range p.Tables {
			t := &p.Tables[i]
			cells := slices.Concat(t.Rows...)
			own := accuracy(cells)
			if t.HeatMap {
				own = strings.Join(faultgrid.Accuracy(t.Rows[0][1].Heat.Table), "")
			}
			notes, definitions := t.SplitNotes()
			notes = slices.DeleteFunc(append(notes, legend(cells)...), func(n string) bool { return slices.Contains(seen, n) || n == own && stated != nil })
			if p.Place < section.Details && len(t.Rows) <= longTable {
				seen = append(seen, notes...)
			}
			t.Notes, t.Explained = append(definitions, notes...), true
			_, tooLong, tooShort := outageErrors(cells)
			worstError = max(worstError, tooLong, tooShort)
			if at := slices.Index(t.Notes, own); at >= 0 {
				stated, statedError = &t.Notes[at], worstError
			}
		}
	}
	if stated != nil && worstError > farLarger*statedError {
		*stated += " Some times in the tables below may be off by up to " + errorText(worstError) + "."
	}
	return parts
}
