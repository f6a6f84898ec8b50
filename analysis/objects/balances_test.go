package objects

import (
	"testing"
	"time"

	"nines/analysis/linear"
	"nines/bench"
	"nines/testbed/support/golden"
)

func TestBalances(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		name    string
		reads   [][]int64
		verdict linear.Verdict
		values  string
		bad     int
	}{
		{"all is there", [][]int64{{40, 60}, {30, 70}}, linear.OK, "2 100", 0},
		{"money is lost", [][]int64{{95, 10}, {95, 5}}, linear.Illegal, "2 105 100", 2},
		{"lost twice", [][]int64{{9, 1}, {8, 1}, {7, 1}}, linear.Illegal, "2", 2},
		{"below zero", [][]int64{{-5, 15}, {5, 5}}, linear.Illegal, "0 -5", 1},
		{"an account is missing", [][]int64{{4, 6}, {4}}, linear.Unknown, "1 2", 0},
		{"nobody looked", nil, linear.Unknown, "", 0},
	} {
		var samples []bench.Sample
		var records []bench.TxnRecord
		for i, balances := range c.reads {
			id := uint64(i + 1)
			samples = append(samples, bench.Sample{Kind: bench.Transact, Arg: id, Outcome: bench.OK, Sent: time.Duration(2 * i), Done: time.Duration(2*i + 1)})
			r := bench.TxnRecord{ID: id, Txn: &bench.Txn{}, Reply: &bench.TxnReply{}}
			for k, n := range balances {
				r.Txn.Micros = append(r.Txn.Micros, bench.Micro{Kind: bench.Read, Key: uint64(k)})
				r.Reply.Found = append(r.Reply.Found, bench.Found{Value: uint64(n)})
			}
			records = append(records, r)
		}
		got := Balances(samples, records, linear.Options{})
		if got.Verdict != c.verdict || len(got.Bad) != c.bad {
			t.Errorf("%s: %+v, want %s", c.name, got, c.verdict)
		}
		golden.Check(t, messages, c.name, got.Why, c.values)
	}
}
