package section

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/analysis/internal/faultgrid"
	"nines/analysis/internal/view"
	"nines/internal/base/humanize"
	"nines/internal/comparison/rounds"
	"nines/internal/comparison/scorecard"
)

// ScorecardFindings says in a few sentences which significant differences a scorecard found, with one message for each
// class of systems. A class of one system has none. If slices are missing, the first message says so.
func ScorecardFindings(c *scorecard.Card, scores []view.Score) []Message {
	all := missingSlices(c)
	for _, commit := range []bool{false, true} {
		for _, t := range view.FaultTables(scoresOfKind(scores, commit).scores) {
			if len(t.Columns) < 2 {
				continue
			}
			sentences := downtimeFindings(t.FaultTable)
			for _, speed := range c.Comparisons {
				if slices.ContainsFunc(t.Columns, func(col view.FaultColumn) bool { return col.Name == speed.Reference }) {
					sentences = append(sentences, throughputFindings(speed)...)
				}
			}
			all = append(all, Message{Label: t.Class.String(), Text: strings.Join(sentences, " ")})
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

// fastestSystems returns the ranked systems that no other beats, and those that tie with all of them.
func fastestSystems(c *rounds.Comparison) (fastest []string) {
	var unbeaten []string
	for _, y := range c.Systems {
		beatsOne := slices.ContainsFunc(c.Systems, func(o rounds.System) bool { return slices.Contains(o.SlowerThan, y.Name) })
		ranked := beatsOne || len(y.TiesWith) > 0
		if ranked && len(y.SlowerThan) == 0 {
			unbeaten = append(unbeaten, y.Name)
		}
	}
	for _, y := range c.Systems {
		noTie := func(name string) bool { return !slices.Contains(y.TiesWith, name) }
		tiesWithAll := len(unbeaten) > 0 && !slices.ContainsFunc(unbeaten, noTie)
		if tiesWithAll || slices.Contains(unbeaten, y.Name) {
			fastest = append(fastest, y.Name)
		}
	}
	return fastest
}

func throughputFindings(c *rounds.Comparison) []string {
	fastest := fastestSystems(c)
	differs := slices.ContainsFunc(c.Systems, func(y rounds.System) bool { return len(y.SlowerThan) > 0 })
	switch {
	case len(fastest) == 0:
		return nil
	case !differs:
		return []string{"No difference in throughput is significant."}
	case len(fastest) == 1:
		return []string{"The highest throughput is reached by " + fastest[0] + "."}
	}
	return []string{"The highest throughput is a tie between " + humanize.All(fastest) + "."}
}
