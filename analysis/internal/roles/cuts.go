package roles

import (
	"time"

	"nines/analysis/internal/number"
	"nines/bench"
	"nines/results/measure/nodestate"
)

// simultaneous is the time within which link changes count as one. A fault cuts its links one by one,
// and no timetable changes faster.
const simultaneous = time.Millisecond

// roleCuts returns, for each node, the periods in which any fault cut its links.
func (t *trial) roleCuts() [][]RoleCut {
	n := len(t.Facts.Nodes)
	out := make([][]RoleCut, n)
	changes := t.States.LinkChanges(0, t.End)
	if earlier := t.States.LinkChanges(-bench.Never, 0); len(earlier) > 0 { // a link may be cut from the start
		changes = append([]time.Duration{0}, changes...)
	}
	for len(changes) > 0 {
		at, settled := changes[0], changes[0]
		for len(changes) > 0 && changes[0] < at+simultaneous {
			settled = changes[0]
			changes = changes[1:]
		}
		until := t.End
		if len(changes) > 0 {
			until = changes[0]
		}
		off, partly := isolation(t.States.At(settled), n)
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

// isolation reports for each of n nodes whether it is isolated from a majority, or only partly cut off. A lost
// link to an isolated node does not count against the other end.
func isolation(s nodestate.State, n int) (off, partly []bool) {
	off, partly = make([]bool, n), make([]bool, n)
	for a := range n {
		left := 0
		for b := range n {
			if !s.Cut(a, b) || !s.Cut(b, a) { // a node's link to itself is never cut, so it counts itself
				left++
			}
		}
		off[a] = 2*left <= n
	}
	for a := range n {
		for b := range n {
			if !off[a] && !off[b] && (s.Cut(a, b) || s.Cut(b, a)) {
				partly[a] = true
			}
		}
	}
	return off, partly
}
