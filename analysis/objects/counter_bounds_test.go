package objects

import (
	"math/rand/v2"
	"slices"
	"testing"

	"nines/analysis/linear"
	"nines/bench"
	"nines/internal/testenv"
)

// With adds that have no results, a legal history is never rejected, and a read above the sum of all
// adds always is.
func TestBoundsAcceptLegalCounters(t *testing.T) {
	seed := testenv.FirstSeed() + 7
	r := rand.New(rand.NewPCG(seed, 1))
	for range testenv.Seeds(2000, 20_000) {
		type moment struct {
			event
			at int
		}
		all := make([]moment, 2+r.IntN(8))
		sign := r.IntN(2) - 1 // -1 allows negative adds, and 0 does not
		for i := range all {
			e := counted(r.IntN(30), 0, bench.Read, 0)
			at := e.sent + r.IntN(10)
			if e.done = at + r.IntN(10); r.IntN(2) == 0 {
				e.Kind, e.Arg = bench.Add, uint64(r.IntN(4)+sign*r.IntN(3))
				if r.IntN(4) == 0 {
					e = lost(e)
				}
			}
			all[i] = moment{e, at}
		}
		slices.SortStableFunc(all, func(a, b moment) int { return a.at - b.at })
		now, added := uint64(0), uint64(0)
		var events []event
		for _, m := range all {
			m.found.Value = now
			if m.Kind == bench.Add && (m.outcome == bench.OK || r.IntN(2) == 0) { // an unanswered add may have taken effect
				now += m.Arg
			}
			if m.Kind == bench.Add && int64(m.Arg) > 0 {
				added += m.Arg
			}
			events = append(events, m.event)
		}
		check := func() linear.Result {
			s, records := records(events)
			for i := range records {
				if r.IntN(2) == 0 {
					records[i].Reply = nil
				}
			}
			return Counters(append(s, bench.Sample{Kind: bench.Transact, Key: 1, Arg: 5, Outcome: bench.Rejected}),
				append(records, bench.TxnRecord{ID: 5, Txn: &bench.Txn{Micros: []bench.Micro{{Kind: bench.Add, Key: 1, Arg: 2}}}}), linear.Options{})
		}
		if got := check(); got.Verdict != linear.OK {
			t.Fatalf("seed %d: %+v: %+v", seed, events, got)
		}
		events = append(events, counted(50, 51, bench.Read, added+1))
		if got := check(); got.Verdict != linear.Illegal {
			t.Fatalf("seed %d: %+v: %+v", seed, events, got)
		}
	}
}
