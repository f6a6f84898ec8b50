package trial_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/bench/internal/earlyend"
	"nines/bench/trial"
	"nines/chaos"
)

func TestEarlyEnd(t *testing.T) {
	const s, never = time.Second, time.Hour
	step := func(at, lasts time.Duration, text string) chaos.Step {
		fault, err := chaos.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		return chaos.Step{At: at, For: lasts, Fault: fault}
	}
	type steps = []chaos.Step
	held := steps{step(s, 22*s, "kill(n2)")}
	for name, c := range map[string]struct {
		faults           steps
		planned          time.Duration
		downFrom, downTo time.Duration // requests of this period get no response
		want             time.Duration
		progressed       bool
	}{
		"failover":                   {held, 23 * s, s, 5 * s, 6 * s, true},
		"no failover":                {held, 23 * s, s, 23 * s, 23 * s, false},
		"progress before the window": {held, 23 * s, 2 * s, 23 * s, 23 * s, false},
		"a short tail is kept":       {held, 26 * s, s, 5 * s, 9 * s, true},
		"recovery":                   {steps{step(s, s, "kill(n2)")}, 23 * s, s, 7 * s, 8 * s, true},
		"no recovery":                {steps{step(s, s, "kill(n2)")}, 23 * s, s, 23 * s, 23 * s, false},
		"a short fault":              {steps{step(s, 9*s, "kill(n2)")}, 12 * s, never, never, 12 * s, false},
		"a later fault":              {steps{held[0], step(22*s, s, "kill(n3)")}, 23 * s, never, never, 23 * s, false},
		"a long sequence":            {steps{step(s, 22*s, "kill(n2) for 21s, kill(n3)")}, 23 * s, never, never, 23 * s, false},
		"a sequence and its background": {
			steps{step(0, 10*s, "kill(n3)"), step(s, 9*s, "kill(n2) until ack")}, 12 * s, s / 2, 3 * s, 5 * s, false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				base := time.Now().Add(never)
				do := func(ctx context.Context, _ string, _ *bench.Op) (bench.Reply, error) {
					if now := time.Since(base); c.downFrom <= now && now < c.downTo {
						<-ctx.Done()
					}
					return bench.Reply{}, ctx.Err()
				}
				cfg := small(t, &fake{closed: new(atomic.Int32), do: do}, new(samples))
				cfg.Began = func(_ bench.Cluster, at time.Time) { base = at }
				cfg.Faults = c.faults
				cfg.Facts.Duration = c.planned
				cfg.Facts.Abandon = time.Minute
				cfg.Load.MaxInFlight = bench.MaxInFlight(100, cfg.Facts.Abandon) // lost requests must not stop the workload
				cfg.Facts.Probe = s / 10
				cfg.EarlyEnd = earlyend.Rule{ProgressTimeout: 20 * s, Linger: s}
				r, err := trial.Run(t.Context(), cfg)
				if err != nil || r.Facts.Failure != "" || len(r.Faults) != len(c.faults) {
					t.Fatal(err, r.Facts.Failure, r.Faults)
				}
				_, progressed := r.Facts.Notes[earlyend.NoteProgress]
				if d := r.Facts.Duration; d < c.want || d > c.want+s/2 || progressed != c.progressed {
					t.Errorf("ended at %v with progress %t, want %v and %t", d, progressed, c.want, c.progressed)
				}
				if late := time.Since(base) - r.Facts.Duration; late > 2*s {
					t.Errorf("waited %v for lost requests", late)
				}
			})
		})
	}
}
