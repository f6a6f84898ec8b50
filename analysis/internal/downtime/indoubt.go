package downtime

import (
	"cmp"
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
)

// InDoubt summarizes the transactions in atomic commit whose outcome a prepared participant did not know
// for a heartbeat interval or longer. The times are NaN for a system without participants.
type InDoubt struct {
	Txns  int       `json:"txns"`         // transactions in doubt at some participant
	Max   number.MS `json:"max_ms"`       // the longest time in doubt
	Total number.MS `json:"total_ms"`     // sum over all participants and transactions
	Locks number.MS `json:"locks_key_ms"` // locked keys × time

	// Censored is set if a transaction was still in doubt when the trial ended. The values omit it.
	Censored bool `json:"censored,omitempty"`
}

// noDoubt is the value for a trial that does not measure it.
var noDoubt = InDoubt{Max: number.NaN(), Total: number.NaN(), Locks: number.NaN()}

// A doubt is a period in which a participant did not know the outcome of a transaction that it had
// prepared.
type doubt struct {
	from, to    time.Duration
	txn         uint64
	locks       int
	coordinator string // a shard, which may be named after its only node; empty if unknown
}

// doubts returns the in-doubt periods that ended after the warm-up. The check "settled" reports those that never ended.
func (t *trial) doubts() []doubt {
	coordinator := map[uint64]string{}
	if t.receiverCoordinates() {
		for i := range t.Samples {
			if s := &t.Samples[i]; s.Kind == bench.Transact && int(s.Node) < len(t.Facts.Nodes) {
				coordinator[s.TxnID()] = t.Facts.Nodes[s.Node] // the node that receives a transaction coordinates it
			}
		}
	}
	var out []doubt
	for _, e := range t.Events {
		if e.Kind == bench.EventInDoubt && e.At >= 0 {
			out = append(out, doubt{e.At - e.Took, e.At, e.Txn, e.Locks, cmp.Or(e.Coordinator, coordinator[e.Txn])})
		}
	}
	return out
}

// receiverCoordinates reports whether each transaction is coordinated by the node that it was sent to. Among groups
// of nodes, a router chooses the coordinator.
func (t *trial) receiverCoordinates() bool {
	return t.Facts.Guarantees.Partitioned && !record.HasShardGroups(&t.Facts)
}

// orphaned summarizes the in-doubt periods whose coordinator the fault hit. In the others, the coordinator
// was waiting for the vote of a participant that was down.
func (t *trial) orphaned(doubts []doubt, hit []string) InDoubt {
	if !t.receiverCoordinates() && !slices.ContainsFunc(t.Events, func(e bench.Event) bool { return e.Coordinator != "" }) {
		return noDoubt
	}
	shards := shard.Of(&t.Facts)
	hitShards := map[string]bool{}
	for _, node := range hit {
		if i := shard.OfNode(shards, node); i >= 0 {
			hitShards[shards[i].Name] = true
		}
	}
	spared := func(d doubt) bool { return !hitShards[d.coordinator] }
	return t.inDoubt(slices.DeleteFunc(slices.Clone(doubts), spared))
}

// inDoubt summarizes in-doubt periods.
func (t *trial) inDoubt(doubts []doubt) InDoubt {
	if !record.ReportsDoubt(&t.Facts) || t.showsNoVotes() {
		return noDoubt
	}
	sum := InDoubt{Censored: t.endedInDoubt()}
	txns := map[uint64]bool{}
	for _, d := range doubts {
		took := number.Millis(d.to - d.from)
		txns[d.txn] = true
		sum.Max = max(sum.Max, took)
		sum.Total += took
		sum.Locks += took * number.MS(d.locks)
	}
	sum.Txns = len(txns)
	return sum
}

// showsNoVotes reports whether replicated in-process shards neither declared nor showed that they can be in doubt. Those of a
// deterministic database cannot.
func (t *trial) showsNoVotes() bool {
	f := &t.Facts
	undeclared := results.KindOf(f).InProcess() && record.HasShardGroups(f) && !f.Guarantees.ReportsOutcomes
	isDoubt := func(e bench.Event) bool { return e.Kind == bench.EventInDoubt }
	return undeclared && !t.endedInDoubt() && !slices.ContainsFunc(t.Events, isDoubt)
}

// endedInDoubt reports whether a node was still in doubt when the trial ended. Nothing records since when, so the
// doubt may belong to any fault.
func (t *trial) endedInDoubt() bool {
	return slices.ContainsFunc(t.Facts.Statuses, func(f results.Final) bool { return f.InDoubt > 0 })
}

// byFault assigns each doubt to the fault in t.faults with which it overlaps most. A doubt may start
// slightly before its fault, because a failpoint hits transactions that are already undecided.
func (t *trial) byFault(doubts []doubt) [][]doubt {
	own := make([][]doubt, len(t.Spans))
	for _, d := range doubts {
		var most time.Duration
		at := -1
		for i, f := range t.Spans {
			if shared := min(d.to, f.Limit) - max(d.from, f.Start); shared > most {
				at, most = i, shared
			}
		}
		if at >= 0 {
			own[at] = append(own[at], d)
		}
	}
	return own
}
