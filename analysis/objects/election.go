package objects

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"nines/analysis/linear"
	"nines/bench"
)

// SingleHolder checks that no two contenders of a [bench.Election] believed at the same time that they held the lock.
// No lease can guarantee that, because a holder may be paused. In the result, Ops counts the periods of belief.
func SingleHolder(samples []bench.Sample, opts linear.Options) linear.Result {
	h := &history{samples: samples, Options: opts}
	ends := map[int32]time.Duration{}
	for _, p := range bench.Beliefs(samples) {
		h.ops = append(h.ops, op{sample: int32(p.Campaign), kind: bench.Campaign, arg: uint64(p.Token), sent: samples[p.Campaign].Sent, done: p.From})
		ends[int32(p.Campaign)] = p.To
	}
	t := h.checkKeys("locks", func(ops []op) (*violation, string) {
		return h.overlap(ops, func(o *op) time.Duration { return ends[o.sample] }), ""
	})
	if t.Illegal > 0 {
		t.Anomaly = twoHolders
	}
	t.Says.Legal = "%d periods as the holder of %d locks never overlapped"
	return t.Result()
}

// GuardedWrites checks that the server accepted no guarded write from a deposed holder of a [bench.Election].
//
// A contender is elected only after the claims with lower fencing tokens are gone, and a claim never returns. So a
// write is a violation if it was sent after a higher token had been elected or accepted, or if the server ordered it
// after a write with a higher token. The latter covers a write that was already in flight. In the result, Ops counts
// the accepted writes.
func GuardedWrites(samples []bench.Sample, opts linear.Options) linear.Result {
	h := &history{samples: samples, Options: opts}
	accepted := 0
	for i := range samples {
		s := &samples[i]
		o := op{sample: int32(i), kind: s.Kind, arg: uint64(s.Token()), sent: s.Sent, done: s.Done}
		switch {
		case s.Outcome != bench.OK:
		case s.Kind == bench.Campaign:
			h.ops = append(h.ops, o)
		case s.IsGuarded():
			o.found.Value = uint64(s.Revision())
			h.ops = append(h.ops, o)
			accepted++
		}
	}
	slices.SortStableFunc(h.ops, func(a, b op) int { return cmp.Compare(a.done, b.done) })
	t := h.checkKeys("locks", func(ops []op) (*violation, string) {
		return cmp.Or(h.sentWhenDeposed(ops), h.orderedAfterSuccessor(ops)), ""
	})
	if t.Illegal > 0 {
		t.Anomaly = "write of a deposed holder"
	}
	t.Ops = accepted
	t.Says.Legal = "none of the %d guarded writes that were accepted under %d locks came from a deposed holder"
	return t.Result()
}

func (h *history) sentWhenDeposed(ops []op) *violation {
	successor, write := firstBelowHighest(ops, func(o, highest *op) bool { return o.kind == bench.Write && o.arg < highest.arg })
	if write == nil {
		return nil
	}
	return &violation{[]*op{successor, write}, fmt.Sprintf("the server accepted a write with the fencing token %d, sent at %s, although the token %d had held the lock since %s",
		write.arg, h.Names.At(write.sent), successor.arg, h.Names.At(successor.done))}
}

func (h *history) orderedAfterSuccessor(ops []op) *violation {
	var writes []*op
	for i := range ops {
		if hasRevision := ops[i].found.Value != 0; hasRevision {
			writes = append(writes, &ops[i])
		}
	}
	slices.SortStableFunc(writes, func(a, b *op) int { return cmp.Compare(a.found.Value, b.found.Value) })
	for i := 1; i < len(writes); i++ {
		if successor, write := writes[i-1], writes[i]; write.arg < successor.arg {
			return &violation{[]*op{successor, write}, fmt.Sprintf("the server accepted a write with the fencing token %d at revision %d, after one with the token %d at revision %d",
				write.arg, write.found.Value, successor.arg, successor.found.Value)}
		}
	}
	return nil
}
