// Package committest has test helpers for the atomic commit protocols: simulated clusters under a
// list-append workload, checks of their histories, and a measurement of the cost of one transaction.
package committest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"nines/adapters/commit"
	"nines/adapters/replica"
	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
	"nines/analysis/txn"
	"nines/bench"
	"nines/internal/testenv"
)

// World returns a simulated cluster under load, with parameters drawn from seed.
func World(seed uint64, machine step.New) sim.Config {
	rnd := rand.New(rand.NewPCG(seed, 7))
	cfg := sim.Config{
		Nodes: 2 + rnd.IntN(3), New: machine, Seed: seed, HeartbeatTicks: 2 + rnd.IntN(3), ElectionTicks: 12,
		Batch:   replica.Batch{SnapshotEvery: uint64(rnd.IntN(3)) * 15},
		Clients: 4,
		Pause:   8 * time.Millisecond, Duration: 250 * time.Millisecond, Abandon: 500 * time.Millisecond, Settle: 5 * time.Second,
		Network: sim.Network{Jitter: time.Duration(rnd.IntN(3)) * time.Millisecond},
	}
	cfg.Lists(8)
	return cfg
}

// Judge returns an error if a run violated atomicity or did not quiesce. If isolation is true, it also
// checks the isolation of its transactions.
func Judge(a *commit.Audit, h *sim.History, isolation bool) error {
	if err := a.Err(); err != nil {
		return err
	}
	if h.Rest == bench.Never {
		return fmt.Errorf("the cluster did not quiesce: %+v", h.Statuses)
	}
	if err := Elements(h); err != nil || !isolation {
		return err
	}
	if r := txn.Check(context.Background(), h.Samples, h.Txns, txn.Options{Nodes: h.Nodes}); r.Verdict != txn.OK {
		return errors.New(r.Why)
	}
	return nil
}

// Elements checks that each transaction's elements appear exactly once or not at all, in agreement with
// the outcome that its client saw.
func Elements(h *sim.History) error {
	type place struct{ key, element uint64 }
	counts, final := make(map[place]int), h.Txns[len(h.Txns)-1]
	if final.Reply == nil {
		return errors.New("the final read of the lists failed")
	}
	for key, f := range final.Reply.Found {
		for _, e := range f.List {
			counts[place{uint64(key), e}]++
		}
	}
	outcome := make(map[uint64]bench.Outcome)
	for _, s := range h.Samples {
		outcome[s.Arg] = s.Outcome
	}
	for _, r := range h.Txns {
		o, wanted, found := outcome[r.ID], 0, 0
		for _, m := range r.Txn.Micros {
			if m.Kind == bench.Append {
				wanted++
				found += counts[place{m.Key, m.Arg}]
			}
		}
		if found != 0 && found != wanted || o == bench.OK && found != wanted || o == bench.Rejected && found != 0 {
			return fmt.Errorf("transaction %d ended %v, and %d of its %d elements are present", r.ID, o, found, wanted)
		}
	}
	return nil
}

// Lives runs many short simulations, configured by world from consecutive seeds. Each must pass [Judge],
// and together they must commit enough transactions.
func Lives(t *testing.T, world func(seed uint64, a *commit.Audit) sim.Config) {
	t.Helper()
	runs := testenv.Seeds[uint64](300, 3_000)
	committed, steps := 0, 0
	for seed := range testenv.ConsecutiveSeeds(runs) {
		var a commit.Audit
		h, err := sim.Run(world(seed, &a))
		if err == nil {
			err = Judge(&a, &h, seed%10 == 0)
		}
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		committed += a.Committed()
		steps += h.Steps
	}
	t.Logf("%d transactions of several participants were committed in %d steps", committed, steps)
	if committed < int(runs) {
		t.Errorf("%d transactions were committed in %d runs: too few for a meaningful test", committed, runs)
	}
}

// Relapse makes nodes crash repeatedly and restart while their messages are still in flight, so that
// each incarnation has to handle messages of earlier ones.
func Relapse(cfg *sim.Config) {
	rnd := rand.New(rand.NewPCG(cfg.Seed, 9))
	ms := func(from, to int) time.Duration { return time.Duration(from+rnd.IntN(to-from+1)) * time.Millisecond }
	cfg.Force = ms(1, 3)
	cfg.Network.Duplicate, cfg.Network.Ghosts, cfg.Network.Detour = 0.1, 0.5, ms(5, 40)
	cfg.Storm = sim.Storm{Kill: ms(3, 12), For: ms(1, 8), Most: cfg.Nodes}
}
