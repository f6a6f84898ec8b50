package objects

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"nines/bench"
)

// bounds checks necessary conditions for a counter whose adds are not all by one, or do not all have
// results. A read must find at least the sum acknowledged before it began, and at most the sum attempted
// before it finished; negative adds count the other way round. If no add is negative, it must also find
// at least what any earlier read found.
func (h *history) bounds(ops []op) *violation {
	t := newTally(ops)
	reads := make([]*op, 0, len(ops))
	for i := range ops {
		if o := &ops[i]; o.hasResult() {
			reads = append(reads, o)
			if why := t.outside(o); why != "" {
				return &violation{[]*op{o}, h.describe(o) + ", " + why}
			}
		}
	}
	if t.hasNegative {
		return nil
	}
	ended := slices.Clone(reads)
	slices.SortFunc(ended, func(a, b *op) int { return cmp.Compare(a.done, b.done) })
	var most *op // the highest result among the reads that finished before o
	for _, o := range reads {
		for ; ended[0].before(o); ended = ended[1:] {
			if most == nil || ended[0].valueAfter() > most.valueAfter() {
				most = ended[0]
			}
		}
		if most != nil && int64(o.found.Value) < most.valueAfter() {
			return h.reversed(o, most)
		}
	}
	return nil
}

// hasResult reports whether the value that o found is known.
func (o *op) hasResult() bool { return o.answered() && !o.noResult }

// valueAfter returns the counter's value after an operation that has a result.
func (o *op) valueAfter() int64 {
	if o.kind == bench.Add {
		return int64(o.found.Value + o.arg)
	}
	return int64(o.found.Value)
}

// A tally holds the running sums of the positive and negative adds to a counter.
type tally struct {
	added, taken struct{ attempted, acknowledged sums }
	hasNegative  bool
}

func newTally(ops []op) *tally {
	t := &tally{}
	for i := range ops {
		o := &ops[i]
		if o.kind != bench.Add {
			continue
		}
		side := &t.added
		if int64(o.arg) < 0 {
			side, t.hasNegative = &t.taken, true
		}
		side.attempted = append(side.attempted, sum{o.sent, int64(o.arg)})
		if o.answered() {
			side.acknowledged = append(side.acknowledged, sum{o.done, int64(o.arg)})
		}
	}
	for _, s := range []sums{t.added.attempted, t.added.acknowledged, t.taken.attempted, t.taken.acknowledged} {
		s.addUp()
	}
	return t
}

// within returns the lowest and highest counter values that operation o can have observed.
func (t *tally) within(o *op) (least, most int64) {
	least = t.added.acknowledged.before(o.sent) + t.taken.attempted.before(o.done+1)
	most = t.added.attempted.before(o.done+1) + t.taken.acknowledged.before(o.sent)
	if o.kind == bench.Add { // an add's result excludes its own amount
		least, most = least-min(int64(o.arg), 0), most-max(int64(o.arg), 0)
	}
	return least, most
}

// outside explains why o's result is impossible, or returns "".
func (t *tally) outside(o *op) string {
	least, most := t.within(o)
	switch found := int64(o.found.Value); {
	case found < least:
		return fmt.Sprintf("although the adds acknowledged before it make it at least %d", least)
	case found > most:
		return fmt.Sprintf("although the adds sent before it finished make it at most %d", most)
	}
	return ""
}

// sums holds the running total of a counter's adds over time.
type sums []sum

type sum struct {
	at time.Duration
	n  int64
}

func (s sums) addUp() {
	slices.SortFunc(s, func(a, b sum) int { return cmp.Compare(a.at, b.at) })
	for i := 1; i < len(s); i++ {
		s[i].n += s[i-1].n
	}
}

// before returns the sum of the adds that precede the given time.
func (s sums) before(at time.Duration) int64 {
	i, _ := slices.BinarySearchFunc(s, at, func(x sum, at time.Duration) int { return cmp.Compare(x.at, at) })
	if i == 0 {
		return 0
	}
	return s[i-1].n
}
