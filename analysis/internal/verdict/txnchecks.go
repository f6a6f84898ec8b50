package verdict

import (
	"fmt"

	"nines/analysis/internal/number"
	"nines/analysis/txn"
	"nines/bench"
)

// registers holds the single-register operations of a history, and the sample that each one comes from.
type registers struct {
	ops  []bench.Sample
	from []int // nil if ops are the samples themselves
}

// sample returns the index of the sample that operation i comes from.
func (r registers) sample(i int) int {
	if r.from == nil {
		return i
	}
	return r.from[i]
}

// registers returns the register operations of the history. Keys that transactions use are included only
// if the system claims strict serializability.
func (t *trial) registers() (registers, error) {
	if !t.Facts.Txns {
		return registers{ops: t.Samples}, nil
	}
	if t.objectCheck() != nil {
		var plain registers
		for i, s := range t.Samples {
			if s.Kind != bench.Transact {
				plain.ops, plain.from = append(plain.ops, s), append(plain.from, i)
			}
		}
		return plain.without(t.usedKeys()), nil
	}
	ops, from, err := txn.Registers(t.Samples, t.Txns)
	if err != nil || t.level() == txn.StrictSerializable {
		return registers{ops, from}, err
	}
	return registers{ops, from}.without(t.usedKeys()), nil
}

// txnRecords holds the transactions by their IDs.
type txnRecords map[uint64]*bench.TxnRecord

func (t *trial) txnsByID() txnRecords {
	records := make(txnRecords, len(t.Txns))
	for i := range t.Txns {
		records[t.Txns[i].ID] = &t.Txns[i]
	}
	return records
}

// microsOf returns the micro-operations of a transaction, or a plain operation as a single one.
func microsOf(s *bench.Sample, records txnRecords) []bench.Micro {
	if s.Kind != bench.Transact {
		return []bench.Micro{{Kind: s.Kind, Key: s.Key, Arg: s.Arg, Expect: s.Expect}}
	}
	if r := records[s.TxnID()]; r != nil && r.Txn != nil {
		return r.Txn.Micros
	}
	return nil
}

// foundBy returns the results of the micro-operations from [microsOf], or nil unless the operation succeeded.
func foundBy(s *bench.Sample, records txnRecords) []bench.Found {
	switch r := records[s.TxnID()]; {
	case s.Outcome != bench.OK:
	case s.Kind != bench.Transact:
		return []bench.Found{{Value: s.Result}}
	case r != nil && r.Txn != nil && r.Reply != nil && len(r.Reply.Found) == len(r.Txn.Micros):
		return r.Reply.Found
	}
	return nil
}

// usedKeys returns the keys that transactions use other than in scans.
func (t *trial) usedKeys() map[uint64]bool {
	used := map[uint64]bool{}
	for _, r := range t.Txns {
		for _, m := range r.Txn.Micros {
			if m.Kind != bench.Scan {
				used[m.Key] = true
			}
		}
	}
	return used
}

// without removes the operations on the given keys.
func (r registers) without(keys map[uint64]bool) (left registers) {
	for i, s := range r.ops {
		if !keys[s.Key] {
			left.ops, left.from = append(left.ops, s), append(left.from, r.sample(i))
		}
	}
	return left
}

func (t *trial) level() txn.Level { return txn.Level(t.Facts.Guarantees.Txns) }

func (t *trial) txnOptions() txn.Options {
	return txn.Options{Nodes: t.NodeNames(), Names: t.names(), Level: t.level()}
}

// checkFromTxnResult converts a transaction checker's result to a [Check] with its witness.
func (t *trial) checkFromTxnResult(name string, r txn.Result) Check {
	c := Check{Name: name, Verdict: Verdict(r.Verdict), Why: r.Why}
	if len(r.Anomalies) == 0 {
		return c
	}
	a := r.Anomalies[0]
	c.Anomaly = a.Name
	from, to := t.timeSpan(a.Bad)
	for _, n := range a.Picture.Nodes {
		c.Witness = append(c.Witness, t.pictureWitness(&n))
		if n.Index < 0 {
			from, to = min(from, n.Sent), max(to, n.Done)
		}
	}
	if len(a.Picture.Nodes) > 0 {
		c.Picture = &a.Picture
	} else {
		for _, i := range a.Bad {
			c.Witness = append(c.Witness, t.witness(i))
		}
	}
	c.Under, c.Around = t.describePeriod(from, to), t.contextDiagram(a.Bad)
	return c
}

// pictureWitness converts a node of a picture, which is an operation or an outcome that a participant
// learned.
func (t *trial) pictureWitness(n *txn.Node) Witness {
	if n.Index < 0 {
		return Witness{Name: n.Name, What: lines(n.What), Node: n.Who, Class: Participant, Outcome: n.Fate, Sent: number.Millis(n.Sent), Done: number.Millis(n.Done),
			Under: t.activeFaults(n.Sent, n.Done, faultLabel)}
	}
	w := t.witness(n.Index)
	w.Name = n.Name
	if len(n.What) > 0 {
		w.What = lines(n.What)
	}
	return w
}

// atomic checks that all participants and the client learned the same outcome for each transaction.
func (t *trial) atomic() Check {
	return t.checkFromTxnResult("atomic", txn.OneFate(t.Samples, t.Events, t.txnOptions()))
}

// settled checks that no transaction is left in doubt and no lock is left held.
func (t *trial) settled() Check {
	by := map[string]bench.Status{}
	for _, f := range t.Facts.Statuses {
		by[f.Node] = f.Status
	}
	if missing := len(t.Facts.Nodes) - len(by); missing > 0 {
		return Check{Name: "settled", Verdict: VerdictUnknown, Why: fmt.Sprintf("only %d of %d nodes reported their final state", len(by), len(t.Facts.Nodes))}
	}
	return t.checkFromTxnResult("settled", txn.Settled(t.Facts.Nodes, func(node string) bench.Status { return by[node] }))
}
