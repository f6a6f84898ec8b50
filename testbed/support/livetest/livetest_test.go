package livetest_test

import (
	"errors"
	"testing"
	"testing/synctest"

	"nines/bench"
	"nines/testbed/support/livetest"
)

func TestDefinite(t *testing.T) {
	unknown := errors.New("timeout")
	swap, txn := bench.Op{Kind: bench.CAS, Expect: 1, Arg: 2}, bench.Op{Kind: bench.Transact}
	for name, c := range map[string]struct {
		op      bench.Op
		first   error  // the error of the first request
		found   uint64 // the response to the second request
		want    uint64
		wantErr error
	}{
		"an unknown swap that applied":       {swap, unknown, 2, 1, nil},
		"an unknown swap that did not apply": {swap, unknown, 1, 1, nil},
		"a rejected swap that applied":       {swap, bench.ErrRejected, 2, 2, nil}, // the caller must see this bug
		"a rejected transaction":             {txn, bench.ErrRejected, 5, 5, nil},
		"an aborted transaction":             {txn, bench.ErrAborted, 5, 0, bench.ErrAborted},
		"an unknown transaction":             {txn, unknown, 5, 0, unknown},
	} {
		synctest.Test(t, func(t *testing.T) {
			sent := 0
			got, err := livetest.Definite(t, func(string, bench.Op) (bench.Reply, error) {
				if sent++; sent == 1 {
					return bench.Reply{}, c.first
				}
				return bench.Reply{Value: c.found}, nil
			})("n1", c.op)
			if got.Value != c.want || !errors.Is(err, c.wantErr) {
				t.Errorf("%s: got %d, %v; want %d, %v", name, got.Value, err, c.want, c.wantErr)
			}
		})
	}
}

func TestDefiniteGivesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, err := livetest.Definite(t, func(string, bench.Op) (bench.Reply, error) { return bench.Reply{}, bench.ErrRejected })("n1", bench.Op{})
		if !errors.Is(err, bench.ErrRejected) {
			t.Errorf("got %v, want the last rejection", err)
		}
	})
}
