package section

import (
	"nines/analysis"
	"nines/analysis/internal/faultgrid"
	"nines/analysis/internal/view"
)

// A Heat is what a cell of the table of faults by systems has besides its value.
type Heat struct {
	view.FaultCell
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
		t.Columns = append(t.Columns, metricColumn(from.Metric.Metric()).headed(c.Name))
	}
	shade := faultgrid.Shading(from)
	for r, label := range faultgrid.Labels(from) {
		fault := from.Rows[r].Fault
		row := []Cell{text(label)}
		for _, c := range from.Rows[r].Cells {
			heat := &Heat{FaultCell: c, Fault: fault.Spec, Shade: shade(c)}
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
