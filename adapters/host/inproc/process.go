package inproc

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"nines/adapters/internal/diskfault"
	"nines/adapters/replica"
	"nines/bench"
	"nines/internal/dircopy"
)

// Crash implements [chaos.Crasher]. All writes survive, fsynced or not, as they do in the page cache
// when only a process dies.
func (c *Cluster) Crash(name string) error { return c.down(name, "crash", "crashed", c.crash) }

// down ends a node, and reports that with the given detail.
func (c *Cluster) down(name, verb, detail string, end func(*node) error) error {
	n, err := c.node(name)
	if err != nil {
		return err
	}
	at := c.agenda.Now()
	if err := end(n); err != nil {
		return fmt.Errorf("%s node %s: %w", verb, name, err)
	}
	c.report(n, at, bench.Event{Kind: bench.EventKilled, Detail: detail})
	return nil
}

// crash ends the process of a node. Go cannot kill a goroutine, and a library may flush its buffers when it is closed.
// So a node with its own files gets them back as they were before that, and its clients get no response after that.
//
// In real time a library may write too often for a consistent copy. It then keeps its files as it closes them. A crash
// at that later moment would leave the same files, and neither peers nor clients have heard from the node in between.
func (c *Cluster) crash(n *node) error {
	if c.dirs == nil {
		return n.end(n.closeStore)
	}
	var restore func() error
	err := n.end(func() (err error) {
		restore, err = dircopy.Preserve(c.dirs.Dir(n.name))
		if errors.Is(err, dircopy.ErrChanging) {
			c.cfg.Log(n.name).Warn("the files changed too often to be copied at the crash, so they include what Close writes")
			err = nil
		}
		return errors.Join(err, n.closeStore())
	})
	if restore == nil {
		return err
	}
	return errors.Join(err, restore())
}

// Stop implements [chaos.Stopper]. If the node is the leader and the system supports it, leadership is
// first transferred to the first other running node. The node stops even if the transfer fails or takes
// longer than two election timeouts.
func (c *Cluster) Stop(ctx context.Context, name string) error {
	n, err := c.node(name)
	if err != nil {
		return err
	}
	if s := n.server.Load(); s != nil && c.Status(name).Leader == name {
		c.transferBeforeStop(ctx, n, s)
	}
	return c.down(name, "stop", "stopped", func(n *node) error { return n.end(n.closeStore) })
}

// closeStore closes the store of a node whose process ends. A disk fault may have stopped the store
// already, which leaves what it had written.
func (n *node) closeStore() error {
	err := n.store.Close()
	if errors.Is(err, diskfault.ErrFull) || errors.Is(err, diskfault.ErrIO) {
		return nil
	}
	return err
}

func (c *Cluster) transferBeforeStop(ctx context.Context, n *node, s *replica.Server) {
	t, can := s.Replica().(replica.Transferrer)
	peers := c.peersOf(n.name)
	successor := slices.IndexFunc(peers, func(o string) bool { return o != n.name && c.nodes[o].runs() })
	if !can || successor < 0 {
		return
	}
	if err := t.TransferLeader(peers[successor]); err != nil {
		c.cfg.Log(n.name).Info("leadership transfer failed", "error", err)
		return
	}
	ctx, cancel := context.WithDeadline(ctx, c.agenda.Now().Add(2*c.cfg.Timing.Election))
	defer cancel()
	poll := max(time.Millisecond, c.cfg.Timing.Heartbeat/10)
	for s.Status().Leader == n.name {
		if c.agenda.SleepContext(ctx, poll) != nil {
			return
		}
	}
}
