package bench_test

import (
	"testing"

	"nines/bench"
)

func TestWrites(t *testing.T) {
	txn := func(kinds ...bench.Kind) bench.Op {
		op := bench.Op{Kind: bench.Transact, Txn: new(bench.Txn)}
		for _, k := range kinds {
			op.Txn.Micros = append(op.Txn.Micros, bench.Micro{Kind: k})
		}
		return op
	}
	for name, c := range map[string]struct {
		op   bench.Op
		want bool
	}{
		"read":                        {bench.Op{Kind: bench.Read}, false},
		"swap":                        {bench.Op{Kind: bench.CAS}, true},
		"receive":                     {bench.Op{Kind: bench.Receive}, true},
		"transaction without a body":  {bench.Op{Kind: bench.Transact}, true},
		"transaction that only reads": {txn(bench.Read, bench.List), false},
		"scan":                        {txn(bench.Scan), false},
		"transaction with a pop":      {txn(bench.Read, bench.Pop), true},
	} {
		if got := bench.OpWrites(&c.op); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
