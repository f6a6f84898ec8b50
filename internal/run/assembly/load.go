package assembly

import (
	"math/rand/v2"
	"time"

	"nines/bench"
	"nines/bench/balance"
	"nines/bench/scenario"
	"nines/bench/trial"
	"nines/internal/shard"
)

func (x *Spec) sources(shards func() *shard.Map) trial.Sources {
	w := x.Workload
	w.FollowShards(shards)
	src := trial.Sources{
		Main:  func(int) bench.Source { return w.Source() },
		Probe: w.Probe,
		Final: func(n int) func(int) bench.Source { return w.Final(n, len(x.Nodes)) },
	}
	if x.Scenario.Probes.Once {
		src.Probe = w.ProbeOnce
	}
	if x.Scenario.Workload.Preload {
		src.Preload = w.Preload
	}
	if w.Object() == bench.Messages {
		x.probeMessages(&src)
	}
	if x.ReadOnly() {
		src.Preload, src.Probe = nil, func(node int) bench.Source { return shard.ReadProbes(shard.NewProbeKeys(node, shards)) }
	}
	return src
}

// arrivalStream separates the random stream of arrivals from those of keys and faults, which use the
// same seed.
const arrivalStream = 0x61727269

// Load returns the main load, or one load agent's share of it.
func (x *Spec) Load() trial.Load {
	l := &x.Scenario.Load
	out := trial.Load{MaxInFlight: x.share(l.MaxInFlight), Sessions: x.share(l.Sessions), Balance: x.balance}
	p := l.Profile()
	switch l.Arrivals {
	case scenario.Constant:
		out.Arrivals = func(from, until time.Duration) bench.Arrivals {
			return x.agentArrivals(bench.ConstantProfile(p, from, until))
		}
	case scenario.Poisson:
		out.Arrivals = func(from, until time.Duration) bench.Arrivals {
			return x.agentArrivals(bench.PoissonProfile(p, from, until, rand.New(rand.NewPCG(x.Seed, arrivalStream))))
		}
	}
	return out
}

func (x *Spec) balance(c bench.Cluster, newSession func() uint64) (trial.Balancer, error) {
	p, err := balance.Parse(x.Scenario.Load.Policy)
	if err != nil {
		return nil, err
	}
	if owner, n := x.Ready.Owner, len(x.Nodes); owner != nil && x.Shards() == nil {
		p = p.Owned(func(key uint64) int { return owner(key, n) })
	}
	var to bench.Dialer = c
	front, ok := c.(interface{ Front() bench.Dialer })
	if ok && front.Front() != nil {
		to = front.Front()
	}
	leads := func() int { return -1 }
	if in, ok := c.(bench.Inspector); ok {
		leads = balance.Leader(in, x.Nodes)
	}
	b, err := p.Balance(balance.Config{Nodes: x.Nodes, Seed: x.Seed + uint64(x.Agent)<<32, Leads: leads, Dialer: to, NewSession: newSession})
	if err != nil || b.Dialer() != nil || to == c {
		return b, err
	}
	return routed{b, to}, nil
}

// routed is a balancer whose load reaches the nodes through an application's client or a proxy.
type routed struct {
	trial.Balancer
	to bench.Dialer
}

func (r routed) Dialer() bench.Dialer { return r.to }
