package section

import (
	"slices"

	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

const firstWriteNote = "First write after: time from the fault until a write succeeded again, shown where it differs from the write downtime, which adds up all outages."

// firstWriteCell has the time to the first successful write, or is blank if the write downtime tells it.
func firstWriteCell(in view.Injections) Cell {
	if v, ok := in.FirstWrite(); ok {
		return value(v)
	}
	return Cell{}
}

func hasValue(c Cell) bool { return c.Value != nil }

// addFirstWrites inserts a column after the write downtime, unless all its cells are blank. It has one cell
// for each row.
func (t *Table) addFirstWrites(cells []Cell) {
	downtime := MetricTerm(metric.WriteDowntime.Metric())
	at := 1 + slices.IndexFunc(t.Columns, func(c Column) bool { return c.Term == downtime })
	if at == 0 || !slices.ContainsFunc(cells, hasValue) {
		return
	}
	t.Columns = slices.Insert(t.Columns, at, metricColumn(metric.FirstWrite.Metric()))
	for i := range t.Rows {
		t.Rows[i] = slices.Insert(t.Rows[i], at, cells[i])
	}
	t.define(firstWriteNote)
}
