package render

import (
	"strings"
	"testing"

	"nines/analysis/internal/section"
)

func TestBlockOmitsRowsThatAreEmptyInIt(t *testing.T) {
	table := section.Table{Keys: 1, Columns: []section.Column{{Kind: section.Name}, {Kind: section.Number}, {Kind: section.Number}}}
	wide := Text{Main: strings.Repeat("9", minWidth/2)}
	grid := Grid{Headings: []string{"name", "x", "y"}, Rows: [][]Text{
		{{Main: "both"}, wide, wide},
		{{Main: "left"}, wide, {}},
		{{Main: "right"}, {}, wide},
		{{Main: "neither"}, {}, {}},
	}}
	text := strings.Join(Terminal{Width: minWidth}.table(&table, grid, nil), "\n")
	for name, want := range map[string]int{"both": 2, "left": 1, "right": 1, "neither": 2} {
		if got := strings.Count(text, name); got != want {
			t.Errorf("the row %q is in %d blocks, want %d:\n%s", name, got, want, text)
		}
	}
}
