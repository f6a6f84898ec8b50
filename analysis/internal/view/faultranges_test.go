package view

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/analysis"
	"nines/analysis/stats"
	"nines/internal/testenv"
)

// generatedColumn has outages that vary by far more than their measurement error, which would otherwise hide chance.
func generatedColumn(random *rand.Rand, rows, injections int, handicapInFirstRow float64) (c FaultColumn) {
	for row := range rows {
		lengths := make([]analysis.MS, injections)
		for k := range lengths {
			lengths[k] = analysis.MS(100 + 4000*random.Float64())
			if row == 0 {
				lengths[k] += analysis.MS(handicapInFirstRow)
			}
		}
		c.Trials = append(c.Trials, lateWrites(fmt.Sprintf("crash(n%d)", row), 3, lengths...))
	}
	return c
}

// The copies tie although the table has a real difference, which is found although it is in only one row.
func TestManyCopiesTie(t *testing.T) {
	testenv.Slow(t)
	tables := testenv.Seeds(6, 25)
	for _, c := range []struct{ copies, injections int }{{2, 6}, {6, 6}, {12, 10}} {
		ranked := 0
		for seed := range tables {
			random := rand.New(rand.NewPCG(uint64(seed), 2))
			var columns []FaultColumn
			for range c.copies {
				columns = append(columns, generatedColumn(random, 18, c.injections, 0))
			}
			rows := NewFaultTable(append(columns, generatedColumn(random, 18, c.injections, 4500))).Rows
			losesToCopy := func(cell FaultCell) bool { return cell.WorseThan != nil && slices.Min(cell.WorseThan) < c.copies }
			if slices.ContainsFunc(rows, func(r FaultRow) bool { return slices.ContainsFunc(r.Cells[:c.copies], losesToCopy) }) {
				ranked++
			}
			if got := rows[0].Cells[c.copies].WorseThan; len(got) != c.copies {
				t.Errorf("%+v, seed %d: the handicap loses only to %v", c, seed, got)
			}
		}
		t.Logf("%+v: %d of %d tables rank the copies", c, ranked, tables)
		if stats.Proportion(ranked, tables, 0.99).Lo > 1-Level {
			t.Errorf("%+v: too many", c)
		}
	}
}
