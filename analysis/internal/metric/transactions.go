package metric

import (
	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/bench"
	"nines/results"
)

// The metrics of transactional workloads.
const (
	Commits      ID = "commits_ops_s"
	AbortRate    ID = "abort_rate"
	TxnErrorRate ID = "txn_error_rate"
)

// Transactional reports whether a trial's workload consists of transactions on accounts or lists. An imported
// history does not say why a transaction failed, and may count a declined one as a success.
func Transactional(f *results.Facts) bool {
	return f.Txns && results.KindOf(f).KnowsWorkload() && (f.Object == bench.Accounts || f.Object == bench.Lists)
}

func transactions() []Metric {
	fraction := func(id ID, definition string, part func(*analysis.Counts) uint64) Metric {
		read := func(s *analysis.Summary, c *analysis.Counts) Sample {
			if !Transactional(&s.Facts) || c == nil || c.Due == 0 || c.Aborted+c.Refused < c.Rejected {
				return None()
			}
			return share(part(c), c.Due)
		}
		return Metric{
			ID:         id,
			Requires:   Transactions,
			Unit:       Ratio,
			Better:     results.Less,
			Aggregate:  Pooled,
			Group:      flaws.Errors,
			Tables:     TransactionTable,
			Definition: "fraction of the scheduled transactions that " + definition + "; for a fault, while it was active",
			Trial:      func(s *analysis.Summary) Sample { return read(s, &s.Counts) },
			Episode:    func(e *Episode) Sample { return read(e.Trial, e.Requests) },
		}
	}
	return []Metric{
		commits(),
		fraction(AbortRate, "the system rolled back, such as for a conflict, an overdraft or a missing vote",
			func(c *analysis.Counts) uint64 { return c.Aborted }),
		fraction(TxnErrorRate, "failed without an abort, such as on a refused connection or a timeout",
			func(c *analysis.Counts) uint64 { return c.Due - c.OK - c.Aborted }),
	}
}

func commits() Metric {
	return Metric{
		ID:         Commits,
		Requires:   Transactions,
		Unit:       PerSecond,
		Better:     results.More,
		Group:      flaws.Throughput,
		Tables:     TransactionTable,
		Definition: "committed transactions per second over the measured period, including those that only read",
		Trial: func(s *analysis.Summary) Sample {
			if !Transactional(&s.Facts) {
				return None()
			}
			return Of(s.Throughput)
		},
	}
}
