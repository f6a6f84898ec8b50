package verdict

import (
	"context"
	"fmt"
	"slices"

	"nines/analysis/txn"
	"nines/bench"
)

// Isolation places a history among the isolation levels, whichever of them the system guarantees. A level
// between Strongest and Violated could not be decided.
type Isolation struct {
	Strongest txn.Level `json:"strongest,omitempty"` // the strongest level that the history satisfies, or empty
	Violated  txn.Level `json:"violated,omitempty"`  // the weakest level that the history violates, or empty
	Anomaly   string    `json:"anomaly,omitempty"`   // the anomaly that violates that level, such as G2-item
	Why       string    `json:"why,omitempty"`       // the transactions that show the anomaly
}

// isolated checks the transactions against the claimed isolation level, and finds the strongest level
// that they satisfy.
func (t *trial) isolated() Check {
	const name = "isolated"
	level := t.level()
	switch {
	case level == "":
		return Check{Name: name, Verdict: VerdictUnknown, Why: "the system does not declare how its transactions are isolated"}
	case level == storesNothing:
		return Check{Name: name, Verdict: VerdictNA, Why: "not claimed: the system stores no data"}
	case !slices.Contains(txn.Levels(), level):
		return Check{Name: name, Verdict: VerdictUnknown, Why: fmt.Sprintf("the system declares its transactions %q, and there is no checker for that level", level)}
	}
	r := t.earliestOf(func(samples []bench.Sample, txns []bench.TxnRecord, opts txn.Options) txn.Result {
		return txn.Check(context.Background(), samples, txns, opts)
	})
	if r.Verdict == txn.OK && r.Keys == 0 {
		return Check{Name: name, Verdict: VerdictNA, Why: "no key shows the order of its writes"}
	}
	c := t.checkFromTxnResult(name, r)
	if c.Verdict == VerdictOK {
		c.Why = string(level) + ": " + c.Why
	}
	if found := t.strongestIsolation(r); found != (Isolation{}) {
		c.Isolation = &found
	}
	return c
}

// strongestIsolation checks the levels from the strongest down, until one holds. claimed is the result for
// the level that the system claims.
func (t *trial) strongestIsolation(claimed txn.Result) (found Isolation) {
	levels := txn.Levels()
	if claimed.Verdict == txn.Illegal { // the stronger levels are violated too
		levels = levels[slices.Index(levels, t.level()):]
	}
	for _, level := range levels {
		r := claimed
		if opts := t.txnOptions(); level != opts.Level {
			opts.Level = level
			r = txn.Check(context.Background(), t.Samples, t.Txns, opts)
		}
		switch r.Verdict {
		case txn.OK:
			found.Strongest = level
			return found
		case txn.Illegal:
			found = Isolation{Violated: level, Anomaly: r.Anomalies[0].Name, Why: r.Anomalies[0].Why}
		}
	}
	return found
}

// bank checks that every read of all accounts adds up to the total, which requires snapshot isolation.
func (t *trial) bank() Check {
	if g := t.Facts.Guarantees; g.Txns == storesNothing || g.Durability == storesNothing {
		return Check{Name: "bank", Verdict: VerdictNA, Why: "not claimed: the system stores no data"}
	}
	b := t.Facts.Bank
	c := t.checkFromTxnResult("bank", t.earliestOf(func(samples []bench.Sample, txns []bench.TxnRecord, opts txn.Options) txn.Result {
		return txn.Bank(samples, txns, txn.Accounts{N: b.Accounts, Total: b.Total}, opts)
	}))
	if t.level() == txn.ReadCommitted {
		return waive(c, "read committed allows read skew and lost updates")
	}
	return c
}
