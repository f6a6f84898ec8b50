package history

import (
	"nines/bench"
	"nines/results/history/internal/edn"
)

// Jepsen's bank workload moves money with :transfer, whose value is {:from a, :to b, :amount n}, and
// reads all accounts at once as {a balance, b balance}. A transfer becomes a transaction of two adds
// without results, and a read becomes a transaction of reads.

const transfer = "transfer"

func (j *jepsen) parseTransfer(s *bench.Sample, v *edn.Value) error {
	from, ok1 := v.Get("from")
	to, ok2 := v.Get("to")
	amount, ok3 := v.Get("amount")
	if !ok1 || !ok2 || !ok3 {
		return valueErrorf(v, "%s is not a valid :transfer value: want {:from account, :to account, :amount number}", describeValue(v))
	}
	n, err := parseInteger(amount)
	if err != nil {
		return valueErrorf(amount, "%v", err)
	}
	if err := j.setObject(bench.Accounts); err != nil {
		return valueErrorf(v, "%v", err)
	}
	j.balances, j.hasTransfers = true, true
	t := &bench.Txn{Micros: []bench.Micro{
		{Kind: bench.Add, Key: j.keys.id(scalar(from)), Arg: -n},
		{Kind: bench.Add, Key: j.keys.id(scalar(to)), Arg: n},
	}}
	j.addTxn(s, t)
	return nil
}

// parseBalances converts a read that returned a map into a transaction that reads each account.
func (j *jepsen) parseBalances(s *bench.Sample, v *edn.Value) error {
	if err := j.setObject(bench.Accounts); err != nil {
		return valueErrorf(v, "%v", err)
	}
	if len(v.Items) == 0 {
		return valueErrorf(v, "the map of balances is empty: want {account balance …}")
	}
	j.balances = true
	t, r := &bench.Txn{}, &bench.TxnReply{}
	for i := 0; i < len(v.Items); i += 2 {
		n, err := parseInteger(&v.Items[i+1])
		if err != nil {
			return valueErrorf(&v.Items[i+1], "a read that returns a map is treated as account balances, but %v", err)
		}
		_, id := parseUint(scalar(&v.Items[i]))
		j.namedAccounts = j.namedAccounts || !id
		t.Micros = append(t.Micros, bench.Micro{Kind: bench.Read, Key: j.keys.id(scalar(&v.Items[i]))})
		r.Found = append(r.Found, bench.Found{Value: n})
	}
	j.addTxn(s, t)
	j.txns[len(j.txns)-1].Reply = r
	return nil
}

// mixedTypes explains why the history mixes sets or balances with register operations. It returns "" if
// it does not.
func (b *builder) mixedTypes() string {
	if b.namedAccounts && !b.hasTransfers {
		return "reads returned maps with named keys, which could be table rows or account balances: want only the register's value, or, for a bank, its :transfer operations too"
	}
	for i := range b.samples {
		switch s := &b.samples[i]; {
		case b.object == bench.Sets && s.Class == bench.Main && s.Outcome != bench.Rejected && (s.Kind == bench.Write || s.Kind == bench.CAS || s.Kind == bench.Read && s.Outcome == bench.OK):
			return "some reads returned sets, but other operations are on registers: want :add operations, and the elements in each :read"
		case !b.balances || s.Class != bench.Main:
		case s.Kind == bench.Write || s.Kind == bench.CAS:
			return "reads returned maps, which are treated as account balances, but the history also has writes: want :transfer operations, or register values that are not maps"
		case s.Kind == bench.Read && s.Outcome == bench.OK:
			return "only some reads returned a map of balances: want the balances of all accounts in every read"
		}
	}
	return ""
}
