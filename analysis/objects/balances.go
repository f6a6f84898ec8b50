package objects

import (
	"cmp"
	"fmt"
	"slices"

	"nines/analysis/linear"
	"nines/bench"
)

// Balances checks that the accounts of a bank always had the same total, and that no balance was
// negative. The initial total need not be known, because every read of all accounts is compared with the
// first. This is necessary but not sufficient for serializability: a stale snapshot has the right total
// too.
func Balances(samples []bench.Sample, records []bench.TxnRecord, opts linear.Options) linear.Result {
	h := &history{samples: samples, Options: opts}
	byID := make(map[uint64]*bench.TxnRecord, len(records))
	accounts := map[uint64]bool{}
	for i := range records {
		byID[records[i].ID] = &records[i]
		for _, m := range records[i].Txn.Micros {
			accounts[m.Key] = true
		}
	}
	r := linear.Result{Verdict: linear.OK, Keys: len(accounts)}
	partial := ""
	for i := range samples {
		s := &samples[i]
		rec := byID[s.TxnID()]
		if s.Kind != bench.Transact || s.Outcome != bench.OK || rec == nil || rec.Reply == nil {
			continue
		}
		o := op{sample: int32(i), kind: bench.Read, sent: s.Sent, done: s.Done}
		for k, m := range rec.Txn.Micros {
			found := rec.Reply.Found[k].Value
			if o.found.Value += found; int64(found) < 0 && r.Verdict == linear.OK {
				r.Verdict, r.Bad = linear.Illegal, []int{i}
				r.Why = fmt.Sprintf("account %s had a balance of %d in a %s", h.Names.Key(m.Key), int64(found), h.describe(&op{sample: o.sample, kind: bench.Read, sent: s.Sent, done: s.Done, found: bench.Found{Value: found}}))
			}
		}
		if len(rec.Txn.Micros) != len(accounts) {
			partial = fmt.Sprintf("a read covered only %d of %d accounts, so its sum cannot be checked: %s", len(rec.Txn.Micros), len(accounts), h.describe(&o))
			continue
		}
		h.ops = append(h.ops, o)
	}
	slices.SortFunc(h.ops, func(a, b op) int { return cmp.Or(cmp.Compare(a.sent, b.sent), cmp.Compare(a.sample, b.sample)) })
	r.Ops = len(h.ops)
	return h.sameSum(r, partial)
}

// sameSum checks that every read of all accounts found the same total as the first such read.
func (h *history) sameSum(r linear.Result, partial string) linear.Result {
	var other *op
	others := 0
	for i := range h.ops {
		if o := &h.ops[i]; o.found.Value != h.ops[0].found.Value {
			others++
			if other == nil {
				other = o
			}
		}
	}
	switch {
	case other != nil:
		first := &h.ops[0]
		r.Verdict, r.Bad = linear.Illegal, []int{int(first.sample), int(other.sample)}
		r.Why = fmt.Sprintf("the total of all %d accounts was %d, and later %d: %s, and %s", r.Keys, int64(first.found.Value), int64(other.found.Value), h.describe(first), h.describe(other))
		if others > 1 {
			r.Why += fmt.Sprintf("; %d reads in total differ from the first", others)
		}
	case r.Verdict != linear.OK:
	case partial != "":
		r.Verdict, r.Why = linear.Unknown, partial
	case r.Ops == 0:
		r.Verdict, r.Why = linear.Unknown, "no read shows the account balances"
	default:
		r.Why = fmt.Sprintf("%d reads of all %d accounts found the same total, %d", r.Ops, r.Keys, int64(h.ops[0].found.Value))
	}
	return r
}
