package verdict

import (
	"cmp"
	"fmt"
	"slices"

	"nines/analysis/linear"
	"nines/analysis/objects"
	"nines/analysis/txn"
	"nines/bench"
)

// An objectCheck is the consistency check for one kind of object other than a register.
type objectCheck struct {
	name string
	// check verifies the history. durable verifies that acknowledged updates survived, and is nil if the
	// check of registers covers that.
	check   func(*trial) Check
	durable stepChecker
	reads   bool // the check includes plain reads
	untimed bool // serializability is enough; real-time order is not required
}

// objectChecks has the objects that have their own check.
var objectChecks = map[bench.Object]objectCheck{
	bench.Counters: {name: "counters", check: steps(objects.Counters), durable: objects.DurableCounters, reads: true},
	bench.Queues:   {name: "queues", check: steps(objects.Queues), durable: objects.DurableQueues},
	bench.Sets:     {name: "sets", check: steps(objects.Sets), durable: objects.DurableSets},
	bench.Locks: {name: "exclusive", check: func(t *trial) Check {
		got, _ := t.checkPerKey(registers{ops: t.Samples}, func(ops []bench.Sample) linear.Result {
			return t.earliest(ops, func(ops, whole []bench.Sample) linear.Result {
				return objects.Locks(ops, t.Facts.Lease, t.registerOptions(whole))
			})
		})
		c := t.checkFromResult(got)
		if c.Verdict == VerdictIllegal {
			c.Anomaly, c.Keys = got.Anomaly, got.IllegalKeys
		}
		return c
	}},
	bench.Ranges: {name: "scans", reads: true, check: func(t *trial) Check {
		return t.checkFromTxnResult("scans", t.earliestOf(objects.Scans))
	}},
}

// balances is the check for bank accounts whose initial balances are unknown.
var balances = objectCheck{name: "bank", untimed: true, check: steps(objects.Balances)}

// A stepChecker checks objects whose transactions have a single micro-operation, such as counters.
type stepChecker func([]bench.Sample, []bench.TxnRecord, linear.Options) linear.Result

// steps returns the check that runs a stepChecker.
func steps(check stepChecker) func(*trial) Check {
	return func(t *trial) Check {
		return t.checkFromResult(t.earliest(t.Samples, func(samples, whole []bench.Sample) linear.Result {
			return check(samples, t.Txns, t.registerOptions(whole))
		}))
	}
}

// objectCheck returns the check for the trial's kind of object, or nil.
func (t *trial) objectCheck() *objectCheck {
	if t.Facts.Object == bench.Accounts && t.Facts.Bank == nil {
		return &balances
	}
	c, ok := objectChecks[t.Facts.Object]
	if !ok {
		return nil
	}
	return &c
}

// checkObjects checks the history of the objects. The check is waived unless the system claims the
// isolation and the reads that it requires.
func (t *trial) checkObjects(own *objectCheck) Check {
	g, waiver := t.Facts.Guarantees, ""
	switch level := t.level(); {
	case g.Durability == storesNothing:
		return Check{Name: own.name, Verdict: VerdictNA, Why: "not claimed: the system stores no data"}
	case t.Facts.Txns && level == "", own.reads && g.Reads == "":
		return Check{Name: own.name, Verdict: VerdictUnknown, Why: "the system does not declare what it guarantees"}
	case t.Facts.Txns && level != txn.StrictSerializable && !(own.untimed && level == txn.Serializable):
		waiver = fmt.Sprintf("the system declares its transactions %q", level)
	case own.reads && !g.Linearizable():
		waiver = t.readsWaiver()
	}
	c := own.check(t)
	c.Name = own.name
	return waive(c, waiver)
}

// durableObjects extends the durability check of registers to the other objects.
func (t *trial) durableObjects(own *objectCheck, c Check) Check {
	if own.durable == nil {
		return c
	}
	// A loss is a property of the whole history, so there is no search for its first violation.
	d := t.checkFromResult(own.durable(t.Samples, t.Txns, t.registerOptions(nil)))
	d.Name = c.Name
	return bothDurable(c, d)
}

// checkFromResult converts a checker's result to an unnamed [Check] with its witness.
func (t *trial) checkFromResult(r linear.Result) Check {
	c := Check{Verdict: Verdict(r.Verdict), Why: r.Why}
	if len(r.Bad) == 0 {
		return c
	}
	ids := t.txnsByID()
	for _, i := range r.Bad {
		w := t.witness(i)
		if s := &t.Samples[i]; s.Kind == bench.Transact && ids[s.TxnID()] != nil {
			w.What = t.describeStep(ids[s.TxnID()])
		}
		c.Witness = append(c.Witness, w)
	}
	slices.SortStableFunc(c.Witness, func(a, b Witness) int { return cmp.Compare(a.Sent, b.Sent) })
	t.addContext(&c, r.Bad)
	return c
}

// describeStep describes a single-step transaction, or a read of all accounts.
func (t *trial) describeStep(r *bench.TxnRecord) string {
	m := &r.Txn.Micros[0]
	key, names := t.names().Place(m.Key), t.names()
	var found bench.Found
	answered := r.Reply != nil && len(r.Reply.Found) > 0
	if answered {
		found = r.Reply.Found[0]
	}
	switch {
	case m.Kind == bench.Read && answered:
		sum := int64(0)
		for _, f := range r.Reply.Found {
			sum += int64(f.Value)
		}
		return fmt.Sprintf("read %d accounts, which held %d in total", len(r.Reply.Found), sum)
	case len(r.Txn.Micros) > 1 && answered:
		return fmt.Sprintf("pop from %s until it was empty: %d elements", key, len(r.Txn.Micros)-1)
	case m.Kind == bench.Append:
		return fmt.Sprintf("append %s to %s", names.Value(m.Arg), key)
	case m.Kind == bench.Add && answered:
		return fmt.Sprintf("add %d to %s, which was %d", int64(m.Arg), key, int64(found.Value))
	case m.Kind == bench.Add:
		return fmt.Sprintf("add %d to %s", int64(m.Arg), key)
	case m.Kind == bench.Pop && answered && found.Value == bench.IdleValue:
		return fmt.Sprintf("pop from %s, which was empty", key)
	case m.Kind == bench.Pop && answered:
		return fmt.Sprintf("pop %s from %s", names.Value(found.Value), key)
	case m.Kind == bench.Pop:
		return "pop from " + key
	case m.Kind == bench.List && answered:
		return fmt.Sprintf("%s had %d elements", key, len(found.List))
	}
	return fmt.Sprintf("transaction %d", r.ID)
}
