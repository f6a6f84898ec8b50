package trial_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/clock"
	"nines/bench"
	"nines/bench/trial"
	"nines/chaos"
)

// clocked is a fake whose nodes have clocks.
type clocked struct {
	*fake
	caps   chaos.Caps
	clocks map[string]*clock.Clock
}

func (c clocked) Caps() chaos.Caps { return c.caps }

func (c clocked) HurtClock(node string, f chaos.ClockFault) (func() chaos.ClockHarm, error) {
	return c.clocks[node].Hurt(f), nil
}

func TestFirstElectionIsHastened(t *testing.T) {
	const timeout = 1400 * time.Millisecond
	for name, tc := range map[string]struct {
		caps    chaos.Caps
		virtual bool
		probe   time.Duration
		votes   time.Duration // how long the links need for an election
		want    time.Duration
	}{
		"only speed":   {caps: chaos.CanDrift, want: 70 * time.Millisecond},
		"slow links":   {caps: chaos.CanDrift, votes: 500 * time.Millisecond, want: 500 * time.Millisecond},
		"own timers":   {want: timeout},
		"virtual time": {caps: chaos.CanDrift, virtual: true, want: timeout},
		"probes":       {caps: chaos.CanDrift, probe: time.Second, want: timeout},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			clocks := map[string]*clock.Clock{"n1": {}, "n2": {}, "n3": {}}
			f := &fake{closed: new(atomic.Int32), status: func(node string) bench.Status {
				if clocks[node].Now().Sub(began) < timeout || time.Since(began) < tc.votes {
					return bench.Status{Up: true}
				}
				return bench.Status{Up: true, Leader: "n1"}
			}}
			cfg := small(t, f, bench.Tee())
			cfg.Start = func(context.Context, func(time.Time, bench.Event)) (bench.Cluster, error) {
				return clocked{f, tc.caps, clocks}, nil
			}
			cfg.Settle = 2 * timeout
			cfg.Facts.Election = time.Second
			cfg.Facts.Virtual = tc.virtual
			cfg.Facts.Probe = tc.probe
			cfg.Began = func(bench.Cluster, time.Time) {
				if took := time.Since(began); took != tc.want {
					t.Errorf("%s: the load began after %v, want %v", name, took, tc.want)
				}
				for node, c := range clocks {
					if len(c.Hurts()) > 0 || !c.Now().Equal(clocks["n1"].Now()) {
						t.Errorf("%s: the clock of %s is fast or out of step under load", name, node)
					}
				}
			}
			if r, err := trial.Run(t.Context(), cfg); err != nil || r.Facts.Failure != "" {
				t.Errorf("%s: %v, %s", name, err, r.Facts.Failure)
			}
		})
	}
}
