package downtime

import (
	"iter"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/outage"
)

// successes are the workload's successes of the same kind as a stream of probes. An outage of the probes contains none
// of them. The zero value has none.
type successes struct {
	workload record.Ops
	maxLag   time.Duration
	ofKind   func(*bench.Sample) bool
}

// successesByKind returns the successes of all requests, of reads and of writes. A sharded system has none, because
// nothing says which shard served a request. Neither has a trial with load agents, whose clocks differ from the probes',
// or with an application, which can respond without the service.
func (t *trial) successesByKind() (all, reads, writes successes) {
	if t.Facts.Probing || t.Facts.Guarantees.Partitioned || len(t.Facts.Agents) > 0 || t.Kind().HasApplication() {
		return all, reads, writes
	}
	intents := t.Intents()
	all = successes{workload: t.Workload, maxLag: t.Workload.MaxLag(), ofKind: func(*bench.Sample) bool { return true }}
	reads, writes = all, all
	reads.ofKind = func(s *bench.Sample) bool { return !intents.Of(s).Writes }
	writes.ofKind = func(s *bench.Sample) bool { return intents.Of(s).Writes && !record.ChangesNothing(s) }
	return all, reads, writes
}

// othersIn yields the stream's [successes] that were due in [from, to).
//
// Only a probe shows that its write was lost. So writes do not count until a period after the last such probe: the
// leader that acknowledged them was being deposed.
func (st *probeStream) othersIn(from, to time.Duration) iter.Seq[*bench.Sample] {
	return func(yield func(*bench.Sample) bool) {
		if st.others.ofKind == nil {
			return
		}
		trustedFrom := from
		for s := range st.probes.DueIn(from, to).All {
			if s.Outcome == bench.OK && st.discounted(s) {
				trustedFrom = s.Due + 2*st.Period
			}
		}
		for s := range st.others.workload.DueIn(from, to).All {
			trusted := s.Due >= trustedFrom || !bench.KindWrites(s.Kind)
			if s.Outcome == bench.OK && trusted && st.others.ofKind(s) && !yield(s) {
				return
			}
		}
	}
}

// othersBetween implements [outage.Others].
func (st *probeStream) othersBetween(sentAfter, doneBefore time.Duration) (all []outage.Probe) {
	for s := range st.othersIn(sentAfter-st.others.maxLag, doneBefore) {
		if s.Sent > sentAfter && s.Done < doneBefore {
			all = append(all, outage.Probe{Sent: s.Sent, Done: s.Done, Outcome: outage.Succeeded})
		}
	}
	return all
}
