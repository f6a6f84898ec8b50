package inproc

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"nines/adapters/replica"
	"nines/bench"
	"nines/chaos"
)

// optionalCaps returns the optional operations that a system supports.
func optionalCaps(s *replica.Server) (caps chaos.Caps) {
	if _, ok := s.Replica().(replica.Transferrer); ok {
		caps |= chaos.CanTransfer
	}
	if _, ok := s.Replica().(replica.Reconfigurer); ok {
		caps |= chaos.CanMember
	}
	return caps
}

func (n *node) member() replica.Member {
	return replica.Member{Node: n.name, Life: n.incarnation.Load()}
}

// next returns the identity that the node will have when it joins. A node that has never run keeps its
// first incarnation.
func (n *node) next() replica.Member {
	m := n.member()
	if n.disk() != nil {
		m.Life++
	}
	return m
}

// Spares implements [chaos.Memberer].
func (c *Cluster) Spares() []string { return c.spares }

// TransferLeader implements [chaos.Leaderer].
func (c *Cluster) TransferLeader(ctx context.Context, to string) error {
	if _, err := c.node(to); err != nil {
		return err
	}
	return c.onLeader(ctx, c.peersOf(to), func(r replica.Replica) error {
		t, ok := r.(replica.Transferrer)
		if !ok {
			return errors.New("the system cannot transfer leadership")
		}
		return t.TransferLeader(to)
	})
}

// Leave implements [chaos.Memberer]. The node keeps running until it has been removed, so that a leader
// can commit its own removal. Its disk is not used again.
func (c *Cluster) Leave(ctx context.Context, name string) (members []string, err error) {
	n, done, err := c.lockMembership(ctx, name)
	if err != nil {
		return nil, err
	}
	defer done()
	leaves := []replica.Member{n.member(), n.next()} // include the next incarnation, in case a join that seemed to fail was committed
	members, err = c.reconfigure(ctx, replica.Change{Remove: leaves})
	if err != nil {
		return nil, fmt.Errorf("remove member %s: %w", n.member(), err)
	}
	return members, c.retire(n)
}

// Join implements [chaos.Memberer]. The node's previous incarnation is removed in the same change, if
// the system can do both at once. The new incarnation starts last, because the two cannot share links.
func (c *Cluster) Join(ctx context.Context, name string) (members []string, err error) {
	n, done, err := c.lockMembership(ctx, name)
	if err != nil {
		return nil, err
	}
	defer done()
	old, next := n.member(), n.next()
	change := replica.Change{Add: []replica.Member{next}}
	if old != next {
		change.Remove = []replica.Member{old}
	}
	if members, err = c.reconfigure(ctx, change); err != nil {
		return nil, fmt.Errorf("add member %s: %w", next, err)
	}
	if err := c.retire(n); err != nil {
		return nil, err
	}
	n.incarnation.Store(next.Life)
	if err := c.startEmpty(n); err != nil {
		return nil, fmt.Errorf("start %s, which has joined: %w", next, err)
	}
	c.report(n, c.agenda.Now(), bench.Event{Kind: bench.EventJoined, Detail: next.String()})
	return members, nil
}

// lockMembership waits until no other membership change is in progress. The caller must call done.
func (c *Cluster) lockMembership(ctx context.Context, name string) (n *node, done func(), err error) {
	if n, err = c.node(name); err != nil {
		return nil, nil, err
	}
	for !c.changing.TryLock() {
		if err := c.agenda.SleepContext(ctx, time.Millisecond); err != nil {
			return nil, nil, fmt.Errorf("wait for another membership change: %w", err)
		}
	}
	return n, c.changing.Unlock, nil
}

// retire marks a node as removed and stops it if it is running.
func (c *Cluster) retire(n *node) error {
	n.removed.Store(true)
	at := c.agenda.Now()
	switch err := n.kill(); {
	case errors.Is(err, errDown):
		return nil
	case err != nil:
		return fmt.Errorf("stop %s, which has left: %w", n.member(), err)
	}
	c.report(n, at, bench.Event{Kind: bench.EventLeft, Detail: n.member().String()})
	return nil
}

func (c *Cluster) reconfigure(ctx context.Context, change replica.Change) (members []string, err error) {
	err = c.onLeader(ctx, slices.Concat(c.cfg.Nodes, c.spares), func(r replica.Replica) error {
		rc, ok := r.(replica.Reconfigurer)
		if !ok {
			return errors.New("the system does not support membership changes")
		}
		list, err := rc.Reconfigure(ctx, change)
		for _, m := range list {
			members = append(members, m.String())
		}
		slices.Sort(members)
		return err
	})
	return members, err
}

// onLeader applies call to the leader of some nodes, and retries if there is none or the leader changes.
func (c *Cluster) onLeader(ctx context.Context, names []string, call func(replica.Replica) error) error {
	last := errors.New("there is no leader")
	for {
		if s := c.leader(names); s != nil {
			err := call(s.Replica())
			var notLeader *bench.NotLeaderError
			if !errors.As(err, &notLeader) && !errors.Is(err, replica.ErrLost) {
				return err
			}
			last = err
		}
		if err := c.agenda.SleepContext(ctx, c.cfg.Timing.Heartbeat); err != nil {
			return fmt.Errorf("%w: %w", err, last)
		}
	}
}

// leader returns the leader's replica, or nil.
func (c *Cluster) leader(names []string) *replica.Server {
	if i := bench.Leads(c, names); i >= 0 {
		return c.nodes[names[i]].server.Load() // nil if it has just been killed
	}
	return nil
}
