package paxos_test

import (
	"context"
	"testing"
	"time"

	"nines/adapters/protocol/paxos"
	"nines/adapters/replica"
	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
	"nines/analysis/linear"
	"nines/bench"
)

// stormy returns a random fault schedule that depends only on the seed.
func stormy(seed uint64, machine step.New) sim.Config {
	cfg := sim.Config{
		Nodes: 3, New: machine, Seed: seed, HeartbeatTicks: 2, ElectionTicks: 10,
		Batch:    replica.Batch{MaxEntries: 16, SnapshotEvery: 200, Trailing: 20},
		Network:  sim.Network{Jitter: time.Millisecond, Drop: 0.02, Duplicate: 0.02},
		Clients:  6,
		Duration: 4 * time.Second,
		Storm: sim.Storm{
			Kill: 300 * time.Millisecond, Isolate: 400 * time.Millisecond, Split: time.Second, OneWay: time.Second,
			For: 200 * time.Millisecond, Most: 3,
		},
	}
	cfg.Registers(3)
	return cfg
}

// contended returns a schedule in which messages are so slow that elections overlap, and nodes crash
// during them.
func contended(seed uint64, machine step.New) sim.Config {
	cfg := stormy(seed, machine)
	cfg.Force = 3 * time.Millisecond
	cfg.Network = sim.Network{Delay: time.Millisecond, Jitter: 10 * time.Millisecond, Drop: 0.05}
	cfg.Storm = sim.Storm{Kill: 25 * time.Millisecond, For: 5 * time.Millisecond, Most: 3}
	return cfg
}

// verdict runs a schedule, and checks its history and that the nodes agree.
func verdict(t *testing.T, cfg sim.Config) (linear.Result, string) {
	t.Helper()
	var agreement sim.Agreement
	cfg.Watch = agreement.Watch
	h, err := sim.Run(cfg)
	if err != nil {
		t.Fatalf("seed %d: %v", cfg.Seed, err)
	}
	if h.Rest == bench.Never {
		t.Errorf("seed %d: the cluster did not quiesce: %+v", cfg.Seed, h.Statuses)
	}
	return linear.Check(context.Background(), h.Samples, linear.Options{}), agreement.Violation()
}

// With a seed known to expose it, each deliberate bug is detected in the history or in the nodes'
// digests. The correct system passes under the same schedule.
func TestControls(t *testing.T) {
	correct := paxos.New(paxos.DefaultConfig())
	classic := paxos.New(paxos.Config{Reads: paxos.ReadIndex, Classic: true})
	for _, tc := range []struct {
		name           string
		schedule       func(uint64, step.New) sim.Config
		seed           uint64
		correct, wrong step.New
		digests        bool // the bug shows in the nodes' state digests, not in the client history
		stale          bool
	}{
		// The forgetful variant runs in classic mode, because a stable leader rarely depends on
		// promises.
		{"forgetful", contended, 6, classic, paxos.Forgetful(classic), true, false},
		{"omitting", stormy, 2, correct, paxos.Omitting(correct), false, false},
		{"hasty", stormy, 0, correct, paxos.Hasty(correct), false, false},
		{"stale", stormy, 0, correct, paxos.New(paxos.Config{Reads: paxos.ReadLocal}), false, true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			r, split := verdict(t, tc.schedule(tc.seed, tc.correct))
			if r.Verdict != linear.OK || split != "" {
				t.Errorf("the correct system: %v, %q", r, split)
			}
			cfg := tc.schedule(tc.seed, tc.wrong)
			if tc.stale {
				cfg.Serves = func(c *replica.Call) bool { return c.Op.Kind == bench.Read }
			}
			r, split = verdict(t, cfg)
			if tc.digests && split == "" || !tc.digests && r.Verdict != linear.Illegal {
				t.Errorf("the fault was not found: %v, %q", r.Verdict, split)
			}
		})
	}
}
