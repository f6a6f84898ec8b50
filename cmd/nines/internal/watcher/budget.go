package watcher

import (
	"context"
	"time"

	"nines/bench"
	"nines/cmd/nines/internal/contact"
)

// A budget divides --rate between the probes and the other requests of a watch. Its intervals are the least
// time between two requests of one kind to the same node. They are 0 if there is no limit.
type budget struct {
	probes                     float64 // per second, summed over all nodes
	connections, status, quota time.Duration
}

// A demand says which requests a watch sends besides its probes.
type demand struct{ connections, status, quota bool }

// divide returns the budget for a rate. There is one new connection for every 4 probes, one status request for
// every 8, and one reading of the quota for every 16. None of these needs more than 10 per second and node.
func divide(rate float64, nodes int, d demand) budget {
	const enough = 10
	b := budget{probes: rate}
	parts := []struct {
		wanted   bool
		perProbe float64
		interval *time.Duration
	}{{d.connections, 1. / 4, &b.connections}, {d.status, 1. / 8, &b.status}, {d.quota, 1. / 16, &b.quota}}
	total := 1.0
	for _, p := range parts {
		if p.wanted {
			total += p.perProbe
		}
	}
	for _, p := range parts {
		if p.wanted {
			share := min(rate*p.perProbe/total, enough*float64(nodes))
			b.probes -= share
			*p.interval = time.Duration(float64(nodes) / share * float64(time.Second))
		}
	}
	return b
}

// limit fits everything that the watch sends into --rate, if that was given.
func (on *target) limit(rate float64, d demand) {
	if rate > 0 {
		on.budget = divide(rate, len(on.facts.Nodes), d)
		on.rate = on.budget.probes
	}
}

// A pacedCluster is a cluster whose sessions wait for a pacer before each request.
type pacedCluster struct {
	bench.Cluster
	pacer *contact.Pacer
}

// Dial implements [bench.Cluster].
func (c pacedCluster) Dial(ctx context.Context, node string, id uint64) (bench.Client, error) {
	s, err := c.Cluster.Dial(ctx, node, id)
	if err != nil {
		return nil, err
	}
	return pacedClient{s, c.pacer}, nil
}

type pacedClient struct {
	bench.Client
	pacer *contact.Pacer
}

// Do implements [bench.Client].
func (c pacedClient) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	if err := c.pacer.Wait(ctx); err != nil {
		return bench.Reply{}, err
	}
	return c.Client.Do(ctx, op)
}
