package trialproc

import (
	"context"
	"errors"
	"os"
	"sync"

	"nines/adapters/host"
	"nines/adapters/host/kubernetes"
	"nines/bench"
	"nines/bench/run/assembly"
	"nines/bench/run/registry"
	"nines/chaos"
	"nines/cmd/internal/kubetarget"
)

// SelectPods returns the pods behind the endpoints of a trial, after checking that they are ready and
// that each of its pod faults is possible. It only reads.
func SelectPods(ctx context.Context, cluster kubetarget.Pinned, p assembly.Trial) (*kubernetes.Selection, error) {
	theirs, err := registry.ExistingPods(p.System.Settings)
	if err != nil {
		return nil, err
	}
	on, err := ConnectKubernetes(cluster)
	if err != nil {
		return nil, err
	}
	ctx, cancel := WithAPITimeout(ctx)
	defer cancel()
	pods, err := on.Select(ctx, theirs)
	if err != nil {
		return nil, err
	}
	for _, f := range p.Faults() {
		if err := pods.Rehearse(ctx, f); err != nil {
			return nil, err
		}
	}
	return pods, nil
}

// joinSelected is like joinExisting, for a cluster whose faults go to the pods that a selector matches.
func joinSelected(x *assembly.Spec) (func(host.World) (bench.Cluster, error), error) {
	join, err := joinExisting(x)
	if err != nil {
		return nil, err
	}
	return func(w host.World) (bench.Cluster, error) {
		pods, err := SelectPods(context.Background(), kubetarget.Inherited(os.Getenv), x.Trial)
		if err != nil {
			return nil, err
		}
		var labels *labelEvents
		if _, leader := pods.Describe(); leader != "" && len(w.Nodes) == 1 {
			labels = &labelEvents{endpoint: w.Nodes[0], report: w.Events}
			w.Events = labels.filter
		}
		joined, err := join(w)
		if err != nil {
			return nil, err
		}
		ctx, stop := context.WithCancel(context.Background())
		c := &behindEndpoints{atEndpoints: joined.(*atEndpoints), Selection: pods, stop: stop}
		if labels != nil {
			c.watching.Go(func() { pods.WatchLeader(ctx, labels.elected) })
		}
		return c, nil
	}, nil
}

// behindEndpoints is an existing cluster with the pods behind its endpoints.
type behindEndpoints struct {
	*atEndpoints
	*kubernetes.Selection
	stop     context.CancelFunc
	watching sync.WaitGroup
}

// Close implements [bench.Cluster].
func (c *behindEndpoints) Close() error {
	c.stop()
	c.watching.Wait()
	return c.Running.Close()
}

// Caps implements [chaos.Declarer].
func (c *behindEndpoints) Caps() chaos.Caps { return c.Running.Caps() | chaos.CanReplace }

// Replace implements [chaos.Replacer]. Faults call the method of the cluster that Pods returns instead.
func (*behindEndpoints) Replace(context.Context, chaos.Replacement, []string) (func(context.Context) (string, error), error) {
	return nil, errors.ErrUnsupported
}
