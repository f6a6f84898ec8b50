package metric

import (
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/record"
	"nines/results"
)

// The metrics of the time in which a participant in atomic commit does not know an outcome.
const (
	InDoubtMax   ID = "in_doubt_max_ms"
	InDoubtTxns  ID = "in_doubt_txns"
	InDoubtTotal ID = "in_doubt_total_ms"
	LockedKeys   ID = "locked_key_seconds"
)

func inDoubt() []Metric {
	all := []Metric{
		{ID: InDoubtMax, Unit: Milliseconds, Group: flaws.Duration, Join: HighestPart,
			Bench: "in-doubt-max-ms", GoBench: GoUnits{Faults: "in-doubt-sec"},
			Definition: "the longest time for which a participant in atomic commit did not know the outcome of a " +
				"transaction that it had prepared",
			Trial:   func(s *summary) Sample { return Observed(s.InDoubt.Max, s.InDoubt.Censored) },
			Episode: func(e *Episode) Sample { return Observed(e.InDoubt.Max, e.InDoubt.Censored) }},
		{ID: InDoubtTxns, Unit: Count,
			Definition: "transactions about which a participant was in doubt for one heartbeat interval or longer",
			Trial: func(s *summary) Sample {
				if !record.ReportsDoubt(&s.Facts) {
					return None()
				}
				return Observed(s.InDoubt.Txns, s.InDoubt.Censored)
			}},
		{ID: InDoubtTotal, Unit: Milliseconds, Join: Added, Tables: InDoubtTable,
			Bench:      "in-doubt-total-ms",
			Definition: "time in doubt, summed over all participants and transactions",
			Trial:      func(s *summary) Sample { return Observed(s.InDoubt.Total, s.InDoubt.Censored) }},
		{ID: LockedKeys, Unit: KeySeconds, Join: Added, Tables: InDoubtTable,
			Definition: "keys locked by transactions in doubt, multiplied by how long they stayed locked",
			Trial:      func(s *summary) Sample { return Observed(s.InDoubt.Locks/1000, s.InDoubt.Censored) },
			Episode:    func(e *Episode) Sample { return Observed(e.InDoubt.Locks/1000, e.InDoubt.Censored) }},
	}
	for i := range all {
		all[i].Better, all[i].Requires, all[i].Missing = results.Less, AtomicCommit, NotApplicable
	}
	return all
}
