package setup

import (
	"math/rand/v2"
	"slices"
	"time"

	"nines/bench"
	"nines/bench/scenario"
	"nines/bench/trial"
	"nines/results"
	"nines/results/measure/shard"
	"nines/workloads/balance"
)

// Sources returns the generators of the operations. shards returns the current shards, or nil.
func (x *Spec) Sources(shards func() *shard.Map) trial.Sources {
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
	if x.System.OnlyProbed() { // it has no keys, and each final read would be one more request beyond the rate
		src.Final = nil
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
	out.Unqueued = x.retry().AddsWork()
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

// IgnoresPolicy reports whether load.policy has no effect, because the workload's own clients choose the nodes and retry.
func IgnoresPolicy(s *scenario.Scenario) bool {
	return WorkloadOf(s.Workload.Name).Object == bench.Election
}

// withEffectivePolicy leaves out a policy that has no effect, so that a trial neither applies nor reports it.
func withEffectivePolicy(s *scenario.Scenario) *scenario.Scenario {
	if !IgnoresPolicy(s) {
		return s
	}
	effective := *s
	effective.Load.Policy = results.DefaultPolicy
	return &effective
}

// retry returns how the load's clients retry.
func (x *Spec) retry() balance.Retry {
	p, _ := balance.Parse(x.Scenario.Load.Policy) // the scenario parser has validated it
	return p.Retry()
}

// A frontedCluster is a cluster that may have an application's client for several nodes.
type frontedCluster interface {
	Front() bench.Dialer
}

func (x *Spec) balance(c bench.Cluster, newSession func() uint64) (trial.Balancer, error) {
	p, err := balance.Parse(x.Scenario.Load.Policy)
	if err != nil {
		return nil, err
	}
	p = p.Owned(x.ownerNode(c))
	var to bench.Dialer = c
	front, ok := c.(frontedCluster)
	if ok && front.Front() != nil {
		to = front.Front()
	}
	leads := func() int { return -1 }
	if in, ok := c.(bench.Inspector); ok {
		leads = balance.Leader(in, x.Nodes)
	}
	b, err := p.Balance(balance.Config{
		Nodes: x.Nodes, Seed: x.Seed + uint64(x.Agent)<<32, Leads: leads, Dialer: to, NewSession: newSession,
		Renew: x.Workload.Renewer(), Abandon: x.Scenario.Load.Abandon,
	})
	if err != nil || b.Dialer() != nil || to == c {
		return b, err
	}
	return Routed(b, to), nil
}

// ownerNode returns a function that finds the node which owns a key, or nil if clients cannot address that node. In a
// replicated shard it is the leader, and during an election any of the replicas.
func (x *Spec) ownerNode(c bench.Cluster) func(key uint64) int {
	m := shard.MapOf(c)
	in, inspectable := c.(bench.Inspector)
	switch {
	case x.Ready.Owner == nil:
		return nil
	case x.Shards() == nil:
		return func(key uint64) int { return x.Ready.Owner(key, len(x.Nodes)) }
	case m == nil || m.Routed || !inspectable:
		return nil
	}
	var leaders []func() int
	for _, s := range m.Shards {
		leaders = append(leaders, balance.Leader(in, s.Nodes))
	}
	return func(key uint64) int {
		owner := m.Owner(key)
		replicas := m.Shards[owner].Nodes
		i := leaders[owner]()
		if i < 0 {
			i = int(key % uint64(len(replicas)))
		}
		return slices.Index(x.Nodes, replicas[i])
	}
}

// Routed returns a balancer whose load reaches the nodes through an application's client or a proxy.
func Routed(b trial.Balancer, to bench.Dialer) trial.Balancer { return routed{b, to} }

type routed struct {
	trial.Balancer
	to bench.Dialer
}

func (r routed) Dialer() bench.Dialer { return r.to }

// agentArrivals returns the agent's arrivals. Agents take arrivals in turn, so together they generate the same
// schedule as a single process.
func (x *Spec) agentArrivals(all bench.Arrivals) bench.Arrivals {
	if x.Agent == 0 {
		return all
	}
	skip := x.Agent - 1
	return func() (due time.Duration, ok bool) {
		for range skip {
			if due, ok = all(); !ok {
				return due, false
			}
		}
		skip = x.Scenario.Load.Agents - 1
		return all()
	}
}

// share returns the agent's share of a count, such as the number of sessions.
func (x *Spec) share(n int) int {
	if x.Agent == 0 || n == 0 {
		return n
	}
	of := x.Scenario.Load.Agents
	return max(1, n*x.Agent/of-n*(x.Agent-1)/of)
}

// ReadOnly reports whether the trial writes no keys to its cluster.
func (x *Spec) ReadOnly() bool { return x.Settings[ReadOnly] == "true" || x.System.OnlyProbed() }
