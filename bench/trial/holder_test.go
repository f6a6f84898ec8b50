package trial_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/bench/trial"
	"nines/chaos"
)

// fakeContenders have no working holder for a lease after a crash, during which the load writes nothing unless
// keepsWriting is set.
type fakeContenders struct {
	trial.Contenders
	lease                        time.Duration
	keepsBelieving, keepsWriting bool
	crashed                      atomic.Pointer[time.Time]
}

func (*fakeContenders) Start(context.Context, bench.Cluster, *atomic.Uint64, time.Duration) error {
	return nil
}
func (*fakeContenders) Recorder(_ time.Time, to bench.Recorder) bench.Recorder { return to }
func (*fakeContenders) Stop() error                                            { return nil }

func (c *fakeContenders) vacant() bool {
	at := c.crashed.Load()
	return at != nil && time.Since(*at) < c.lease
}

func (c *fakeContenders) Holder() string {
	if c.vacant() && !c.keepsBelieving {
		return ""
	}
	return "c1"
}

func (c *fakeContenders) Crash(string) func() {
	c.crashed.Store(new(time.Now()))
	return func() {}
}

// Next is the main load. No request fails, so the cluster itself looks healthy throughout.
func (c *fakeContenders) Next(op *bench.Op) bool {
	*op = bench.Op{Kind: bench.Write, Arg: 1}
	if c.vacant() && !c.keepsWriting {
		*op = bench.Op{Kind: bench.Read}
	}
	return true
}

func TestEpisodesWaitForAWorkingHolder(t *testing.T) {
	const lease = 4 * time.Second
	crash, err := chaos.Parse("crash(holder)")
	if err != nil {
		t.Fatal(err)
	}
	for _, hold := range []time.Duration{0, time.Millisecond} {
		for _, c := range []*fakeContenders{{lease: lease, keepsBelieving: true}, {lease: lease, keepsWriting: true}} {
			synctest.Test(t, func(t *testing.T) {
				cfg := episodic(t, &fake{closed: new(atomic.Int32)}, &tally{}, 1)
				cfg.Contenders, cfg.Sources.Main = c, func(int) bench.Source { return c }
				step := &cfg.Faults[0]
				step.Fault, step.Hold = crash, hold
				if hold > 0 {
					step.For = 3 * lease
				}
				cfg.Facts.Duration = step.Longest()
				r, err := trial.Run(t.Context(), cfg)
				if err != nil || len(r.Faults) != 1 {
					t.Fatalf("%v: %+v", err, r)
				}
				v := r.Faults[0]
				waited := v.Recovered - v.Start
				if hold > 0 {
					waited = v.HealFrom - v.Start
				}
				if waited < lease || waited > lease+time.Second {
					t.Errorf("hold %v, keeps believing: %t: waited %v, want just over the lease of %v", hold, c.keepsBelieving, waited, lease)
				}
			})
		}
	}
}
