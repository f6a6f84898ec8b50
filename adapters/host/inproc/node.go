package inproc

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"nines/adapters/clock"
	"nines/adapters/disk"
	"nines/adapters/host/inproc/internal/cpu"
	"nines/adapters/replica"
	"nines/bench"
	"nines/internal/eventloop"
)

// A node holds the state that survives restarts of its replica.
type node struct {
	name   string
	clock  clock.Clock
	rand   *rand.Rand
	port   endpoint                       // used by the running replica
	turn   *eventloop.Turn                // nil unless the cluster is staggered
	server atomic.Pointer[replica.Server] // nil while the node is down
	dying  atomic.Bool                    // the node is being killed, so its events, such as disk errors, are dropped

	incarnation atomic.Uint64 // see replica.Member
	removed     atomic.Bool   // the node is not a member and is not running

	store   *disk.Store // used by the running replica
	applied lineage     // of all its replicas

	cpu    *cpu.CPU         // nil if the node runs on goroutines and CPU time is free
	timers *eventloop.Group // nil if the node runs on goroutines
	pauses int              // the active faults
	frozen bool             // one of those has paused the running replica

	diskSlot
	silence silence
}

// runs reports whether the node is neither down nor paused.
func (n *node) runs() bool { return n.server.Load() != nil && !n.frozen }

func (n *node) downError() error {
	return fmt.Errorf("node %s is down: %w", n.name, bench.ErrRejected)
}

// start opens the node's disk and runs a replica on it.
func (c *Cluster) start(n *node) error {
	n.turn.Await()
	store, err := n.disk().Open()
	if err != nil {
		return fmt.Errorf("open the disk of node %s: %w", n.name, err)
	}
	n.port, err = c.attach(n)
	if err != nil {
		return errors.Join(fmt.Errorf("attach node %s to its links: %w", n.name, err), n.disk().Crash())
	}
	n.dying.Store(false)
	s, err := replica.Serve(replica.Env{
		ID:      n.name,
		Members: c.cfg.Nodes,
		Spares:  c.spares,
		Life:    n.incarnation.Load(),
		Join:    n.incarnation.Load() > 0 || slices.Contains(c.spares, n.name),
		Link:    n.link(),
		Disk:    store,
		Dir:     c.dirs.Dir(n.name),
		Clock:   &n.clock,
		Rand:    n.rand,
		Timing:  c.cfg.Timing,
		Batch:   c.cfg.Batch,
		Events:  func(e bench.Event) { c.onEvent(n, e) },
		Points:  func(p replica.Point) <-chan struct{} { return c.reached(n, p) },
		Log:     c.cfg.Log(n.name),
		Trace:   n.applied.Record,
		Meter:   c.meter(n),
		Agenda:  n.timers.Loop(),
	}, c.open, c.cfg.Server)
	if err != nil {
		n.port.Detach()
		n.endWork()
		return errors.Join(err, n.disk().Crash())
	}
	n.store = store
	n.server.Store(s)
	return nil
}

// onEvent reports an event of the replica, unless the node is being killed.
func (c *Cluster) onEvent(n *node, e bench.Event) {
	if e.Kind == bench.EventLeader {
		c.hadLeader.Store(true)
	}
	if !n.dying.Load() {
		c.report(n, c.agenda.Now(), e)
	}
}

func (c *Cluster) report(n *node, at time.Time, e bench.Event) {
	e.Node = n.name
	c.cfg.Events(at, e)
}

// Kill implements [chaos.Killer].
func (c *Cluster) Kill(name string) error { return c.down(name, "kill", "", (*node).kill) }

var errDown = errors.New("it is already down")

func (n *node) kill() error { return n.end(func() error { return n.disk().Crash() }) }

// end stops the replica. It first detaches the links and the disk, so that nothing more is sent or
// becomes durable.
func (n *node) end(detachDisk func() error) error {
	s := n.server.Swap(nil)
	if s == nil {
		return errDown
	}
	n.dying.Store(true)
	n.port.Detach()
	failRequests := n.endWork()
	defer failRequests()
	err := detachDisk()
	return errors.Join(err, s.Close())
}

// Restart implements [chaos.Killer].
func (c *Cluster) Restart(_ context.Context, name string) error {
	n, err := c.node(name)
	if err != nil {
		return err
	}
	switch {
	case n.server.Load() != nil:
		return fmt.Errorf("restart node %s: it is running", name)
	case n.removed.Load():
		return fmt.Errorf("restart node %s: it is not a member of the cluster", name)
	}
	if err := c.start(n); err != nil {
		return fmt.Errorf("restart node %s: %w", name, err)
	}
	c.report(n, c.agenda.Now(), bench.Event{Kind: bench.EventRestarted})
	return nil
}

// A client is a session with a node. It survives restarts of the node's replica.
type client struct {
	node     *node
	session  uint64
	ownFiles bool // see [Cluster.crash]
	server   *replica.Server
	current  *replica.Session // the client's session with the replica in the field server

	loop        *eventloop.Loop // nil if the node runs on goroutines
	stopWaiting func()          // ends the last request's wait for a silent node; nil if there was none

	// The arguments of the current Ask, and c.complete as a function value, which is allocated once.
	ctx          context.Context
	done, onDone func(bench.Reply, error)
}

// Do implements [bench.Client].
func (c *client) Do(ctx context.Context, op *bench.Op) (r bench.Reply, err error) {
	c.node.turn.Await()
	if on := c.currentSession(); on != nil {
		r, err = on.Do(ctx, op)
		if ended := c.node.server.Load() != c.server; ended && c.ownFiles && err == nil {
			r, err = bench.Reply{}, replica.ErrLost
		}
	} else {
		err = c.node.downError()
	}
	if c.unanswered(ctx, err) {
		return bench.Reply{}, c.awaitResponse(ctx)
	}
	return r, err
}

// Ask implements [bench.Asker].
func (c *client) Ask(ctx context.Context, op *bench.Op, done func(bench.Reply, error)) {
	if c.ctx, c.done = ctx, done; c.onDone == nil {
		c.onDone = c.complete
	}
	on := c.currentSession()
	if on == nil {
		c.complete(bench.Reply{}, c.node.downError())
		return
	}
	on.Ask(ctx, op, c.onDone)
}

// currentSession returns the session with the running replica, or nil if the node is down.
func (c *client) currentSession() *replica.Session {
	s := c.node.server.Load()
	if s == nil {
		return nil
	}
	if s != c.server {
		if c.current == nil {
			c.current = s.Session(c.session)
		} else {
			c.current = c.current.On(s)
		}
		c.server = s
	}
	return c.current
}

// GiveUp implements [bench.Asker].
func (c *client) GiveUp() {
	stop := c.stopWaiting // read first: completing one request may start the next
	if c.current != nil {
		c.current.GiveUp()
	}
	if stop != nil {
		stop()
	}
}

// Close implements [bench.Client].
func (c *client) Close() error {
	if c.current != nil {
		c.current.Close()
	}
	return nil
}

// BreakDisk fails the disk of a running node: all later writes fail, and unsynced writes are lost. The
// node is expected to stop.
func (c *Cluster) BreakDisk(name string) error {
	n, err := c.node(name)
	if err != nil {
		return err
	}
	if err := n.disk().Crash(); err != nil {
		return fmt.Errorf("break the disk of node %s: %w", name, err)
	}
	return nil
}
