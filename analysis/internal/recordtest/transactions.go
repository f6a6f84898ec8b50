package recordtest

import (
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
)

// AddTxn adds an answered transaction to a trial.
func AddTxn(in *record.Input, class bench.Class, sent, done time.Duration, session uint64, micros []bench.Micro, found ...bench.Found) {
	id := 1<<30 + uint64(len(in.Txns))
	in.Samples = append(in.Samples, bench.Sample{Due: sent, Sent: sent, Done: done, Session: session, Key: micros[0].Key, Arg: id,
		Kind: bench.Transact, Outcome: bench.OK, Class: class})
	in.Txns = append(in.Txns, bench.TxnRecord{ID: id, Txn: &bench.Txn{Micros: micros}, Reply: &bench.TxnReply{Found: found}})
	if class == bench.Main && sent >= 0 {
		in.Facts.Offered++
	}
}

const (
	aList    = 1 << 40 // keys of transactions
	accounts = 2
)

// TxnTrial extends [StallTrial] with a correct history of transactions on a list, a bank and a register.
func TxnTrial() record.Input {
	in := StallTrial()
	in.Facts.Txns = true
	in.Facts.Guarantees.Txns = "strict-serializable"
	in.Facts.Bank = &results.Bank{Accounts: accounts, Total: 200}
	fill := []bench.Micro{{Kind: bench.Write, Key: 0, Arg: 100}, {Kind: bench.Write, Key: 1, Arg: 100}}
	AddTxn(&in, bench.Preload, -3*time.Second, -3*time.Second+msec, 1<<50, fill, bench.Found{}, bench.Found{})
	for i := range uint64(5) {
		at := 5500*msec + time.Duration(i)*msec
		AddTxn(&in, bench.Main, at, at+msec/2, 1<<50+i, []bench.Micro{{Kind: bench.Append, Key: aList, Arg: i + 1}}, bench.Found{})
	}
	move := []bench.Micro{{Kind: bench.Add, Key: 0, Arg: ^uint64(9)}, {Kind: bench.Add, Key: 1, Arg: 10}}
	AddTxn(&in, bench.Main, 5600*msec, 5601*msec, 1<<50+9, move, bench.Found{Value: 100}, bench.Found{Value: 100})
	AddTxn(&in, bench.Final, 20*time.Second, 20*time.Second+msec, 1<<51, []bench.Micro{{Kind: bench.List, Key: aList}}, bench.Found{List: []uint64{1, 2, 3, 4, 5}})
	AddTxn(&in, bench.Final, 20*time.Second, 20*time.Second+msec, 1<<51+1,
		[]bench.Micro{{Kind: bench.Read, Key: 0}, {Kind: bench.Read, Key: 1}}, bench.Found{Value: 90}, bench.Found{Value: 110})
	return in
}

// A TxnCase is a change to [TxnTrial].
type TxnCase struct {
	Name     string
	Change   func(*record.Input)
	Violates string // the check that must be illegal, or "" if the history stays correct
}

// TxnCases returns a correct history of transactions, and one violation of each check.
func TxnCases() []TxnCase {
	last := func(in *record.Input, back int) *bench.TxnReply { return in.Txns[len(in.Txns)-1-back].Reply }
	return []TxnCase{
		{"all is well", func(*record.Input) {}, ""},
		{"a lost append", func(in *record.Input) { last(in, 1).Found[0].List = []uint64{1, 2, 3, 4} }, "isolated"},
		{"a serializable system may be stale", func(in *record.Input) {
			in.Facts.Guarantees.Txns = "serializable"
			last(in, 1).Found[0].List = []uint64{1, 2, 3, 4}
		}, "durable"},
		{"money lost", func(in *record.Input) { last(in, 0).Found[0].Value = 89 }, "bank"},
		{"a register", func(in *record.Input) { // the transaction's write is newer than what the final read found
			w := []bench.Micro{{Kind: bench.Write, Key: 77 << 40, Arg: 5}}
			AddTxn(in, bench.Main, 5700*msec, 5701*msec, 1<<52, w, bench.Found{})
			AddTxn(in, bench.Final, 20*time.Second, 20*time.Second+msec, 1<<53, []bench.Micro{{Kind: bench.Read, Key: 77 << 40}}, bench.Found{Value: 0})
		}, "linearizable"},
	}
}
