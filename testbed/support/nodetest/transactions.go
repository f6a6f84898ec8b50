//go:build unix

package nodetest

import (
	"errors"
	"fmt"
	"testing"

	"nines/bench"
)

// Transactions checks every kind of micro-operation on unwritten keys, through every node in turn.
func Transactions(t testing.TB, nodes []string, ask Ask) {
	t.Helper()
	const list, number, register = 1001, 1002, 1003
	minus := func(n int64) uint64 { return uint64(-n) }
	type micros = []bench.Micro
	for i, step := range []struct {
		micros micros
		want   string // the results, or "" if the transaction must abort
	}{
		{micros{{Kind: bench.Pop, Key: list}, {Kind: bench.List, Key: list}, {Kind: bench.Read, Key: number}}, "[{0 []} {0 []} {0 []}]"},
		{micros{{Kind: bench.Add, Key: number, Arg: 10}, {Kind: bench.Append, Key: list, Arg: 1}, {Kind: bench.Append, Key: list, Arg: Last}, {Kind: bench.List, Key: list}},
			fmt.Sprintf("[{0 []} {0 []} {0 []} {0 [1 %d]}]", uint64(Last))},
		{micros{{Kind: bench.Append, Key: list, Arg: 3}, {Kind: bench.Add, Key: number, Arg: minus(11)}}, ""},
		{micros{{Kind: bench.Add, Key: number, Arg: minus(4)}, {Kind: bench.CAS, Key: register, Arg: 5}}, "[{10 []} {0 []}]"},
		{micros{{Kind: bench.Pop, Key: list}, {Kind: bench.CAS, Key: register, Expect: 4, Arg: 6}}, ""},
		{micros{{Kind: bench.Pop, Key: list}, {Kind: bench.Pop, Key: list}, {Kind: bench.Pop, Key: list}, {Kind: bench.List, Key: list}},
			fmt.Sprintf("[{1 []} {%d []} {0 []} {0 []}]", uint64(Last))},
		{micros{{Kind: bench.Read, Key: register}, {Kind: bench.Write, Key: register, Arg: 7}, {Kind: bench.Write, Key: register + 1, Arg: 8}}, "[{5 []} {0 []} {0 []}]"},
		{micros{{Kind: bench.Scan, Key: number, Arg: 2}}, "[{0 [6 7]}]"},
	} {
		got, err := ask(nodes[i%len(nodes)], bench.Op{Kind: bench.Transact, Arg: uint64(i + 1), Size: 20, Txn: &bench.Txn{Micros: step.micros}})
		switch {
		case step.want == "":
			if !errors.Is(err, bench.ErrAborted) {
				t.Errorf("transaction %d: %v, want an abort", i, err)
			}
		case err != nil:
			t.Errorf("transaction %d: %v", i, err)
		case fmt.Sprint(got.Txn.Found) != step.want:
			t.Errorf("transaction %d found %v, want %s", i, got.Txn.Found, step.want)
		}
	}
	if got, err := ask(nodes[0], bench.Op{Kind: bench.Read, Key: number}); err != nil || got.Value != 6 {
		t.Errorf("a plain read of a number: %d, %v; want 6", got.Value, err)
	}
}
