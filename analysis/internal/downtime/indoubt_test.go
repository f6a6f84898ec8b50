package downtime

import (
	"testing"
	"time"

	"nines/analysis/internal/recordtest"
	"nines/bench"
)

// Two transactions are in doubt. Only the one whose coordinator the fault hit is orphaned.
func TestOrphaned(t *testing.T) {
	in := recordtest.StallTrial()
	in.Facts.Guarantees.Partitioned = true
	for node, took := range []time.Duration{500 * msec, time.Second} { // n1, which the fault hits, and n2
		id := uint64(1<<40 + node)
		in.Samples = append(in.Samples, bench.Sample{Due: 5 * time.Second, Sent: 5 * time.Second, Done: 6 * time.Second, Arg: id,
			Node: uint16(node), Session: 77, Kind: bench.Transact, Outcome: bench.OK, Class: bench.Main})
		in.Events = append(in.Events, bench.Event{At: 6100 * msec, Node: "n2", Kind: bench.EventInDoubt, Txn: id, Took: took, Locks: 3})
	}
	e := analyze(in).Episodes[0]
	if want := (InDoubt{Txns: 1, Max: 500, Total: 500, Locks: 1500}); e.Orphaned != want {
		t.Errorf("without its coordinator %+v, want %+v", e.Orphaned, want)
	}
	if e.InDoubt.Txns != 2 || e.InDoubt.Max != 1000 {
		t.Errorf("in all %+v", e.InDoubt)
	}
	// A transaction that became in doubt just before the second fault is attributed to that fault.
	in.Faults = append([]bench.Interval{{Fault: "an earlier one", Start: 2 * time.Second, HealFrom: 3 * time.Second, End: 3 * time.Second, Evidence: "yes"}}, in.Faults...)
	in.Events[len(in.Events)-1].Took = 1200 * msec // the transaction has been in doubt since 4.9 s
	if e := analyze(in).Episodes; e[0].InDoubt.Txns != 0 || e[1].InDoubt.Txns != 2 || e[1].InDoubt.Max != 1200 {
		t.Errorf("in the first %+v, in the second %+v", e[0].InDoubt, e[1].InDoubt)
	}
}

func TestDoubtDuringThePreloadDoesNotCount(t *testing.T) {
	in := recordtest.StallTrial()
	in.Facts.Guarantees.Partitioned = true
	in.Events = append(in.Events, bench.Event{At: -time.Second, Node: "n2", Kind: bench.EventInDoubt, Txn: 1, Took: time.Second})
	if got := analyze(in).InDoubt; got != (InDoubt{}) {
		t.Errorf("in doubt: %+v", got)
	}
}
