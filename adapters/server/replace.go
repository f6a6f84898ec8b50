package server

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"nines/adapters/host"
	"nines/bench"
	"nines/chaos"
	"nines/internal/sleep"
)

// A memberChanger is a [Server] whose nodes can be replaced by empty ones. Each method is one attempt, and is
// repeated after an error, so it must first check whether an earlier attempt took effect.
type memberChanger interface {
	// RemoveMember removes a node from the membership. The node is stopped afterwards; see [earlyStopper].
	RemoveMember(ctx context.Context, at host.Place, all []host.Place) error
	// AddMember adds a node whose directory has been emptied. Given the usual processes, it returns those that
	// the node runs until it is promoted. Init commands run again, but Bootstrap arguments are left out.
	AddMember(ctx context.Context, at host.Place, all []host.Place, usual []host.Process) ([]host.Process, error)
	// PromoteMember makes a node that has caught up a full member.
	PromoteMember(ctx context.Context, at host.Place, all []host.Place) error
}

// An earlyStopper is a [memberChanger] whose procedure may be to stop a node first, and then remove it.
type earlyStopper interface {
	StopsBeforeRemoval() bool
}

// A wiper is a site that can delete the files of a stopped node, and nothing else.
type wiper interface {
	Wipe(node string) error
}

// canReplace reports whether the server and the site have the methods to replace a node.
func (c *Cluster) canReplace() bool {
	_, changes := c.server.(memberChanger)
	_, wipes := c.site.(wiper)
	return changes && wipes && len(c.nodes) > 1
}

// memberRetry is the pause between two attempts at a membership change.
const memberRetry = 100 * time.Millisecond

// Refuses implements [chaos.Refuser].
func (c *Cluster) Refuses(kind string) error {
	if kind == "add" || kind == "remove" {
		return errors.New("real servers do not support " + kind + ": use replace")
	}
	return nil
}

// Spares implements [chaos.Memberer]. There are none.
func (c *Cluster) Spares() []string { return nil }

// Leave implements [chaos.Memberer]. It does not return the members.
func (c *Cluster) Leave(ctx context.Context, name string) ([]string, error) {
	n, s, err := c.member(name)
	if err != nil {
		return nil, err
	}
	if early, ok := s.(earlyStopper); ok && early.StopsBeforeRemoval() {
		if err := c.down(name, "stopped", func(n *node) error { return n.shutDown(ctx) }); err != nil {
			return nil, fmt.Errorf("stop %w", err)
		}
	}
	undo := n.expectExit() // some servers exit when they have been removed
	err = retryChange(ctx, func() error { return s.RemoveMember(ctx, n.place, c.world.Site.Places()) })
	if err != nil {
		undo()
		return nil, fmt.Errorf("remove member %s: %w", name, err)
	}
	at := time.Now()
	if err := n.shutDown(ctx); err != nil && !errors.Is(err, errDown) {
		return nil, fmt.Errorf("stop node %s: %w", name, err)
	}
	c.world.Events(at, bench.Event{Node: name, Kind: bench.EventLeft, Detail: name})
	return nil, nil
}

// Join implements [chaos.Memberer] for a node that has left. It does not return the members.
func (c *Cluster) Join(ctx context.Context, name string) ([]string, error) {
	n, s, err := c.member(name)
	if err != nil {
		return nil, err
	}
	if c.runs(name) {
		return nil, fmt.Errorf("replace node %s: it is running", name)
	}
	// A health check may create a file meanwhile, or a disk fault may be active.
	if err := retryChange(ctx, func() error { return c.site.(wiper).Wipe(name) }); err != nil {
		return nil, fmt.Errorf("empty the directory of node %s: %w", name, err)
	}
	n.mu.Lock()
	usual := n.processes
	n.mu.Unlock()
	var joining []host.Process
	err = retryChange(ctx, func() (err error) {
		joining, err = s.AddMember(ctx, n.place, c.world.Site.Places(), slices.Clone(usual))
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("add member %s: %w", name, err)
	}
	n.setJoining(joining)
	if err := n.startOn(ctx, true); err != nil {
		return nil, err
	}
	n.report(bench.Event{Kind: bench.EventJoined, Detail: name})
	return nil, nil
}

// Promote makes a node that has joined and caught up a full member. It is an implementation detail of nines.
func (c *Cluster) Promote(ctx context.Context, name string) error {
	n, s, err := c.member(name)
	if err != nil {
		return err
	}
	if err := retryChange(ctx, func() error { return s.PromoteMember(ctx, n.place, c.world.Site.Places()) }); err != nil {
		return fmt.Errorf("promote member %s: %w", name, err)
	}
	n.setJoining(nil)
	return nil
}

func (n *node) setJoining(processes []host.Process) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.joining = processes
}

func (c *Cluster) member(name string) (*node, memberChanger, error) {
	if !c.canReplace() || lacksOf(c.server)&chaos.CanMember != 0 {
		return nil, nil, errors.New("this cluster does not support the replacement of a node")
	}
	n, err := c.node(name)
	return n, c.server.(memberChanger), err
}

// retryChange repeats a membership change until it succeeds. If ctx ends first, it returns the server's last error.
func retryChange(ctx context.Context, attempt func() error) error {
	var last error
	for {
		err := attempt()
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		if !sleep.For(ctx, memberRetry) {
			return last
		}
	}
}

// expectExit keeps an exit of the node's processes from counting as a failure, until undo is called.
func (n *node) expectExit() (undo func()) {
	set := func(expected bool) {
		n.mu.Lock()
		defer n.mu.Unlock()
		if n.current != nil {
			n.current.expected, n.persistent.expected = expected, expected
		}
	}
	set(true)
	return func() { set(false) }
}

// shutDown stops all processes of the node gracefully. It succeeds if they have exited already.
func (n *node) shutDown(ctx context.Context) error {
	return n.endOrExited(func() error { return n.cluster.signal.Stop(ctx, n.place.Name) })
}
