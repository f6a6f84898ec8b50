package trial_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/bench/run/setup"
	"nines/bench/trial"
	"nines/results"
	"nines/results/measure/shard"
)

// application is a fake in front of the cluster.
type application struct {
	fake
	restarted func() error
}

func (a *application) Restart(context.Context) error { return a.restarted() }

func (a *application) front(cfg *trial.Config) {
	cfg.Facts.Application = &results.Application{Instances: []string{"app1"}, Keyed: true}
	cfg.StartApplication = func(context.Context, bench.Cluster) (trial.Application, error) { return a, nil }
	cfg.Load.Balance = func(bench.Cluster, func() uint64) (trial.Balancer, error) { return setup.Routed(pinned(0), a), nil }
}

// Requests that hang in the application have no samples, so the probes alone would look like a recovery.
func TestEpisodeWaitsForTheApplication(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const backoff = 5 * time.Second
		var healed atomic.Int64
		f := &fake{closed: new(atomic.Int32), restart: func(string) error { healed.Store(time.Now().UnixNano()); return nil }}
		app := &application{restarted: func() error { return nil }}
		app.do = func(context.Context, string, *bench.Op) (bench.Reply, error) {
			time.Sleep(time.Until(time.Unix(0, healed.Load()).Add(backoff)))
			return bench.Reply{}, nil
		}
		cfg := episodic(t, f, new(tally), 1)
		cfg.Facts.Abandon, cfg.Load.MaxInFlight = 2*backoff, 1000
		app.front(&cfg)
		got, err := trial.Run(t.Context(), cfg)
		if err != nil || got.Facts.Failure != "" {
			t.Fatal(err, got.Facts.Failure)
		}
		if took := got.Faults[0].Recovered - got.Faults[0].End; took < backoff || took > backoff+2*time.Second {
			t.Errorf("the episode ended %v after healing, want a little over %v", took, backoff)
		}
	})
}

func TestFinalReadsOfAnApplication(t *testing.T) {
	for _, restarts := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			var restarted atomic.Bool
			f := &fake{closed: new(atomic.Int32), do: func(_ context.Context, _ string, op *bench.Op) (bench.Reply, error) {
				if op.Key < shard.ProbeKey(0) {
					t.Errorf("the database got a request for the application's key %d", op.Key)
				}
				return bench.Reply{}, nil
			}}
			app := &application{restarted: func() error {
				if restarted.Store(restarts); !restarts {
					return errors.New("it exits")
				}
				return nil
			}}
			var fresh atomic.Int32
			app.do = func(context.Context, string, *bench.Op) (bench.Reply, error) {
				if restarted.Load() {
					fresh.Add(1)
				}
				return bench.Reply{}, nil
			}
			var recorded samples
			cfg := small(t, f, &recorded)
			app.front(&cfg)
			got, err := trial.Run(t.Context(), cfg)
			if err != nil || got.Facts.Failure != "" {
				t.Fatal(err, got.Facts.Failure)
			}
			read := make(map[bool]int) // by whether the key is a probe's
			for _, s := range recorded {
				if s.Class == bench.Final {
					read[s.Key >= shard.ProbeKey(0)]++
				}
			}
			want, note := 10, ""
			if !restarts {
				want, note = 0, "it exits"
			}
			if read[true] != 3 || read[false] != want || int(fresh.Load()) != want || got.Facts.Notes[results.NoteReadBackError] != note {
				t.Errorf("restarts %v: final reads %v, %d after the restart; notes %v", restarts, read, fresh.Load(), got.Facts.Notes)
			}
		})
	}
}
