package section

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis/internal/metric"
	"nines/analysis/internal/sweep"
	"nines/analysis/internal/view"
)

// answeringSweeps returns the sweeps that the run was made for.
func answeringSweeps(run *view.Run) []*sweep.Sweep {
	return slices.DeleteFunc(sweep.Of(run), func(w *sweep.Sweep) bool { return !w.Answers() })
}

// sweepTable has a row for each matrix cell of a sweep, and after its two keys a column for each measure.
func sweepTable(w *sweep.Sweep) Table {
	t := newTable(w.Title(), 2, nameColumn("system"), nameColumn(w.Axis))
	t.Inline = true
	for _, m := range w.Measures {
		c := metricColumn(m.Metric).headed(m.Heading())
		if m.Shown&sweep.InChart != 0 {
			c.Spread = IntervalOrRange
		}
		t.Columns = append(t.Columns, c)
	}
	counted := w.Measures[0].OfInjections
	if counted {
		t.Columns = append(t.Columns, numberColumn("n").defined(Episode.Term()))
	}
	for _, s := range w.Series {
		for _, p := range s.Points {
			row := []Cell{text(s.Label()), text(p.Label)}
			for _, v := range p.Values {
				row = append(row, value(v))
			}
			if counted {
				row = append(row, count(p.Values[0].N))
			}
			t.add(row...)
			if strings.Contains(p.Cell.Name, "#") { // its label has only the number of a setting
				t.define("In the other tables, " + s.Label() + " at " + p.Label + " is " + p.Cell.Name + ".")
			}
		}
	}
	t.note(w.Note)
	return t
}

// sweepGrids shows each main measure of a sweep as a grid of series by positions.
func sweepGrids(w *sweep.Sweep) (all []Table) {
	full := sweepTable(w)
	for i, m := range w.Measures {
		if m.Shown&sweep.InSummary == 0 {
			continue
		}
		subject := m.Heading()
		if m.Unit == metric.PerSecond { // the title has the unit, which would make the grid too wide
			subject += " (ops/s)"
			for _, row := range full.Rows {
				row[full.Keys+i].Value.Unit = metric.Plain
			}
		}
		all = append(all, full.pivot(w.By(subject), 0, full.Keys+i))
	}
	all[len(all)-1].note(w.Note)
	return all
}

// sweepParts leads with the table of each sweep or, if that does not fit on a screen, with its grids.
func sweepParts(r *Report) (parts []Part) {
	for _, w := range answeringSweeps(r.Run) {
		full := Part{Tables: []Table{sweepTable(w).pruned()}}
		if len(full.Tables[0].Rows) > summarySystems {
			parts, full.Place = append(parts, Part{Tables: sweepGrids(w)}), Details
		}
		parts = append(parts, full)
	}
	return parts
}

func sweepAnswers(r *Report) (all []Table) {
	for _, w := range answeringSweeps(r.Run) {
		if w.ID == sweep.InDoubt {
			all = append(all, transactions(r.Run, r.Run.Systems))
		}
		for _, grid := range sweepGrids(w) {
			grid.keepFirst(summaryFaultRows)
			all = append(all, grid)
		}
	}
	return all
}

// sweepResult states the first measure at the hardest end of a sweep's axis, under its first condition. It returns "" if
// no sweep has such an end.
func sweepResult(run *view.Run, show func(view.Value) string) string {
	for _, w := range answeringSweeps(run) {
		if w.Hardest == sweep.NoEnd {
			continue
		}
		end, condition := w.Positions[0], w.Series[0].Condition
		if w.Hardest == sweep.Highest {
			end = w.Positions[len(w.Positions)-1]
		}
		var all namedValues
		for _, s := range w.Series {
			for _, p := range s.Points {
				if s.Condition == condition && p.Position == end {
					all = append(all, namedValue{s.Name, p.Values[0]})
				}
			}
		}
		return all.state(fmt.Sprintf(w.Headline, end.Label, sweep.Qualify("", condition)), show)
	}
	return ""
}
