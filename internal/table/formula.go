package table

import (
	"encoding/csv"
	"io"
	"math"
	"strconv"
	"strings"

	"nines/internal/humanize"
)

// EscapeCell escapes formulas and control characters. Every CSV cell that can hold the text of a user or
// a server must pass through it.
func EscapeCell(text string) string { return EscapeFormula(humanize.Printable(text)) }

// EscapeFormula prefixes an apostrophe to text that a spreadsheet would evaluate as a formula. A [Reader]
// removes the apostrophe again.
func EscapeFormula(text string) string {
	if isFormula(text) {
		return "'" + text
	}
	return text
}

// unescapeFormula reverses [EscapeFormula].
func unescapeFormula(cell []byte) []byte {
	if len(cell) > 0 && cell[0] == '\'' && isFormula(string(cell)) {
		return cell[1:]
	}
	return cell
}

// isFormula reports whether text begins like a formula and is not a number. It skips leading spaces,
// which a spreadsheet may trim, and leading apostrophes, so that escaping is reversible.
func isFormula(text string) bool {
	text = strings.TrimLeft(text, "' ")
	if text == "" || strings.IndexByte("=+-@\t\r", text[0]) < 0 {
		return false
	}
	_, err := strconv.ParseFloat(text, 64)
	return err != nil
}

// Write writes rows in CSV format, with each cell escaped.
func Write(w io.Writer, rows [][]string) error {
	escaped := make([][]string, len(rows))
	for i, row := range rows {
		for _, cell := range row {
			escaped[i] = append(escaped[i], EscapeCell(cell))
		}
	}
	return csv.NewWriter(w).WriteAll(escaped)
}

// Number formats a value for a cell. A missing value, which is NaN, is an empty cell, and +Inf is inf.
func Number(f float64) string {
	switch {
	case math.IsNaN(f):
		return ""
	case math.IsInf(f, 1):
		return "inf"
	}
	return strconv.FormatFloat(f, 'f', -1, 64)
}
