package objects

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"nines/analysis/linear"
	"nines/bench"
)

// Locks checks mutual exclusion and fencing: no two clients believed that they held a lock at the same
// time, and the fencing tokens increased.
//
// Every key with compare-and-swaps is a lock. An acquisition is an answered swap that installed a token
// (see [bench.Held]). Its client believes that it holds the lock from the response until it sends the
// release, or until the lease has passed since it sent the acquisition, whichever is first. A client
// that got no response does not know that it holds the lock.
//
// An acquisition that was sent after another finished must have the higher token, so that a service
// which sees both can reject the stale holder (Kleppmann, "How to do distributed locking", 2016).
//
// If clients take over a lock only after its lease, both properties follow from linearizability of the
// registers, which is stronger and is checked separately. All times come from one clock, so clock skew
// between clients is not covered. The check is exact. In the result, Ops counts acquisitions.
func Locks(samples []bench.Sample, lease time.Duration, opts linear.Options) linear.Result {
	h := &history{samples: samples, Options: opts}
	ends := map[pair]time.Duration{} // when each holder sent its release, by lock and fencing token
	for i := range samples {
		s := &samples[i]
		if s.Kind != bench.CAS || s.Outcome != bench.OK && s.Outcome != bench.Unknown {
			continue
		}
		if s.Outcome == bench.OK && s.Result == s.Expect && bench.Held(s.Arg) {
			h.ops = append(h.ops, op{sample: int32(i), kind: bench.CAS, key: s.Key, arg: s.Arg, sent: s.Sent, done: s.Done, found: bench.Found{Value: s.Result}})
		}
		if p := (pair{s.Key, s.Expect}); bench.Held(s.Expect) && !bench.Held(s.Arg) {
			if end, seen := ends[p]; !seen || s.Sent < end {
				ends[p] = s.Sent
			}
		}
	}
	slices.SortFunc(h.ops, func(a, b op) int {
		return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.done, b.done), cmp.Compare(a.sample, b.sample))
	})
	heldUntil := func(o *op) time.Duration {
		if released, ok := ends[pair{o.key, o.arg}]; ok {
			return min(o.sent+lease, released)
		}
		return o.sent + lease
	}
	shared := map[uint64]bool{} // the locks that had two holders
	t := h.checkKeys("locks", func(ops []op) (*violation, string) {
		if f := h.overlap(ops, heldUntil); f != nil {
			shared[ops[0].key] = true
			return f, ""
		}
		return h.fencing(ops), ""
	})
	if t.Illegal > 0 {
		if t.Anomaly = "fencing token out of order"; shared[samples[t.Bad[0]].Key] {
			t.Anomaly = twoHolders
		}
	}
	t.Says.Legal = "%d acquisitions of %d locks never overlapped, and their fencing tokens increase"
	return t.Result()
}

const twoHolders = "two lock holders"

type pair struct{ key, token uint64 }

// overlap looks for two simultaneous holders. ops are acquisitions, ordered by finish time.
func (h *history) overlap(ops []op, heldUntil func(*op) time.Duration) *violation {
	var last *op // the acquisition that is held until the latest time
	var until time.Duration
	for i := range ops {
		o := &ops[i]
		end := heldUntil(o)
		if end <= o.done { // the lease expired before the response arrived
			continue
		}
		if last != nil && o.done < until {
			return &violation{[]*op{last, o}, fmt.Sprintf("two holders at once: %s held it until %s, and %s from %s on",
				h.token(last), h.Names.At(until), h.token(o), h.Names.At(o.done))}
		}
		if last == nil || end > until {
			last, until = o, end
		}
	}
	return nil
}

// fencing looks for an acquisition whose token is not higher than one that was granted before it was
// sent.
func (h *history) fencing(ops []op) *violation {
	highest, o := firstBelowHighest(ops, func(o, highest *op) bool { return o.arg <= highest.arg })
	if o == nil {
		return nil
	}
	return &violation{[]*op{highest, o}, fmt.Sprintf("a fencing token did not increase: %s came before %s", h.token(highest), h.token(o))}
}

// firstBelowHighest returns the first operation that is stale beside the highest token of those that finished before
// it was sent, or nil. ops are ordered by finish time.
func firstBelowHighest(ops []op, stale func(o, highest *op) bool) (highest, first *op) {
	bySent := make([]*op, len(ops))
	for i := range ops {
		bySent[i] = &ops[i]
	}
	slices.SortStableFunc(bySent, func(a, b *op) int { return cmp.Compare(a.sent, b.sent) })
	for _, o := range bySent {
		for len(ops) > 0 && ops[0].before(o) {
			if highest == nil || ops[0].arg > highest.arg {
				highest = &ops[0]
			}
			ops = ops[1:]
		}
		if highest != nil && stale(o, highest) {
			return highest, o
		}
	}
	return nil, nil
}

func (h *history) token(o *op) string {
	s := &h.samples[o.sample]
	if o.kind == bench.Campaign {
		return fmt.Sprintf("%s with the token %d", bench.ContenderName(s.Contender()), o.arg)
	}
	who := ""
	if h.Names == nil || h.Names.Wire != nil { // an imported history may have no users
		who = fmt.Sprintf("user %d with ", s.User)
	}
	return fmt.Sprintf("%sthe token %s (session %s, %s)", who, h.Names.Value(o.arg), h.Names.Session(s.Session), h.span(o))
}
