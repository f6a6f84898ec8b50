package trial_test

import (
	"context"
	"regexp"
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

// convergence returns how long the trial waited for convergence, which is the first duration in its note.
func convergence(t *testing.T, facts *results.Facts) time.Duration {
	t.Helper()
	note := facts.Notes[results.NoteConverged]
	took, err := time.ParseDuration(regexp.MustCompile(`[\d.]+m?s`).FindString(note))
	if err != nil {
		t.Fatalf("note %q: %v", note, err)
	}
	return took
}

// A cluster that does not converge is still read back, and the trial notes its state.
func TestNotConverged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got samples
		began := time.Now()
		f := &fake{closed: new(atomic.Int32), status: func(node string) bench.Status {
			s := bench.Status{Up: true, Leader: "n1", Term: 1, Applied: 7, Committed: 7}
			if node == "n3" && time.Since(began) > 2*time.Second {
				s.Applied = 5
			}
			return s
		}}
		r, err := trial.Run(t.Context(), small(t, f, &got))
		if err != nil || r.Facts.Failure != "" {
			t.Fatalf("%v, failure %q", err, r.Facts.Failure)
		}
		if took := convergence(t, &r.Facts); took != time.Second {
			t.Errorf("waited for %v, want the whole timeout", took)
		}
		golden.Open(t).Check(t, "note", r.Facts.Notes[results.NoteConverged])
		if s := r.Facts.Statuses; len(s) != 3 || s[2].Node != "n3" || s[2].Applied != 5 {
			t.Errorf("statuses %+v", s)
		}
		if n := got.count(bench.Final); n != 10+3 {
			t.Errorf("%d final reads, want 13", n)
		}
	})
}

// The final reads end in time, even with many keys and no responses.
func TestReadBackIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		f := &fake{closed: new(atomic.Int32), do: func(ctx context.Context, _ string, _ *bench.Op) (bench.Reply, error) {
			if time.Since(began) >= 3*time.Second {
				<-ctx.Done()
				return bench.Reply{}, ctx.Err()
			}
			return bench.Reply{}, nil
		}}
		cfg := small(t, f, &samples{})
		w, err := workloads.New("ycsb-a", workloads.Config{Keys: 100_000})
		if err != nil {
			t.Fatal(err)
		}
		cfg.Sources.Final = func(n int) func(int) bench.Source { return w.Final(n, 3) }
		r, err := trial.Run(t.Context(), cfg)
		if err != nil || r.Facts.Failure != "" {
			t.Fatalf("%v, failure %q", err, r.Facts.Failure)
		}
		if took := time.Since(began); took > 10*time.Second {
			t.Errorf("the trial took %v", took)
		}
		note := r.Facts.Notes["read back"]
		if note == "" {
			t.Error("there is no note on the keys that were not read")
		}
		golden.Open(t).Check(t, "note", note)
	})
}

// If nodes are behind or do not report their applied index, the final reads go to the leader. The trial
// sets MayLag if there is none.
func TestReadBackOfTheLeader(t *testing.T) {
	for _, c := range []struct {
		name    string
		leader  string // the leader that the nodes report once the load has ended
		applied uint64
		behind  uint64 // how far n3 lags at the end
		nodes   int    // number of nodes that are read from
		mayLag  bool
	}{
		{"they tell", "n2", 7, 0, 3, false},
		{"they do not", "n2", 0, 0, 1, false},
		{"and nobody leads", "", 0, 0, 3, true},
		{"one is behind", "n2", 7, 2, 1, false},
		{"one is behind, and there is no leader", "", 7, 2, 3, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var got samples
				began := time.Now()
				f := &fake{closed: new(atomic.Int32), status: func(node string) bench.Status {
					s := bench.Status{Up: true, Leader: "n2", Term: 1, Applied: c.applied, Committed: c.applied}
					if time.Since(began) > 2900*time.Millisecond {
						s.Leader = c.leader
						if node == "n3" {
							s.Applied -= c.behind
						}
					}
					return s
				}}
				r, err := trial.Run(t.Context(), small(t, f, &got))
				if err != nil || r.Facts.Failure != "" {
					t.Fatalf("%v, failure %q", err, r.Facts.Failure)
				}
				asked := map[uint16]bool{}
				for _, s := range got {
					if s.Class == bench.Final {
						asked[s.Node] = true
					}
				}
				if len(asked) != c.nodes || c.nodes == 1 && !asked[1] || r.Facts.MayLag != c.mayLag {
					t.Errorf("read from %v, may lag: %v; want %d nodes, %v", asked, r.Facts.MayLag, c.nodes, c.mayLag)
				}
			})
		})
	}
}
