// Package loss answers what a system lost: which acknowledged writes and confirmed messages are missing, and which
// fault is the likeliest cause.
//
// A lost write counts for a later fault that stopped nodes of its shard or replaced its leader. If a leader
// acknowledged it during the fault that deposed that leader, it counts for that fault.
//
// Of several such faults, those are ruled out that hit only followers, that began when the write was already missing,
// or after which it was still there. A fault loses the end of a log, so a write that survived it also speaks for the
// earlier writes of its shard. If different faults remain, the write counts for the first. If a write's shard is
// unknown, as for a transaction or a key that was not preloaded, the faults of all shards are considered.
package loss

import (
	"sync"

	"nines/analysis/internal/record"
	"nines/bench"
)

// Fates holds what happened to the writes of one trial.
type Fates struct {
	*record.Trial
	Messages        *MessageHistory    // nil unless the workload is messages
	WatchEvents     *EventHistory      // nil unless the workload is watchers
	once            []onceWritten      // sorted by key; nil unless probes write each key once
	onceLost        map[uint64]fate    // by key, those of them that were lost
	workloadLost    []fate             // the lost writes that are not in once
	imported        *Writes            // nil unless an imported history has final reads
	importedByFault []Writes           // its part of each span
	evidence        func() *evidence   // collected only if several faults could have lost a write
	restarts        func() [][]restart // of each span
}

// Of compares a trial's final reads with its probes, or its deliveries with its publishes.
func Of(trial *record.Trial) *Fates {
	t := &Fates{Trial: trial}
	t.evidence = sync.OnceValue(t.collectEvidence)
	t.restarts = sync.OnceValue(t.collectRestarts)
	t.compareFinalReads()
	t.compareMessages()
	t.compareEvents()
	return t
}

// Total counts the writes of the whole trial. It returns nil if their fates are unknown.
func (t *Fates) Total() *Writes {
	if t.imported != nil {
		return t.imported
	}
	return t.writesIn(-bench.Never, bench.Never)
}
