package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"nines/adapters/host"
	"nines/bench"
	"nines/chaos"
)

// Visited is a [Running] cluster whose site can inject faults, such as existing pods on Kubernetes. The
// site restarts a server that has exited.
type Visited struct {
	*Running
	siteFaults
	site signaller
}

// Visit is like [Join] for a site that can inject faults.
func Visit(s Server, every time.Duration) func(host.World) (bench.Cluster, error) {
	return func(w host.World) (bench.Cluster, error) {
		site, ok := w.Site.(signaller)
		if !ok {
			return nil, errors.Join(errors.New("the host cannot inject faults"), w.Site.Close())
		}
		for _, p := range w.Site.Places() {
			if err := checkAccess(s, p, w.Keys); err != nil {
				return nil, errors.Join(fmt.Errorf("existing node %s: %w", p.Name, err), s.Close(), w.Site.Close())
			}
		}
		c, err := Join(s, every)(w)
		if err != nil {
			return nil, errors.Join(err, s.Close(), w.Site.Close())
		}
		return &Visited{c.(*Running), siteFaults{site, s}, site}, nil
	}
}

// accessTimeout is how long a running node may take to respond to the first requests.
const accessTimeout = 5 * time.Second

// checkAccess checks that a node responds and allows reads.
func checkAccess(s Server, at host.Place, keys string) error {
	ctx, cancel := context.WithTimeout(context.Background(), accessTimeout)
	defer cancel()
	for {
		requestCtx, cancel := context.WithTimeout(ctx, accessTimeout/4)
		_, err := s.Status(requestCtx, at)
		cancel()
		if err == nil {
			break
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(pollInterval):
		}
	}
	c, err := s.Dial(ctx, at, keys, 0)
	if err != nil {
		return err
	}
	defer c.Close()
	_, err = c.Do(ctx, &bench.Op{Kind: bench.Read})
	return err
}

// Caps implements [chaos.Declarer].
func (v *Visited) Caps() chaos.Caps {
	caps := chaos.CanRun
	for _, can := range []chaos.Caps{chaos.CanCrash, chaos.CanStop, chaos.CanPause} {
		if v.Excuse(can) == nil {
			caps |= can
		}
	}
	return caps | v.optionalCaps(len(v.Nodes()))
}

// Crash implements [chaos.Crasher].
func (v *Visited) Crash(node string) error {
	return v.end(node, "crashed", func() error { return v.site.Crash(node) })
}

// Stop implements [chaos.Stopper].
func (v *Visited) Stop(ctx context.Context, node string) error {
	return v.end(node, "stopped", func() error { return v.site.Stop(ctx, node) })
}

func (v *Visited) end(node, how string, do func() error) error {
	at := time.Now()
	if err := v.inject(node, do, (*poller).expectRestart); err != nil {
		return err
	}
	v.world.Events(at, bench.Event{Node: node, Kind: bench.EventKilled, Detail: how})
	return nil
}

// Revived implements [chaos.Reviver].
func (v *Visited) Revived(node string) time.Time {
	p := v.nodes[node]
	if p == nil {
		return time.Time{}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.back
}

// Restart implements [chaos.Crasher] and [chaos.Stopper]. It only waits until the node responds again.
func (v *Visited) Restart(ctx context.Context, node string) error {
	ctx, cancel := withRestartTimeout(ctx)
	defer cancel()
	return waitUntilUp(ctx, v, node)
}

// Pause implements [chaos.Pauser].
func (v *Visited) Pause(node string) error {
	return v.inject(node, func() error { return v.site.Pause(node) }, (*poller).invalidate)
}

// Resume implements [chaos.Pauser].
func (v *Visited) Resume(node string) error { return v.site.Resume(node) }

// inject injects a fault, and tells the node's poller.
func (v *Visited) inject(node string, do func() error, tell func(*poller)) error {
	if err := do(); err != nil {
		return fmt.Errorf("node %s: %w", node, err)
	}
	if p := v.nodes[node]; p != nil {
		tell(p)
	}
	v.Hurry()
	return nil
}

// TransferLeader implements [chaos.Leaderer].
func (v *Visited) TransferLeader(ctx context.Context, to string) error {
	for _, p := range v.world.Site.Places() {
		if p.Name == to {
			return transferLeadership(ctx, v.server, v, v.world.Site.Places(), p)
		}
	}
	return fmt.Errorf("unknown node %q; the nodes are %v", to, v.Nodes())
}

// Excuse implements [chaos.Excuser].
func (v *Visited) Excuse(lacks chaos.Caps) error {
	return cmp.Or(v.Running.Excuse(lacks), v.siteFaults.Excuse(lacks))
}
