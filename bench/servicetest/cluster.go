package servicetest

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"nines/adapters/host"
	"nines/bench"
	"nines/bench/servicetest/internal/memnet"
	"nines/chaos"
	"nines/internal/sleep"
)

// A cluster runs the nodes of a service. The network provides its link faults.
type cluster struct {
	*memnet.Network
	*answers
	service *Service
	world   host.World
	dir     string

	ctx      context.Context // ends when the cluster is closed
	cancel   context.CancelFunc
	canceled <-chan struct{} // closed if the trial is canceled
	running  sync.WaitGroup  // the goroutines that call the service's code
	// copying is held while a directory is copied. It is a channel, because waiting for a mutex stops virtual time.
	copying chan struct{}

	mu    sync.Mutex // guards the nodes and terms, and is never held during a call to the service
	nodes map[string]*node
	terms uint64 // how often a node has become the leader
}

func startCluster(s *Service, w host.World) (bench.Cluster, error) {
	delays, err := w.Links.Profile.Delays(len(w.Nodes))
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "nines-nodes-")
	if err != nil {
		return nil, err
	}
	c := &cluster{
		Network: memnet.New(append(slices.Clone(w.Nodes), chaos.Clients), delays, w.Seed),
		answers: &answers{origin: time.Now(), base: time.Now()},
		service: s, world: w, dir: dir, copying: make(chan struct{}, 1), nodes: make(map[string]*node),
	}
	if virtual := w.Idle != nil; virtual {
		c.Stagger(w.Nodes)
	}
	for i, name := range w.Nodes {
		n := &node{name: name, dir: filepath.Join(dir, name), rand: rand.New(rand.NewPCG(w.Seed, uint64(i)+1))}
		if err := os.Mkdir(n.dir, 0o700); err != nil {
			return nil, errors.Join(err, os.RemoveAll(dir))
		}
		c.nodes[name] = n
	}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, name := range w.Nodes {
		c.launch(c.nodes[name])
	}
	return c, nil
}

// Nodes implements [bench.Cluster].
func (c *cluster) Nodes() []string { return c.world.Nodes }

// Caps implements [chaos.Declarer].
func (c *cluster) Caps() chaos.Caps { return c.service.caps() }

// Refuses implements [chaos.Refuser].
func (*cluster) Refuses(kind string) error { return refuses(kind) }

// Leaderless makes the target leader stand for each node in turn, if the leader is not known.
func (c *cluster) Leaderless() bool { return c.service.Leader == nil }

// Opaque makes the final reads wait for nodes that may serve stale data.
func (*cluster) Opaque() {}

// Status implements [bench.Inspector]. A node that does not lead is taken to follow the newest leader.
func (c *cluster) Status(name string) bench.Status {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := c.nodes[name]
	if !n.isUp() {
		return bench.Status{}
	}
	if n.current.term > 0 {
		return bench.Status{Up: true, Leader: name, Term: n.current.term}
	}
	s := bench.Status{Up: true}
	for _, other := range c.nodes {
		if other.isUp() && other.current.term > s.Term {
			s.Leader, s.Term = other.name, other.current.term
		}
	}
	return s
}

// pollInterval is how often Service.Leader is called for each node.
const pollInterval = 20 * time.Millisecond

// watchLeadership runs for each process, so that one whose lock is busy does not hide the election of another.
func (c *cluster) watchLeadership(ctx context.Context, n *node, p *process) {
	for sleep.For(ctx, pollInterval) {
		c.pollLeader(n, p)
	}
}

func (c *cluster) pollLeader(n *node, p *process) {
	leads := c.service.Leader(p.server)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case n.current != p || leads == (p.term > 0):
	case leads:
		c.terms++
		p.term = c.terms
		c.report(n, bench.Event{Kind: bench.EventLeader, Term: p.term, Within: pollInterval})
	default:
		p.term = 0
		c.report(n, bench.Event{Kind: bench.EventNoLeader, Within: pollInterval})
	}
}

func (c *cluster) report(n *node, e bench.Event) {
	e.Node = n.name
	c.world.Events(time.Now(), e)
}

// closeTimeout is how long a node may take to shut down.
const closeTimeout = 30 * time.Second

// Close implements [bench.Cluster]. In virtual time the bubble completes it, and a deadlock would have stopped the clock.
func (c *cluster) Close() error {
	if c.world.Idle != nil {
		c.disconnect()
		return nil
	}
	err := findDeadlock(c.mutexWaiters, c.canceled)
	c.disconnect()
	if err == nil {
		c.AwaitExit()
	}
	c.RemoveFiles()
	return err
}

// disconnect takes the network and the log from every process, and starts to close it.
func (c *cluster) disconnect() {
	c.cancel()
	c.mu.Lock()
	for _, n := range c.nodes {
		if p := n.current; p != nil {
			n.current = nil
			p.detached.Store(true)
			p.endpoint.Close()
		}
	}
	c.mu.Unlock()
	c.Network.Close()
}

// AwaitExit implements [nines/bench/run/virtualtime.Lingerer]. It does not wait for ever, because the code of a node cannot
// be forced to end.
func (c *cluster) AwaitExit() {
	ended := make(chan struct{})
	go func() {
		c.running.Wait()
		close(ended)
	}()
	select {
	case <-ended:
	case <-time.After(closeTimeout):
	}
	if c.world.Idle != nil { // virtual time stops with the trial, and a goroutine that still sleeps then would remain
		time.Sleep(closeTimeout)
	}
}

// RemoveFiles implements [nines/bench/run/virtualtime.Lingerer].
func (c *cluster) RemoveFiles() {
	_ = os.RemoveAll(c.dir) // a goroutine that remains may still be creating files
}
