package view

import (
	"slices"

	"nines/analysis/internal/bounded"
	"nines/results"
)

// A cellPair is two cells of one row, with a before b.
type cellPair struct{ row, a, b int }

// rank finds the significant differences. A reader asks which systems differ under a fault, and under which faults
// two systems differ. A difference must hold after adjusting for the comparisons of each question, so a system
// ties with its copy in the whole table at the usual confidence. So do any number of copies: see
// [FaultTable.confirmRanges]. The bounds of the medians must not overlap either.
func (t *FaultTable) rank() {
	byRow := map[int][]cellPair{}
	bySystems := map[[2]int][]cellPair{}
	var all []cellPair
	tests := 0
	for r := range t.Rows {
		compared := t.compared(r)
		for i, b := range compared {
			for _, a := range compared[:i] {
				p := cellPair{r, a, b}
				systems := [2]int{a, b}
				all = append(all, p)
				byRow[r] = append(byRow[r], p)
				bySystems[systems] = append(bySystems[systems], p)
				tests = max(tests, len(byRow[r]), len(bySystems[systems]))
			}
		}
	}
	t.Needed = bounded.SamplesFor(tests)
	differ := map[cellPair]bool{}
	for _, p := range all {
		better, worse := t.ordered(p)
		cells := t.Rows[p.row].Cells
		differ[p] = max(cells[better].Outage.Upper, cells[better].Outage.Under()) < cells[worse].Outage.Lower
		if cells[better].neverGood() && cells[worse].neverGood() {
			differ[p] = differ[p] && longerAfterHealing(cells[better].Outage, cells[worse].Outage, t.Rows[p.row].Fault)
		}
	}
	for _, family := range byRow {
		t.confirmRanges(differ, family, bounded.Alpha/float64(len(byRow)))
		t.confirm(differ, family)
	}
	for _, family := range bySystems {
		t.confirm(differ, family)
	}
	for _, p := range all {
		if better, worse := t.ordered(p); differ[p] {
			c := &t.Rows[p.row].Cells[worse]
			c.WorseThan = append(c.WorseThan, better)
		}
	}
	for r, row := range t.Rows {
		group(row.Cells, t.compared(r))
		markBest(row.Cells)
	}
}

func markBest(row []FaultCell) {
	for _, c := range row {
		for _, better := range c.WorseThan {
			row[better].Best = row[better].WorseThan == nil
		}
	}
}

// compared returns the columns that compete in a row, by the rules of a [Winner]. A single node does compete.
func (t *FaultTable) compared(row int) (columns []int) {
	var field []Winner
	for i, c := range t.Rows[row].Cells {
		if c.Outage.Present() && c.Status() == Valid && !(c.Lost.Estimate > 0) && !c.NoLeader {
			columns = append(columns, i)
			field = append(field, Winner{System: NewSystem("", c.Trials), Metric: t.Metric, Fault: t.Rows[row].Fault})
		}
	}
	if leadersDiffer(field) || t.Unranked {
		return nil
	}
	return columns
}

func (t *FaultTable) ordered(p cellPair) (better, worse int) {
	if cells := t.Rows[p.row].Cells; cells[p.a].Outage.Estimate > cells[p.b].Outage.Estimate {
		return p.b, p.a
	}
	return p.a, p.b
}

// confirm withdraws the differences that are not significant within a family of comparisons.
func (t *FaultTable) confirm(differ map[cellPair]bool, family []cellPair) {
	if !slices.ContainsFunc(family, func(p cellPair) bool { return differ[p] }) {
		return
	}
	var values [][2]Value
	for _, p := range family {
		cells := t.Rows[p.row].Cells
		values = append(values, [2]Value{cells[p.a].Outage, cells[p.b].Outage})
	}
	for i, significant := range Differ(values) {
		differ[family[i]] = differ[family[i]] && significant
	}
}

// confirmRanges withdraws the differences of a row that lie within a range of cells which may all be equal.
func (t *FaultTable) confirmRanges(differ map[cellPair]bool, row []cellPair, risk float64) {
	cells := t.Rows[row[0].row].Cells
	order := t.compared(row[0].row)
	sortByOutage(cells, order)
	var values []Value
	for _, column := range order {
		values = append(values, cells[column].Outage)
	}
	separable := bounded.StepDown(len(values), func(first, last int) bool { return unequal(values[first:last+1], risk) })
	for _, p := range row {
		differ[p] = differ[p] && separable(slices.Index(order, p.a), slices.Index(order, p.b))
	}
}

func sortByOutage(cells []FaultCell, columns []int) {
	slices.SortStableFunc(columns, func(a, b int) int { return compareValues(cells[a].Outage, cells[b].Outage, results.Less) })
}

// longerAfterHealing compares the outages of two systems that were down or slow until a fault ended. Both count as down for
// all of it, so only the time beyond it can tell them apart, as after a power loss of all nodes.
func longerAfterHealing(better, worse Value, f Fault) bool {
	measurementError := better.Upper - better.Estimate
	return max(better.Estimate, float64(f.For))+measurementError < worse.Lower
}

// group sets the Groups of the compared cells of a row, which make a compact letter display. Each pair that neither
// differs nor shares a group yet starts one, which then takes in every cell that differs from none of its members.
func group(cells []FaultCell, compared []int) {
	if !anyWorse(cells) {
		return
	}
	sortByOutage(cells, compared)
	differ := func(a, b int) bool {
		return slices.Contains(cells[a].WorseThan, b) || slices.Contains(cells[b].WorseThan, a)
	}
	groups := 0
	for i, a := range compared {
		for _, b := range compared[i:] {
			shared := slices.ContainsFunc(cells[a].Groups, func(g int) bool { return slices.Contains(cells[b].Groups, g) })
			if shared || differ(a, b) {
				continue
			}
			members := []int{a, b}
			for _, c := range compared {
				if !slices.ContainsFunc(members, func(m int) bool { return differ(m, c) }) {
					members = append(members, c)
					cells[c].Groups = append(cells[c].Groups, groups)
				}
			}
			groups++
		}
	}
}

// Differs reports whether some row has a significant difference.
func (t *FaultTable) Differs() bool {
	return slices.ContainsFunc(t.Rows, func(r FaultRow) bool { return anyWorse(r.Cells) })
}

func anyWorse(cells []FaultCell) bool {
	return slices.ContainsFunc(cells, func(c FaultCell) bool { return c.WorseThan != nil })
}
