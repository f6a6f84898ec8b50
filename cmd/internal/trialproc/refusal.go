package trialproc

import (
	"cmp"
	"context"
	"errors"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/refusal"
	"nines/adapters/server"
	"nines/bench"
	"nines/bench/run/assembly"
	"nines/bench/run/setup"
	"nines/cmd/internal/contact"
)

// atEndpoints is an existing cluster, and how its nodes are reached.
type atEndpoints struct {
	*server.Running
	endpoints []refusal.Endpoint
}

func (c *atEndpoints) reachedAt() []refusal.Endpoint { return c.endpoints }

// An endpointLister is an [atEndpoints], or a cluster that embeds one.
type endpointLister interface {
	reachedAt() []refusal.Endpoint
}

// greet sends the first requests to an existing cluster, and calls readQuota before the first write. It returns an
// error if a node refuses nines: a trial needs all nodes, and would otherwise wait for that one until it fails. If it
// returns an error, it has closed the cluster.
func greet(ctx context.Context, x *assembly.Spec, c bench.Cluster, brake *footprint.Brake, readQuota func() error) error {
	t := contact.Target{
		Cluster: c, Timeout: cmp.Or(x.Scenario.Load.Abandon, bench.DefaultAbandon), Writes: !x.ReadOnly(), Messages: setup.HasMessages(x.Scenario),
	}
	if existing, ok := c.(endpointLister); ok && existing.reachedAt()[0].Protocol != nil {
		t.Endpoints = existing.reachedAt()
		var err error
		if x.System.OnlyProbed() { // a wrong path or status looks like a service that is down, and waiting would not cure it
			_, err = t.AwaitAny(ctx)
		}
		if err == nil {
			err = t.CheckAll(ctx)
		}
		if err != nil {
			return errors.Join(err, t.Leave(err))
		}
	}
	stop := readQuota()
	if stop == nil {
		if err := t.CheckWrites(ctx); err != nil {
			return errors.Join(err, t.Leave(err))
		}
	}
	if stop = cmp.Or(brake.Err(), stop); stop != nil {
		return errors.Join(explainStop(stop), c.Close())
	}
	return nil
}
