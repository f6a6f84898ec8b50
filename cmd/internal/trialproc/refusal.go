package trialproc

import (
	"cmp"
	"context"
	"errors"
	"time"

	"nines/adapters"
	"nines/adapters/server"
	"nines/bench"
	"nines/cmd/internal/contact"
	"nines/internal/existing/refusal"
	"nines/internal/run/assembly"
	"nines/internal/run/setup"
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

// stopIfRefused cancels the trial if a node of an existing cluster refuses nines. A trial needs all nodes,
// and would otherwise wait for that one until it fails.
func stopIfRefused(x *assembly.Spec, begin startFunc, cancel context.CancelCauseFunc) startFunc {
	return func(ctx context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
		c, err := begin(ctx, report)
		existing, ok := c.(endpointLister)
		if err != nil || !ok || existing.reachedAt()[0].Protocol == nil {
			return c, err
		}
		t := contact.Target{
			Cluster: c, Endpoints: existing.reachedAt(), Timeout: cmp.Or(x.Scenario.Load.Abandon, bench.DefaultAbandon),
			Writes: x.Settings[adapters.ReadOnly] != "true", Messages: setup.HasMessages(x.Scenario),
		}
		if err = t.CheckAll(ctx); err == nil {
			err = t.CheckWrites(ctx)
		}
		if err != nil {
			err = errors.Join(err, t.Leave(err))
			cancel(err)
			return nil, err
		}
		return c, nil
	}
}
