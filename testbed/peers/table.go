package main

import (
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"
)

// table prints the rows as a Markdown table with aligned columns.
func table(w io.Writer, rows []row) error {
	lines := [][]string{{"what", "ours", "theirs", "ratio", "n"}, nil}
	for _, r := range rows {
		ratio := fmt.Sprintf("%s (%s–%s)", digits(r.ratio[1], 2), digits(r.ratio[0], 2), digits(r.ratio[2], 2))
		lines = append(lines, []string{r.what, r.ours.String(), r.theirs.String(), ratio, strconv.Itoa(r.rounds)})
	}
	widths := make([]int, len(lines[0]))
	for _, line := range lines {
		for i, cell := range line {
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	for _, width := range widths {
		lines[1] = append(lines[1], strings.Repeat("-", width))
	}
	for _, line := range lines {
		for i, cell := range line {
			line[i] = cell + strings.Repeat(" ", widths[i]-utf8.RuneCountInString(cell))
		}
		if _, err := fmt.Fprintf(w, "| %s |\n", strings.Join(line, " | ")); err != nil {
			return err
		}
	}
	return nil
}

func (s side) String() string { return s.name + " " + digits(s.median, 3) }

// digits formats x with n significant digits and thousands separators.
func digits(x float64, n int) string {
	if x == 0 {
		return "0"
	}
	decimals := n - 1 - int(math.Floor(math.Log10(math.Abs(x))))
	unit := math.Pow10(-decimals)
	whole, part, _ := strings.Cut(strconv.FormatFloat(math.Round(x/unit)*unit, 'f', max(0, decimals), 64), ".")
	for i := len(whole) - 3; i > 0; i -= 3 {
		whole = whole[:i] + "," + whole[i:]
	}
	if part == "" {
		return whole
	}
	return whole + "." + part
}
