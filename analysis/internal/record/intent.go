package record

import (
	"slices"

	"nines/bench"
)

// An Intent is what a request tried to do, whatever its outcome.
type Intent struct {
	Writes      bool
	SeveralKeys bool
}

// Intents has the intents of a trial's transactions, by their IDs.
type Intents map[uint64]Intent

// Intents indexes the records of the transactions.
func (t *Trial) Intents() Intents {
	all := make(Intents, len(t.Txns))
	for i := range t.Txns {
		txn := t.Txns[i].Txn
		if txn == nil {
			continue
		}
		otherKey := func(m bench.Micro) bool { return m.Key != txn.Micros[0].Key }
		all[t.Txns[i].ID] = Intent{Writes: bench.TxnWrites(txn), SeveralKeys: slices.ContainsFunc(txn.Micros, otherKey)}
	}
	return all
}

// Of returns the intent of a request. A transaction without a record is taken for a write.
func (all Intents) Of(s *bench.Sample) Intent {
	if s.Kind != bench.Transact {
		return Intent{Writes: bench.KindWrites(s.Kind)}
	}
	if intent, ok := all[s.TxnID()]; ok {
		return intent
	}
	return Intent{Writes: true}
}
