package section

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/faultgrid"
	"nines/analysis/internal/view"
	"nines/results/measure/faultexpr"
)

// A Heat is what a cell of the table of faults by systems has besides its value.
type Heat struct {
	view.FaultCell
	Table   *view.FaultTable
	Fault   string   // as the scenario has it
	Shade   float64  // the opacity of its colour
	Link    string   // the URL of its timeline, or ""
	Shorter []string // the systems with a significantly shorter outage
}

// FaultTable lays out a table of faults by systems. page returns the URL of the report that has a trial's timeline,
// which is "" for the same page. If page is nil, the cells have no links.
func FaultTable(from *view.FaultTable, page func(*analysis.Summary) string) Table {
	t := newTable(faultgrid.Title(from), 1, nameColumn("fault"))
	t.HeatMap = true
	t.Inline = true
	for _, c := range from.Columns {
		t.Columns = append(t.Columns, metricColumn(from.Metric.Metric()).headed(c.Qualify(c.Name)))
	}
	shade := faultgrid.Shading(from)
	for r, label := range faultgrid.Labels(from) {
		fault := from.Rows[r].Fault
		row := []Cell{text(label)}
		for _, c := range from.Rows[r].Cells {
			heat := &Heat{FaultCell: c, Table: from, Fault: faultexpr.ShortName(fault.Spec), Shade: shade(c)}
			if c.Trial != nil && page != nil {
				heat.Link = page(c.Trial) + "#" + faultgrid.Anchor(c.Trial, fault)
			}
			for _, column := range c.WorseThan {
				heat.Shorter = append(heat.Shorter, from.Columns[column].Name)
			}
			row = append(row, Cell{Value: &heat.Outage, Heat: heat})
		}
		t.add(row...)
	}
	t.Notes = append([]string{faultgrid.Basis(from)}, faultgrid.Legend(from)...)
	return t
}

// withoutLetters returns a [FaultTable] that does not show its ranking, nor the notes that a reader can do without.
func withoutLetters(t Table) Table {
	from := t.Rows[0][1].Heat.Table
	omitted := slices.Concat(faultgrid.LetterNotes(from), faultgrid.Origins(from))
	t.Notes = slices.DeleteFunc(slices.Clone(t.Notes), func(n string) bool { return slices.Contains(omitted, n) })
	t.Rows = slices.Clone(t.Rows)
	for r := range t.Rows {
		t.Rows[r] = slices.Clone(t.Rows[r])
		for i, c := range t.Rows[r][1:] {
			unranked := *c.Heat
			unranked.Groups = nil
			t.Rows[r][1+i].Heat = &unranked
		}
	}
	return t
}

// faultTable is the table of faults by systems, if the run has several of both.
func faultTable(r *Report) Table {
	if !r.Run.ComparesFaults() {
		return Table{}
	}
	t := FaultTable(r.Run.FaultTable(), func(*analysis.Summary) string { return "" })
	t.detail = !r.LeadsWithFaultTable()
	return t
}

// LeadsWithFaultTable reports whether the table of faults by systems is the run's main result. It is not for a first
// look, in which a few systems have one trial each with two injections: that summary must fit on a screen, and has
// every fault anyway.
func (r *Report) LeadsWithFaultTable() bool {
	run := r.Run
	longer := func(t *analysis.Summary) bool { return len(t.Episodes) > 2 }
	return run.ComparesFaults() && (len(run.Trials) > min(len(byBase(run)), summarySystems) || slices.ContainsFunc(run.Trials, longer))
}

// NeedsHeatMap reports whether a run has more faults or systems than one timeline per system can show.
func (r *Report) NeedsHeatMap() bool {
	const fewFaults, fewSystems = 3, 8
	run := r.Run
	faultsApart := len(run.Cells) > len(run.Systems) // each trial has only some of the faults
	return r.LeadsWithFaultTable() && (len(run.Faults) > fewFaults || len(run.Systems) > fewSystems || faultsApart)
}

// differsByFault reports whether the table of faults by systems has a significant difference.
func differsByFault(run *view.Run) bool { return run.ComparesFaults() && run.FaultTable().Differs() }
