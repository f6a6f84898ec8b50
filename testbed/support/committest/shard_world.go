package committest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
	"nines/analysis/txn"
	"nines/bench"
)

const ms = time.Millisecond

// readsOften turns a third of the transactions into ones that only read.
type readsOften struct {
	bench.Source
	rand *rand.Rand
}

func (s readsOften) Next(op *bench.Op) bool {
	more := s.Source.Next(op)
	if s.rand.IntN(3) == 0 {
		for i, m := range op.Txn.Micros {
			op.Txn.Micros[i] = bench.Micro{Kind: bench.List, Key: m.Key}
		}
	}
	return more
}

// ShardWorld has every kind of fault, also at the protocol points. Half of the worlds run without CheckQuorum, which
// would hide what deposed leaders do.
func ShardWorld(seed uint64, machines func(raftshard.Config) step.New, points []string) sim.Config {
	rnd := rand.New(rand.NewPCG(seed, 8))
	cfg := raftshard.DefaultConfig()
	cfg.Raft.CheckQuorum = rnd.IntN(2) == 0
	if seed%8 == 7 {
		cfg.Replicas = 1
	}
	w := World(seed, machines(cfg))
	w.Nodes = cfg.Replicas * (2 + rnd.IntN(2))
	w.Serves = raftshard.Serves
	w.Tick = 5 * ms
	w.Duration = 1500 * ms
	w.Abandon = 200 * ms
	appends := w.Source
	w.Source = func(client int) bench.Source { return readsOften{appends(client), rnd} }
	w.Network.Drop = rnd.Float64() * 0.1
	w.Network.Duplicate = rnd.Float64() * 0.1
	w.Network.Late = rnd.Float64() * 0.1
	w.Storm = sim.Storm{Kill: 200 * ms, Isolate: 300 * ms, Split: 300 * ms, OneWay: 500 * ms, For: 100 * ms, Most: w.Nodes}
	for at := 200 * ms; at < w.Duration; at += 200 * ms {
		w.Faults = append(w.Faults, sim.Fault{
			At: at, For: 150 * ms, Point: points[rnd.IntN(len(points))],
			Do:   []sim.Harm{sim.Kill, sim.Isolate, sim.Mute, sim.Deaf}[rnd.IntN(4)],
			Whom: []sim.Target{sim.Coordinator, sim.Participant}[rnd.IntN(2)],
		})
	}
	return w
}

// CheckShards simulates a world, and returns how many transactions had all their votes.
func CheckShards(t *testing.T, w sim.Config, level txn.Level) (voted int, err error) {
	h, err := sim.Run(w)
	if err != nil {
		return 0, err
	}
	if h.Rest == bench.Never {
		return 0, fmt.Errorf("the cluster did not quiesce: %+v", h.Statuses)
	}
	byLeader := map[string]bench.Status{}
	for _, s := range h.Statuses {
		if other, ok := byLeader[s.Leader]; ok && s != other {
			return 0, fmt.Errorf("two replicas differ: %+v and %+v", s, other)
		}
		byLeader[s.Leader] = s
	}
	options := txn.Options{Nodes: h.Nodes, Level: level}
	for _, r := range []txn.Result{txn.OneFate(h.Samples, h.Events, options), txn.Check(t.Context(), h.Samples, h.Txns, options)} {
		if r.Verdict != txn.OK {
			return 0, errors.New(r.Why)
		}
	}
	return h.Points["voted"], Elements(&h)
}
