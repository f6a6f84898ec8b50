package section

import (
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

// addFirstWrites inserts a column after the write downtime, unless all its cells are blank. It has one cell
// for each row.
func (t *Table) addFirstWrites(cells []Cell) {
	if at := t.after(metric.WriteDowntime.Metric()); at > 0 && t.insert(at, metricColumn(metric.FirstWrite.Metric()), cells) {
		t.define(firstWriteNote)
	}
}

// after returns the index that follows the columns of a metric, or 0 if it has none.
func (t *Table) after(m metric.Metric) (at int) {
	for i, c := range t.Columns {
		if c.metric == m.Label {
			at = i + 1
		}
	}
	return at
}
