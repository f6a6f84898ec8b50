package chaos

import (
	"cmp"
	"slices"
	"time"

	"nines/bench"
)

// A cutLink is a period in which one direction of a link delivered nothing.
type cutLink struct {
	link
	since, until time.Time
}

// cutsOf returns the periods in which a healed fault cut links, separately for each stage of a sequence.
// Times are relative to base.
func cutsOf(in Injected, base time.Time) []bench.Cut {
	var list []bench.Cut
	for _, h := range networkFaults(in) {
		list = append(list, h.cutPeriods(base)...)
	}
	slices.SortStableFunc(list, func(a, b bench.Cut) int { return cmp.Compare(a.From, b.From) })
	return list
}

// networkFaults returns the network faults within an injected fault.
func networkFaults(in Injected) (all []*networkFault) {
	for _, p := range leavesOf(in) {
		if n, ok := p.(*networkFault); ok {
			all = append(all, n)
		}
	}
	for _, o := range operationsIn(in) {
		if triggered := o.trigger.healed(); triggered != nil {
			all = append(all, networkFaults(triggered)...)
		}
	}
	return all
}

// cutPeriods groups the links that were cut during the same period.
func (w *linkFaults) cutPeriods(base time.Time) []bench.Cut {
	cuts := slices.Clone(w.cuts)
	slices.SortFunc(cuts, func(a, b cutLink) int {
		return cmp.Or(a.since.Compare(b.since), a.until.Compare(b.until), cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to))
	})
	var list []bench.Cut
	for i, c := range cuts {
		if i == 0 || !c.since.Equal(cuts[i-1].since) || !c.until.Equal(cuts[i-1].until) {
			list = append(list, bench.Cut{From: c.since.Sub(base), To: c.until.Sub(base)})
		}
		last := &list[len(list)-1]
		last.Links = append(last.Links, [2]string{w.names[c.from], w.names[c.to]})
	}
	return list
}

// blocksAll reports whether the fault lets no message through. Messages that are queued until healing
// count as blocked.
func (f LinkFault) blocksAll() bool { return f.Cut || f.Clog || f.Loss >= 1 }
