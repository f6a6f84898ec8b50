package history

import (
	"cmp"
	"fmt"

	"nines/bench"
	"nines/results"
)

// The data type of the keys is either stated with each operation or implied by it. A history has only
// one type besides registers, because the type selects the checker.

// setObject records the data type of the keys.
func (b *builder) setObject(o bench.Object) error {
	switch {
	case o == bench.Registers:
		return nil // allowed in any history: probes always use registers
	case b.object != "" && b.object != o:
		return fmt.Errorf("this operation is on %s, but earlier ones are on %s: want one data type per history", o, b.object)
	}
	b.object = o
	b.numeric = o == bench.Counters || o == bench.Accounts
	return nil
}

// validateObject rejects a history that the checker for its data type would misinterpret.
func (b *builder) validateObject() error {
	why := cmp.Or(b.mixedTypes(), b.watchesProblem())
	switch locks := b.object == bench.Locks; {
	case why != "":
	case locks && b.opts.Lease <= 0:
		why = "the history is of locks: pass --lease, the time after sending an acquisition at which its holder considers the lock expired"
	case !locks && b.opts.Lease > 0:
		why = "--lease applies only to a history of locks: remove it"
	case b.numeric && b.opts.Initial != "" && b.opts.Initial != "0" && b.opts.Initial != "nil":
		why = fmt.Sprintf("--initial does not apply to %s: remove it, and put the initial amount in the history as its first add", b.object)
	case locks && b.wroteZero:
		why = "a lock is set to 0: want an even number above 0 for a free lock, and an odd number (the fencing token) for a held lock"
	case (locks || b.numeric) && len(b.values.list) > 0:
		why = fmt.Sprintf("%s hold integers, but %q is not an integer", b.object, b.values.list[0])
	case b.object == bench.Accounts && b.addWithoutResult:
		why = fmt.Sprintf("an add to %s has no result: want [:add key number found]", b.object)
	}
	if why == "" {
		return nil
	}
	return &Problem{File: b.path, Text: why}
}

// bank returns the number of accounts and their preloaded total. It returns nil if there are no
// accounts, or for Jepsen's bank, which does not state the total.
func (b *builder) bank() *results.Bank {
	if b.object != bench.Accounts || b.balances {
		return nil
	}
	used := map[uint64]bool{}
	bank := &results.Bank{}
	for i := range b.samples {
		s := &b.samples[i]
		if s.Kind != bench.Transact || s.TxnID() == 0 {
			continue
		}
		for _, m := range b.txns[s.TxnID()-1].Txn.Micros {
			used[m.Key] = true
			if m.Kind == bench.Write && s.Class == bench.Preload && s.Outcome == bench.OK {
				bank.Total += int64(m.Arg)
			}
		}
	}
	bank.Accounts = uint64(len(used))
	return bank
}
