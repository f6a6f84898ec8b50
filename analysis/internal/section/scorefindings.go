package section

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/analysis/internal/faultgrid"
	"nines/analysis/internal/view"
	"nines/analysis/scorecard"
	"nines/internal/humanize"
)

// faultFindings says in a few sentences which significant differences each table of faults has. A class of one system has
// no message.
func faultFindings(scores []view.Score) (all []Message) {
	for _, commit := range []bool{false, true} {
		for _, t := range view.FaultTables(scoresOfKind(scores, commit).scores) {
			if len(t.Columns) > 1 {
				all = append(all, Message{Label: t.Class.String(), Text: strings.Join(downtimeFindings(t.FaultTable), " ")})
			}
		}
	}
	return all
}

// A rowDifference is the systems of a row that are each significantly worse than each of some others.
type rowDifference struct {
	row           int
	worse, better []int   // columns
	gap           float64 // between the closest outages of the two sides
}

func downtimeFindings(t *view.FaultTable) []string {
	var found []rowDifference
	for i := range t.Rows {
		if d, ok := differenceIn(t, i); ok {
			found = append(found, d)
		}
	}
	faults := humanize.Count(len(t.Rows), "fault")
	if len(found) == 0 {
		return []string{fmt.Sprintf("No difference in downtime is significant (%s). More injections can show smaller ones: "+
			"run without --quick, or raise faults[0].episodes with --set.", faults)}
	}
	sentences := []string{fmt.Sprintf("The time without a good write differs significantly under %d of %s.", len(found), faults)}
	found = slices.DeleteFunc(found, func(d rowDifference) bool { return t.Rows[d.row].Mismatched }) // no good example
	slices.SortStableFunc(found, func(a, b rowDifference) int { return cmp.Compare(b.gap, a.gap) })
	for i, d := range found {
		largest := i == 0
		mostCommon := t.Rows[d.row].Fault.Spec == scorecard.Crash
		if largest || mostCommon {
			sentences = append(sentences, fmt.Sprintf(`Under "%s", it is %s, against %s.`,
				faultgrid.Labels(t)[d.row], outagesOf(t, d.row, d.worse), outagesOf(t, d.row, d.better)))
		}
	}
	return sentences
}

// differenceIn returns the widest significant difference of a row.
func differenceIn(t *view.FaultTable, row int) (widest rowDifference, ok bool) {
	cells := t.Rows[row].Cells
	outage := func(column int) float64 { return cells[column].Outage.Estimate }
	byOutage := func(a, b int) int { return cmp.Compare(outage(a), outage(b)) }
	for _, c := range cells {
		if len(c.WorseThan) == 0 {
			continue
		}
		d := rowDifference{row: row, better: slices.SortedStableFunc(slices.Values(c.WorseThan), byOutage)}
		for column, other := range cells {
			tiesWithOne := slices.ContainsFunc(d.better, func(b int) bool { return !slices.Contains(other.WorseThan, b) })
			if !tiesWithOne {
				d.worse = append(d.worse, column)
			}
		}
		slices.SortStableFunc(d.worse, byOutage)
		d.gap = outage(d.worse[0]) - outage(d.better[len(d.better)-1])
		if !ok || d.gap > widest.gap {
			widest, ok = d, true
		}
	}
	return widest, ok
}

// outagesOf describes cells that are sorted by their outage, as in "1.10 to 1.23 s for raft and etcdraft".
func outagesOf(t *view.FaultTable, row int, columns []int) string {
	var names, seconds []string
	for _, column := range columns {
		names = append(names, t.Columns[column].Name)
		seconds = append(seconds, faultgrid.Seconds(t.Rows[row].Cells[column]))
	}
	span := slices.Compact([]string{seconds[0], seconds[len(seconds)-1]})
	return strings.Join(span, " to ") + " s for " + humanize.All(names)
}
