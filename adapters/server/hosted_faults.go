package server

import (
	"context"
	"fmt"
	"time"

	"nines/bench"
)

// Crash implements [chaos.Crasher].
func (c *Hosted) Crash(name string) error {
	return c.down(name, "crashed", c.orchestrator.Crash)
}

// Stop implements [chaos.Stopper].
func (c *Hosted) Stop(ctx context.Context, name string) error {
	return c.down(name, "stopped", func(n string) error { return c.orchestrator.Stop(ctx, n) })
}

func (c *Hosted) down(name, how string, end func(node string) error) error {
	at := time.Now()
	if err := c.change(name, end, true); err != nil {
		return err
	}
	c.world.Events(at, bench.Event{Node: name, Kind: bench.EventKilled, Detail: how})
	return nil
}

// change runs the given action on a node and invalidates the node's last status.
func (c *Hosted) change(name string, do func(node string) error, down bool) error {
	g, err := c.node(name)
	if err != nil {
		return err
	}
	if err := do(name); err != nil {
		return fmt.Errorf("node %s: %w", name, err)
	}
	g.expectRestart()
	g.keepDown(down)
	return nil
}

// Restart implements [chaos.Crasher] and [chaos.Stopper], like [Cluster.Restart].
func (c *Hosted) Restart(ctx context.Context, name string) error {
	if err := c.Launch(name); err != nil {
		return err
	}
	return c.AwaitResponse(ctx, name)
}

// Launch is like [Cluster.Launch].
func (c *Hosted) Launch(name string) error {
	if err := c.change(name, c.orchestrator.Start, false); err != nil {
		return err
	}
	c.world.Events(time.Now(), bench.Event{Node: name, Kind: bench.EventRestarted})
	return nil
}

// AwaitResponse is like [Cluster.AwaitResponse].
func (c *Hosted) AwaitResponse(ctx context.Context, name string) error {
	if !hasQuorum(c, name, c.runs) {
		return nil
	}
	ctx, cancel := withRestartTimeout(ctx)
	defer cancel()
	return waitUntilUp(ctx, c, name)
}

// runs reports whether a node is not being kept down.
func (c *Hosted) runs(name string) bool {
	p := c.nodes[name]
	p.mu.Lock()
	defer p.mu.Unlock()
	return !p.keptDown
}

// Pause implements [chaos.Pauser].
func (c *Hosted) Pause(name string) error { return c.change(name, c.orchestrator.Pause, false) }

// Resume implements [chaos.Pauser].
func (c *Hosted) Resume(name string) error { return c.change(name, c.orchestrator.Resume, false) }

// TransferLeader implements [chaos.Leaderer].
func (c *Hosted) TransferLeader(ctx context.Context, to string) error {
	g, err := c.node(to)
	if err != nil {
		return err
	}
	return transferLeadership(ctx, c.server, c, c.world.Site.Places(), g.place)
}
