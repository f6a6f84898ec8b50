package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/plot"
	"nines/internal/say"
)

// A contest is what systems are compared by on the last screen of a run: of each figure one
// measure for each system.
type contest struct {
	systems []contestant
	rivals  []bool // for the best figure
	calm    []calmFigure
	faults  []ordeal
	out     [][]measure // by fault
	owned   bool        // in some system nodes own keys, and an outage is that of the worst owner
}

// A calmFigure is one of before the faults.
type calmFigure struct {
	name, unit string
	of         []measure
}

type contestant struct {
	name, verdict string
	base          string // the name without what a matrix added
}

func contestOf(rows []total, faults []ordeal) *contest {
	c := &contest{faults: faults, out: make([][]measure, len(faults)), rivals: rivals(rows)}
	p50, p99, rate := calmFigure{"p50", "ms", nil}, calmFigure{"p99", "ms", nil}, calmFigure{"op/s", "", nil}
	closed := false
	for i := range rows {
		r := &rows[i]
		c.systems = append(c.systems, contestant{oneLine(r.Name), r.judged(), oneLine(baseName(r))})
		p50.of = append(p50.of, r.response(func(s *analysis.Steady) analysis.Range { return s.P50 }))
		p99.of = append(p99.of, r.response(func(s *analysis.Steady) analysis.Range { return s.P99 }))
		rate.of = append(rate.of, r.rate())
		c.owned = c.owned || partitioned([]plot.System{r.System})
		closed = closed || r.trials[0].Facts.Arrivals == "closed"
		for f, m := range r.outages(faults) {
			l := r.losses(faults[f])
			m.lossy = l != nil && l.Lost > 0
			c.out[f] = append(c.out[f], m)
		}
	}
	if c.calm = []calmFigure{p50, p99}; closed { // else it is the load that was offered
		c.calm = append([]calmFigure{rate}, c.calm...)
	}
	return c
}

// rivals are the systems that compete for the best figures: those of several nodes, if there
// are two such. What one node does not have to do costs it nothing.
func rivals(rows []total) []bool {
	out, n := make([]bool, len(rows)), 0
	for i := range rows {
		if out[i] = len(rows[i].trials[0].Facts.Nodes) > 1; out[i] {
			n++
		}
	}
	if n < 2 {
		for i := range out {
			out[i] = true
		}
	}
	return out
}

// judged is the verdict on the histories of all trials: that on the worst.
func (t *total) judged() string {
	worst := analysis.VerdictNA
	for _, s := range t.Trials {
		switch {
		case s.Verdict == analysis.VerdictIllegal:
			return wrong
		case s.Verdict == analysis.VerdictUnknown || worst == analysis.VerdictNA:
			worst = s.Verdict
		}
	}
	return string(worst)
}

const (
	fewFaults   = 4  // have a column each
	mostFaults  = 9  // have a row each
	mostSystems = 12 // are shown
)

// ofOwners keeps the outage of a part of the keys from being read as that of all.
const ofOwners = "Where nodes own keys, it counts if those of one were out."

// table has a row for each system, or, of many faults, one for each of these. Of many of
// both it has the longest outage.
func (c *contest) table() table {
	whole := c
	if len(c.systems) > mostSystems {
		c = c.folded()
	}
	t := c.laidOut()
	if c != whole && len(c.systems) < len(whole.systems) {
		t.note(fmt.Sprintf("From – to: over the %d cells of the matrix. Each is in the tables.", len(whole.systems)))
	}
	t.first(mostSystems)
	if len(c.faults) > 0 {
		t.note("p50, p99: before the faults. Out: nobody was served.")
		if whole.owned {
			t.note(ofOwners)
		}
		t.noteAlone(c.out)
	}
	if t.hasBest() {
		if slices.Contains(c.rivals, false) {
			t.note(bestMark + " best of several nodes, by more than figures may be off.")
		} else {
			t.note(bestMark + " best, by more than figures may be off.")
		}
	}
	return t
}

// folded has one contestant for all cells of a matrix that a system has.
func (c *contest) folded() *contest {
	out := &contest{faults: c.faults, out: make([][]measure, len(c.faults))}
	cells := map[string][]int{}
	for i, s := range c.systems {
		if cells[s.base] == nil {
			out.systems = append(out.systems, contestant{s.base, s.verdict, s.base})
		}
		cells[s.base] = append(cells[s.base], i)
	}
	for _, f := range c.calm {
		out.calm = append(out.calm, calmFigure{f.name, f.unit, nil})
	}
	for i := range out.systems {
		s := &out.systems[i]
		at := cells[s.base]
		for f := range c.calm {
			out.calm[f].of = append(out.calm[f].of, span(c.calm[f].of, at))
		}
		for _, k := range at {
			s.verdict = worseVerdict(s.verdict, c.systems[k].verdict)
		}
		for f := range c.faults {
			out.out[f] = append(out.out[f], span(c.out[f], at))
		}
		out.rivals = append(out.rivals, slices.ContainsFunc(at, func(k int) bool { return c.rivals[k] }))
	}
	return out
}

func worseVerdict(a, b string) string {
	order := []string{string(analysis.VerdictNA), string(analysis.VerdictOK), string(analysis.VerdictUnknown), wrong}
	return order[max(slices.Index(order, a), slices.Index(order, b))]
}

// hasBest reports whether some figure is marked as the best.
func (t *table) hasBest() bool {
	return slices.ContainsFunc(t.Rows, func(r []string) bool {
		return slices.ContainsFunc(r[t.Keys:], func(cell string) bool { return strings.HasSuffix(cell, bestMark) })
	})
}

func (c *contest) laidOut() table {
	if len(c.faults) <= fewFaults {
		if t := c.bySystem(); t.room(screenWidth) >= min(t.headed()[0], leastName) {
			return t
		}
	}
	if t := c.byFault(); t.room(screenWidth) >= leastName {
		return t
	}
	return c.longest()
}

func (c *contest) bySystem() table {
	t := c.before()
	for f, o := range c.faults {
		letter := string(rune('A' + f))
		t.Columns = append(t.Columns, column{"out " + letter + "\n" + resolution(c.out[f]), figure})
		t.append(c.texts(c.out[f]))
		t.note(letter + ": " + o.String())
	}
	return t
}

// resolution is the unit of a column of outages, with the resolution if it is what they
// lie within.
func resolution(all []measure) string {
	r := 0.0
	for _, m := range all {
		if !math.IsNaN(m.value) && !(m.resolution > 0) {
			return "ms"
		}
		r = max(r, m.resolution)
	}
	if r == 0 {
		return "ms"
	}
	return "±" + say.Digits(r) + " ms"
}

// before is the table of what was before the faults.
func (c *contest) before() table {
	t := table{Keys: 1, Columns: []column{{"system", word}, {"verdict", word}}}
	for _, s := range c.systems {
		t.add(s.name, s.verdict)
	}
	for _, f := range c.calm {
		t.Columns = append(t.Columns, column{strings.TrimSuffix(f.name+"\n"+f.unit, "\n"), figure})
		t.append(c.texts(f.of))
	}
	return t
}

// append adds a column's cells.
func (t *table) append(cells []string) {
	for i := range t.Rows {
		t.Rows[i] = append(t.Rows[i], cells[i])
	}
}

// texts are the measures as a table shows them, the best one marked.
func (c *contest) texts(all []measure) []string {
	out := make([]string, len(all))
	for i, m := range all {
		out[i] = m.text
	}
	if at := best(all, c.rivals); at >= 0 {
		out[at] += bestMark
	}
	return out
}

// byFault has a column for each system.
func (c *contest) byFault() table {
	t := table{Keys: 1, Columns: []column{{"", word}}}
	verdicts := []string{"verdict"}
	for _, s := range c.systems {
		t.Columns = append(t.Columns, column{s.name, figure})
		verdicts = append(verdicts, s.verdict)
	}
	t.add(verdicts...)
	for _, f := range c.calm {
		t.add(append([]string{strings.TrimSpace(f.name + " " + f.unit)}, c.texts(f.of)...)...)
	}
	shown := c.worst(mostFaults)
	for _, f := range shown {
		t.add(append([]string{c.faults[f].String()}, c.texts(c.out[f])...)...)
	}
	if left := len(c.faults) - len(shown); left > 0 {
		t.note(fmt.Sprintf("Those of the longest outages; %d more are in the tables.", left))
	}
	return t
}

// worst are the faults with the longest outages, in the order of the schedule.
func (c *contest) worst(n int) []int {
	longest := func(f int) float64 {
		most := 0.0
		for _, m := range c.out[f] {
			if m.value > most { // NaN is not
				most = m.value
			}
		}
		return most
	}
	order := make([]int, len(c.faults))
	for i := range order {
		order[i] = i
	}
	if len(order) > n {
		slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(longest(b), longest(a)) })
		order = order[:n]
		slices.Sort(order)
	}
	return order
}

// longest has the longest outage of each system, and which fault it was.
func (c *contest) longest() table {
	t := c.before()
	t.Columns = append(t.Columns, column{"longest\nout ms", figure}, column{"under", prose})
	for i := range c.systems {
		text, under := dash, ""
		for f, most := 0, math.Inf(-1); f < len(c.faults); f++ {
			if m := c.out[f][i]; m.value > most {
				most, text, under = m.value, m.text, c.faults[f].String()
			}
		}
		t.Rows[i] = append(t.Rows[i], text, under)
	}
	last := len(t.Columns) - 1
	names := t.headed()
	if over := min(names[0], leastName) - t.room(screenWidth); over > 0 {
		for i := range t.Rows {
			t.Rows[i][last] = middle(t.Rows[i][last], names[last]-over)
		}
	}
	return t
}
