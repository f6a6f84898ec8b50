package history

import (
	"nines/bench"
	"nines/results/history/internal/edn"
)

// A single :drain of a queue returns all remaining elements. If several processes drain a queue, each
// gets only the elements that it removed before finding it empty, so each drain becomes a transaction of
// pops. Drains in files that nines exported, which have an :object field, only read the queue.

// drained is an invoked :drain and its position in the file.
type drained struct {
	sample int
	at     edn.Value // the parsed value without its items, kept for its position
}

// splitDrains converts the drains of a queue into pops if there are several.
func (j *jepsen) splitDrains() {
	parts := map[uint64]int{}
	for _, d := range j.drains {
		if s := &j.samples[d.sample]; s.Outcome != bench.Rejected {
			parts[s.Key]++
		}
	}
	for _, d := range j.drains {
		s := &j.samples[d.sample]
		switch {
		case parts[s.Key] < 2:
		case s.Outcome == bench.Unknown:
			j.addProblem(&d.at, valueErrorf(&d.at, "several processes drain this queue, and the result of this :drain is unknown: want its :ok with the elements"))
		case s.Outcome == bench.OK:
			r := &j.txns[s.TxnID()-1]
			left := append(r.Reply.Found[0].List, bench.IdleValue)
			r.Txn, r.Reply = &bench.Txn{}, &bench.TxnReply{}
			for _, v := range left {
				r.Txn.Micros = append(r.Txn.Micros, bench.Micro{Kind: bench.Pop, Key: s.Key})
				r.Reply.Found = append(r.Reply.Found, bench.Found{Value: v})
			}
		}
	}
}
