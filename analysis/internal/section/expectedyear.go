package section

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/analysis/project"
	"nines/internal/humanize"
)

// expectedYearHeading heads a column of [expectedYearCell].
const expectedYearHeading = "expected downtime per year (95% CI)"

// extrapolatedNote explains [extrapolatedMark].
const extrapolatedNote = extrapolatedMark + " Assumes that an outage which lasted until its fault was healed lasts until the repair. The interval also covers that it was about to end."

// singleFaultsHeading heads a column of [singleFaultsCell].
const singleFaultsHeading = "without overlapping crashes"

// extrapolatedMark follows an estimate that assumes how outages would have ended.
const extrapolatedMark = "¶"

// expectedYearCell shows the expected yearly downtime with its confidence interval. Its table needs
// [expectedYearNotes].
func expectedYearCell(p *project.Projection) Cell {
	return text(expectedText(p, p.Expected.Estimate))
}

// singleFaultsCell is like [expectedYearCell], without the overlapping crashes.
func singleFaultsCell(p *project.Projection) Cell {
	return text(expectedText(p, p.Expected.Single))
}

func expectedText(p *project.Projection, e project.Estimate) string {
	value := estimateText(e.Value, p.Expected.Extrapolated)
	switch {
	case p.Expected.AtLeast:
		return fmt.Sprintf("%s (≥ %s)", value, yearly(e.Lo))
	case p.Expected.Single.Hi == 0:
		return value + " (no outage seen)"
	}
	return fmt.Sprintf("%s (%s)", value, yearlyInterval(e))
}

func estimateText(downtime project.Figure, extrapolated bool) string {
	if extrapolated {
		return yearly(downtime) + extrapolatedMark
	}
	return yearly(downtime)
}

// mostlyOverlap reports whether overlapping crashes outweigh the measured outages, and so may hide their differences.
func mostlyOverlap(p *project.Projection) bool {
	return p.Expected.Overlap > p.Expected.Single.Value
}

// expectedNinesCell shows the expected downtime as nines. Without any outage or upper bound, their number is unknown.
func expectedNinesCell(p *project.Projection) Cell {
	e := p.Expected
	if e.Value == 0 || e.AtLeast {
		return text("unknown")
	}
	if e.Extrapolated {
		return text(ninesDown(e.Value) + extrapolatedMark)
	}
	return text(ninesDown(e.Value))
}

// expectedSentence states the expected downtime of one system.
func expectedSentence(p *project.Projection) string {
	e := p.Expected
	if e.Value == 0 && !e.AtLeast {
		return "No downtime was measured for the faults that have a rate."
	}
	subject := "Expected downtime"
	if kindsDiffer(p) {
		subject += " for " + p.Of
	}
	interval := "95% CI " + yearlyInterval(e.Estimate)
	switch {
	case e.AtLeast:
		interval = "at least " + yearly(e.Lo) + ", with no upper bound"
	case e.Single.Hi == 0:
		interval = "all from overlapping crashes"
	}
	sentence := fmt.Sprintf("%s is %s per year (%s)", subject, yearly(e.Value), interval)
	if !e.AtLeast {
		sentence += ", or " + ninesDown(e.Value) + " nines"
	}
	if e.Extrapolated {
		sentence += ", if outages that lasted until healing last until the repair"
	}
	return sentence + "."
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
			notes = appendNew(notes, extrapolatedNote)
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
	alike := ""
	if slices.Min(overlaps) == slices.Max(overlaps) { // otherwise the quorums differ
		alike = ", whatever the protocol"
	}
	return append(notes, fmt.Sprintf("The expected downtime%s includes %s from overlapping crashes that leave no quorum%s.",
		whose, yearlyRange(slices.Min(overlaps), slices.Max(overlaps)), alike))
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
