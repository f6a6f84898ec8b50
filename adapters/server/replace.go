package server

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"nines/adapters/host"
	"nines/bench"
)

// A memberChanger is a [Server] whose nodes can be replaced by empty ones. Each method is one attempt, and is
// repeated after an error, so it must first check whether an earlier attempt took effect.
type memberChanger interface {
	// RemoveMember removes a node from the membership. The node is stopped afterwards.
	RemoveMember(ctx context.Context, at host.Place, all []host.Place) error
	// AddMember adds a node whose directory has been emptied. It returns the processes for the node's first start,
	// given the usual ones.
	AddMember(ctx context.Context, at host.Place, all []host.Place, usual []host.Process) ([]host.Process, error)
	// PromoteMember makes a node that has caught up a full member.
	PromoteMember(ctx context.Context, at host.Place, all []host.Place) error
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
	n.expectExit() // some servers exit when they have been removed
	err = retryChange(ctx, func() error { return s.RemoveMember(ctx, n.place, c.world.Site.Places()) })
	if err != nil {
		return nil, fmt.Errorf("remove member %s: %w", name, err)
	}
	at := time.Now()
	if err := n.shutDown(ctx); err != nil {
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
	if err := n.wipe(ctx); err != nil {
		return nil, fmt.Errorf("empty the directory of node %s: %w", name, err)
	}
	var first []host.Process
	err = retryChange(ctx, func() (err error) {
		first, err = s.AddMember(ctx, n.place, c.world.Site.Places(), slices.Clone(n.processes))
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("add member %s: %w", name, err)
	}
	if err := n.startEmpty(ctx, first); err != nil {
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
	return retryChange(ctx, func() error { return s.PromoteMember(ctx, n.place, c.world.Site.Places()) })
}

func (c *Cluster) member(name string) (*node, memberChanger, error) {
	s, ok := c.server.(memberChanger)
	if !ok {
		return nil, nil, errors.New("this server does not support the replacement of a node")
	}
	n, err := c.node(name)
	return n, s, err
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
		select {
		case <-time.After(memberRetry):
		case <-ctx.Done():
			return last
		}
	}
}

// expectExit keeps an exit of the node's processes from counting as a failure.
func (n *node) expectExit() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.current != nil {
		n.current.expected = true
	}
}

// shutDown stops all processes of the node gracefully. It succeeds if they have exited already.
func (n *node) shutDown(ctx context.Context) error {
	return n.endOrExited(func() error { return n.cluster.signal.Stop(ctx, n.place.Name) })
}

// wipe deletes everything in the directory of a stopped node. nines created that directory.
func (n *node) wipe(ctx context.Context) error {
	if n.place.Dir == "" {
		return errors.New("the node has no directory of its own")
	}
	out := newOutputLog(n.cluster.world.Log(n.place.Name))
	find := host.Process{Argv: []string{"find", n.place.Dir + "/", "-xdev", "-mindepth", "1", "-delete"}, Once: true, Installed: true}
	r, err := n.cluster.site.Start(n.place.Name, find, out)
	if err != nil {
		return err
	}
	if err := host.Await(ctx, r); err != nil {
		return fmt.Errorf("%w%s", err, out.tail())
	}
	return nil
}

// startEmpty starts a node whose directory is empty, with the given processes instead of the usual ones. Its init
// commands run again, but it never bootstraps a cluster.
func (n *node) startEmpty(ctx context.Context, first []host.Process) error {
	for i := range first {
		first[i].Init = false
	}
	n.mu.Lock()
	usual := n.processes
	n.processes = first
	n.mu.Unlock()
	err := n.start(ctx)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.processes = usual
	return err
}
