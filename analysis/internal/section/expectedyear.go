package section

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/analysis/project"
	"nines/internal/base/humanize"
)

// expectedYearHeading heads a column of [expectedYearCell].
const expectedYearHeading = "expected downtime per year (95% CI)"

// extrapolatedMark precedes an estimate that assumes how outages would have ended.
const extrapolatedMark = "≈"

// expectedYearCell shows the expected yearly downtime with its confidence interval. Its table needs
// [expectedYearNotes].
func expectedYearCell(p *project.Projection) Cell { return text(expectedText(p, p.Expected.Estimate)) }

// singleFaultsCell is like [expectedYearCell], without the overlapping crashes.
func singleFaultsCell(p *project.Projection) Cell { return text(expectedText(p, p.Expected.Single)) }

func expectedText(p *project.Projection, e project.Estimate) string {
	value := yearly(e.Value)
	if p.Expected.Extrapolated {
		value = extrapolatedMark + " " + value
	}
	switch {
	case p.Expected.AtLeast:
		return fmt.Sprintf("%s (≥ %s)", value, yearly(e.Lo))
	case p.Expected.Single.Hi == 0:
		return value + " (no outage seen)"
	}
	return fmt.Sprintf("%s (%s)", value, yearlyInterval(e))
}

// yearlyInterval formats a confidence interval. It shows both ends even if they are equal.
func yearlyInterval(e project.Estimate) string {
	number, unit := humanize.Rough(float64(e.Lo))
	if _, other := humanize.Rough(float64(e.Hi)); e.Lo > 0 && unit == other {
		return number + " to " + yearly(e.Hi)
	}
	return yearly(e.Lo) + " to " + yearly(e.Hi)
}

// expectedYearNotes explains the cells of [expectedYearCell].
func expectedYearNotes(ps []*project.Projection) (notes []string) {
	var overlaps []project.Figure
	for _, p := range ps {
		if p.Expected.Extrapolated {
			notes = appendNew(notes, extrapolatedMark+" Assumes that an outage which lasted until its fault was healed lasts until the repair. The interval also covers that it was about to end.")
		}
		if p.Expected.Overlap > 0 {
			overlaps = append(overlaps, p.Expected.Overlap)
		}
	}
	if len(overlaps) == 0 {
		return notes
	}
	whose := ""
	if len(overlaps) < len(ps) {
		whose = " of a replicated system"
	}
	return append(notes, fmt.Sprintf("The expected downtime%s includes %s from overlapping crashes that leave no quorum, whatever the protocol.",
		whose, yearlyRange(slices.Min(overlaps), slices.Max(overlaps))))
}

// worstYearSentence states the worst case of the projections, or is "" if there are none.
func worstYearSentence(ps []*project.Projection) string {
	if len(ps) == 0 {
		return ""
	}
	byWorstCase := func(a, b *project.Projection) int { return cmp.Compare(a.To, b.To) }
	least, most := slices.MinFunc(ps, byWorstCase), slices.MaxFunc(ps, byWorstCase)
	amount := fmt.Sprintf("%s per year (%s nines)", yearly(most.To), ninesDown(most.To))
	if yearly(least.To) != yearly(most.To) {
		amount = yearlyRange(least.To, most.To) + " per year, depending on the system"
	}
	if slices.ContainsFunc(ps, func(p *project.Projection) bool { return p.Expected.AtLeast }) {
		amount = "at least " + amount
	}
	rates := ""
	if most.High.Worst != most.Mid.Worst {
		rates = "fault rates are high and "
	}
	return fmt.Sprintf("Worst case, if %soutages that the tests could have missed last until the repair: %s.", rates, amount)
}

// ninesDown formats a yearly downtime as nines. It rounds down, so that it claims no nine that is not reached.
func ninesDown(downtime project.Figure) string {
	nines := math.Floor(10*float64(ninesOf(downtime))) / 10
	if math.IsInf(nines, 1) {
		return "∞"
	}
	return fmt.Sprintf("%.1f", nines)
}
