package render

import "testing"

func TestBlankLinesGoOnlyIfTheSummaryThenFits(t *testing.T) {
	for lines, want := range map[int]int{29: 29, 30: 30, 31: 30, 32: 30, 33: 33} {
		blocks := [][]string{{"headline"}, make([]string, lines-6), {"warning"}, {"link"}}
		if got := height(fitScreen(blocks, 2)); got != want {
			t.Errorf("%d lines became %d, want %d", lines, got, want)
		}
	}
}
