package trial_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/bench/trial"
	"nines/results"
	"nines/testbed/support/golden"
	"nines/workloads"
)

// txnRecords keeps transaction records in memory.
type txnRecords struct {
	mu   sync.Mutex
	list []bench.TxnRecord
	err  error
}

func (r *txnRecords) RecordTxn(t bench.TxnRecord) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = append(r.list, t)
	return r.err
}

// answer responds to every operation with an empty result.
func answer(_ context.Context, _ string, op *bench.Op) (bench.Reply, error) {
	if op.Txn == nil {
		return bench.Reply{}, nil
	}
	return bench.Reply{Txn: &bench.TxnReply{Found: make([]bench.Found, len(op.Txn.Micros))}}, nil
}

// bank returns a small trial of transfers between accounts in a sharded system.
func bank(t *testing.T, f *fake, rec bench.Recorder, txns bench.TxnRecorder) trial.Config {
	t.Helper()
	w, err := workloads.New("bank", workloads.Config{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	cfg := small(t, f, rec)
	cfg.Sources = trial.Sources{
		Main: func(int) bench.Source { return w.Source() }, Probe: w.Probe,
		Preload: w.Preload, Final: func(n int) func(int) bench.Source { return w.Final(n, 3) },
	}
	cfg.Facts.Guarantees = results.Guarantees{Partitioned: true, Txns: "strict-serializable"}
	cfg.Txns = txns
	return cfg
}

// Every transaction of every phase is recorded, and its sample has its id.
func TestTransactionsAreRecorded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got samples
		var txns txnRecords
		f := &fake{closed: new(atomic.Int32), do: answer, status: func(string) bench.Status { return bench.Status{Up: true} }}
		r, err := trial.Run(t.Context(), bank(t, f, &got, &txns))
		if err != nil || r.Facts.Failure != "" {
			t.Fatalf("%v, failure %q", err, r.Facts.Failure)
		}
		ids := make(map[uint64]bench.TxnRecord)
		for _, rec := range txns.list {
			ids[rec.ID] = rec
		}
		classes := make(map[bench.Class]int)
		for _, s := range got {
			if s.Kind != bench.Transact {
				continue
			}
			classes[s.Class]++
			if rec, ok := ids[s.Arg]; !ok || rec.Reply == nil || rec.Txn.Micros[0].Key != s.Key {
				t.Errorf("%+v is recorded as %+v", s, rec)
			}
		}
		want := map[bench.Class]int{bench.Preload: 1, bench.Main: 300, bench.Final: 1}
		if fmt.Sprint(classes) != fmt.Sprint(want) || len(txns.list) != 302 {
			t.Errorf("%v transactions and %d records, want %v", classes, len(txns.list), want)
		}
		wantConverged(t, &r.Facts)
		if took := convergence(t, &r.Facts); took != 0 {
			t.Errorf("converged after %v, want at once", took)
		}
	})
}

// A sharded system needs no leader to start, and has settled when nothing is in doubt or locked.
func TestPartitioned(t *testing.T) {
	messages := golden.Open(t)
	for _, tc := range []struct {
		name             string
		status           func(node string, since time.Duration) bench.Status
		fails, converges bool
	}{
		{
			"a node is down", func(node string, _ time.Duration) bench.Status { return bench.Status{Up: node != "n2"} },
			true, false,
		},
		{
			"in doubt for a while", func(node string, since time.Duration) bench.Status {
				s := bench.Status{Up: true, Leader: node, Term: uint64(since)}
				if node == "n3" && since < 3500*time.Millisecond {
					s.InDoubt, s.Locks = 1, 2
				}
				return s
			}, false, true,
		},
		{
			"in doubt for good", func(node string, _ time.Duration) bench.Status {
				s := bench.Status{Up: true}
				if node == "n3" {
					s.InDoubt = 1
				}
				return s
			}, false, false,
		},
		{
			"locked for good", func(node string, _ time.Duration) bench.Status {
				return bench.Status{Up: true, Locks: 3}
			}, false, false,
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				f := &fake{closed: new(atomic.Int32), do: answer, status: func(node string) bench.Status { return tc.status(node, time.Since(began)) }}
				r, err := trial.Run(t.Context(), bank(t, f, &samples{}, &txnRecords{}))
				if err != nil || (r.Facts.Failure != "") != tc.fails {
					t.Fatalf("%v, failure %q", err, r.Facts.Failure)
				}
				switch {
				case tc.fails:
					messages.Check(t, tc.name, r.Facts.Failure)
				case tc.converges:
					wantConverged(t, &r.Facts)
				default:
					if took := convergence(t, &r.Facts); took != time.Second {
						t.Errorf("waited for %v, want the whole timeout", took)
					}
					messages.Check(t, tc.name, r.Facts.Notes[results.NoteConverged])
				}
			})
		})
	}
}

// A trial whose transactions cannot be recorded ends.
func TestTransactionsThatCannotBeRecorded(t *testing.T) {
	messages := golden.Open(t)
	for name, rec := range map[string]bench.TxnRecorder{"no recorder": nil, "full disk": &txnRecords{err: errors.New("disk full")}} {
		synctest.Test(t, func(t *testing.T) {
			f := &fake{closed: new(atomic.Int32), do: answer}
			r, err := trial.Run(t.Context(), bank(t, f, &samples{}, rec))
			if err != nil || r.Facts.Failure == "" || rec != nil && !strings.Contains(r.Facts.Failure, "disk full") {
				t.Errorf("%v, failure %q", err, r.Facts.Failure)
			}
			messages.Check(t, name, r.Facts.Failure)
		})
	}
}

// Leaderless nodes, each of which reports itself as the leader, converge when they have applied the same
// commands.
func TestLeaderless(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		f := &fake{closed: new(atomic.Int32), status: func(node string) bench.Status {
			s := bench.Status{Up: true, Leader: node, Applied: 7, Committed: 7, Digest: 9}
			if node == "n2" && time.Since(began) < 3500*time.Millisecond {
				s.Applied, s.Digest = 5, 8
			}
			return s
		}}
		cfg := small(t, f, &samples{})
		cfg.Facts.Guarantees = results.Guarantees{Replicated: true, Leaderless: true}
		r, err := trial.Run(t.Context(), cfg)
		if err != nil || r.Facts.Failure != "" {
			t.Fatalf("%v, failure %q", err, r.Facts.Failure)
		}
		wantConverged(t, &r.Facts)
		if convergence(t, &r.Facts) == 0 {
			t.Error("the trial did not wait for n2")
		}
	})
}
