package results

import (
	"io"
	"math"

	"nines/internal/base/table"
)

// Cells returns the row's values in the order of [Columns].
func (r *Row) Cells() []string {
	var out []string
	for _, c := range columns {
		out = append(out, c.cell(r))
	}
	return out
}

func (c *csvColumn) cell(r *Row) string {
	if c.number != nil {
		return table.Number(c.number(r))
	}
	return c.text(r)
}

// Value is the number in a column of the row. It is NaN if the cell is empty or holds text, or if
// there is no such column.
func (r *Row) Value(column string) float64 {
	for _, c := range columns {
		if c.name == column && c.number != nil {
			return c.number(r)
		}
	}
	return math.NaN()
}

// WriteSummary writes the columns of summary.csv that a [Row] has. Package analysis/report writes all of them.
func WriteSummary(path string, rows []Row) error {
	lines := make([][]string, 1, 1+len(rows))
	for _, c := range columns {
		lines[0] = append(lines[0], c.name)
	}
	for i := range rows {
		lines = append(lines, rows[i].Cells())
	}
	return WriteFile(path, func(w io.Writer) error { return table.Write(w, lines) })
}
