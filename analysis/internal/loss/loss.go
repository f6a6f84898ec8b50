// Package loss answers what a system lost: which acknowledged writes and confirmed messages are missing, and which
// fault is the likeliest cause.
package loss

import (
	"sync"

	"nines/analysis/internal/record"
	"nines/bench"
)

// Fates holds what happened to the writes of one trial.
type Fates struct {
	*record.Trial
	Messages     *MessageHistory    // nil unless the workload is messages
	WatchEvents  *EventHistory      // nil unless the workload is watchers
	once         []onceWritten      // sorted by key; nil unless probes write each key once
	onceLost     map[uint64]fate    // by key, those of them that were lost
	workloadLost []fate             // the lost writes that are not in once
	imported     *Writes            // nil unless an imported history has final reads
	evidence     func() *evidence   // collected only if several faults could have lost a write
	restarts     func() [][]restart // of each span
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
