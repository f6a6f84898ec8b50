package roles

import (
	"cmp"
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
)

// A linkChange records that one more, or one fewer, fault cuts a link. Nodes are indices.
type linkChange struct {
	at       time.Duration
	from, to int
	by       int
}

// simultaneous is the time within which link changes count as one. A fault cuts its links one by one,
// and no timetable changes faster.
const simultaneous = time.Millisecond

// roleCuts returns, for each node, the periods in which any fault cut its links.
func (t *trial) roleCuts() [][]RoleCut {
	n := len(t.Facts.Nodes)
	out := make([][]RoleCut, n)
	links := newCutLinks(n)
	changes := t.linkChanges()
	for len(changes) > 0 {
		at := changes[0].at
		for len(changes) > 0 && changes[0].at < at+simultaneous {
			c := changes[0]
			links.by[c.from][c.to] += c.by
			changes = changes[1:]
		}
		until := t.End
		if len(changes) > 0 {
			until = changes[0].at
		}
		off, partly := links.states()
		for i := range out {
			if off[i] || partly[i] {
				out[i] = appendCut(out[i], RoleCut{From: number.Millis(at), To: number.Millis(until), Partly: partly[i]})
			}
		}
	}
	return out
}

// appendCut appends a period, or extends the last one if it is contiguous and of the same kind.
func appendCut(list []RoleCut, c RoleCut) []RoleCut {
	if n := len(list); n > 0 && list[n-1].To == c.From && list[n-1].Partly == c.Partly {
		list[n-1].To = c.To
		return list
	}
	return append(list, c)
}

// linkChanges returns the changes within the measured period, sorted by time.
func (t *trial) linkChanges() []linkChange {
	var out []linkChange
	for _, f := range t.Spans {
		for _, c := range linkCuts(&f) {
			from, to := max(c.From, 0), min(c.To, t.End)
			if from >= to {
				continue
			}
			for _, l := range c.Links {
				a, b := slices.Index(t.Facts.Nodes, l[0]), slices.Index(t.Facts.Nodes, l[1])
				if a >= 0 && b >= 0 {
					out = append(out, linkChange{from, a, b, 1}, linkChange{to, a, b, -1})
				}
			}
		}
	}
	slices.SortStableFunc(out, func(a, b linkChange) int { return cmp.Compare(a.at, b.at) })
	return out
}

// linkCuts returns the links that a fault cut. Older records have only the sides of a partition. All
// links between those count as cut from the end of injection to the start of healing.
func linkCuts(f *record.Span) []bench.Cut {
	if len(f.Cuts) > 0 {
		return f.Cuts
	}
	c := bench.Cut{From: max(f.Injected, f.Start), To: f.HealFrom}
	for i, side := range f.Sides {
		for _, other := range slices.Concat(f.Sides[i+1:]...) {
			for _, node := range side {
				c.Links = append(c.Links, [2]string{node, other}, [2]string{other, node})
			}
		}
	}
	return []bench.Cut{c}
}

// cutLinks counts the faults that cut each link, indexed by source and destination node.
type cutLinks struct{ by [][]int }

func newCutLinks(n int) cutLinks {
	l := cutLinks{make([][]int, n)}
	for i := range l.by {
		l.by[i] = make([]int, n)
	}
	return l
}

// states reports for each node whether it is isolated from a majority, or only partly cut off. A lost
// link to an isolated node does not count against the other end.
func (l cutLinks) states() (off, partly []bool) {
	off, partly = make([]bool, len(l.by)), make([]bool, len(l.by))
	for a := range l.by {
		left := 0
		for b := range l.by {
			if l.by[a][b] == 0 || l.by[b][a] == 0 { // a node's link to itself is never cut, so it counts itself
				left++
			}
		}
		off[a] = 2*left <= len(l.by)
	}
	for a := range l.by {
		for b := range l.by {
			if !off[a] && !off[b] && l.by[a][b]+l.by[b][a] > 0 {
				partly[a] = true
			}
		}
	}
	return off, partly
}
