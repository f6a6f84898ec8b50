package plot_test

import (
	"fmt"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/tolerance"
	"nines/analysis/internal/view"
	"nines/analysis/plot"
	"nines/analysis/plot/plottest"
)

// formatPairs formats one row of a map as text.
func formatPairs(pairs []view.Pair) string {
	var words []string
	for _, p := range pairs {
		words = append(words, p.String())
	}
	return strings.Join(words, " ")
}

// A cell shows which requests succeeded, with ! if that differs from the guarantee. All cluster sizes of
// one system form a single map.
func TestToleranceMaps(t *testing.T) {
	var got []string
	for _, m := range plot.ToleranceMaps(plottest.Tolerance()) {
		for _, r := range m.Rows {
			got = append(got, fmt.Sprintf("%s of %d, %d may die: %s; split %s", m.Name, r.Nodes, r.Theory, formatPairs(r.Killed), formatPairs(r.Split)))
		}
	}
	want := []string{
		"raft of 1, 0 may die: RW –; split ",
		"raft of 2, 0 may die: RW – –; split –",
		"raft of 3, 1 may die: RW RW R!/– –; split –/RW RW/–",
		"raft of 5, 2 may die: RW RW RW/? – – –; split –/RW –/RW RW/– RW/–",
		"owners of 1, 0 may die: RW –; split ",
		"owners of 2, 0 may die: RW ~! –; split 50",
		"owners of 3, 0 may die: RW 67 33 –; split 33/67 67/33",
		"owners of 5, 0 may die: RW 80 60 40 20 –; split 20/80 40/60 60/40 80/20",
	}
	if g, w := strings.Join(got, "\n"), strings.Join(want, "\n"); g != w {
		t.Errorf("got\n%s\nwant\n%s", g, w)
	}
}

// Two trials that disagree make a cell mixed, in either order. An evaluated result takes precedence over
// one that was not evaluated.
func TestRepeatsOfACell(t *testing.T) {
	for _, order := range [][2]int{{0, 1}, {1, 0}} {
		two := []analysis.Summary{plottest.Tolerance()[4], plottest.Tolerance()[4]}
		two[order[0]].Tolerance[1].Sides[0].Writes = tolerance.Service{Due: 9, Keys: 1, Theory: 1}
		two[order[0]].Tolerance[2].Unjudged = "x"
		row := plot.ToleranceMaps(two)[0].Rows[0]
		if got := formatPairs(row.Killed); got != "RW RW/~! R!/– –" {
			t.Errorf("%v: %s", order, got)
		}
	}
}

// A partition's cell depends on which side has the leader, not on the order of the sides in the fault.
func TestLeaderOnSecondSide(t *testing.T) {
	run := plottest.Tolerance()[4:5] // 3 nodes: the kills, then the partitions 1|2 and 2|1
	split := &run[0].Tolerance[len(run[0].Tolerance)-1]
	split.Sides[0], split.Sides[1] = split.Sides[1], split.Sides[0]
	if got := formatPairs(plot.ToleranceMaps(run)[0].Rows[0].Split); got != "–/RW RW/–" {
		t.Errorf("%s", got)
	}
}

// A fault tolerance run has only its maps as charts. A deviation from the guarantee is framed.
func TestToleranceCharts(t *testing.T) {
	run := plottest.Tolerance()
	charts := allCharts(run)
	if len(charts) != 2 {
		t.Fatalf("%d charts, want that of killed nodes and that of splits", len(charts))
	}
	const frame = "stroke:#B42318"
	for i, c := range charts {
		for _, f := range []plot.Format{plot.Page, plot.Wide, plot.Narrow} {
			svg, err := c.SVG(f)
			if err != nil {
				t.Fatal(err)
			}
			wellFormed(t, c.Name, svg)
			if framed := strings.Contains(string(svg), frame); framed != (i == 0) {
				t.Errorf("%s: a difference is framed: %t", c.Name, framed)
			}
		}
		if !strings.Contains(c.Alt, "raft") {
			t.Errorf("%s: nothing unexpected alt text: %s", c.Name, c.Alt)
		}
	}
	if *out != "" {
		keep(t, *out, charts)
	}
	if charts := plot.Tolerance(run[:1]); len(charts) != 1 {
		t.Errorf("%d charts of a single node, want none of splits", len(charts))
	}
	if charts := plot.Tolerance(quickstart()); charts != nil {
		t.Errorf("%d maps of a run that explores no tolerance", len(charts))
	}
}
