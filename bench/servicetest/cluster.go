package servicetest

import (
	"context"
	"errors"
	"fmt"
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
	"nines/internal/base/sleep"
)

// A cluster runs the nodes of a service. The network provides its link faults.
type cluster struct {
	*memnet.Network
	service *Service
	world   host.World
	dir     string

	ctx     context.Context // ends when the cluster is closed
	cancel  context.CancelFunc
	running sync.WaitGroup // the goroutines that call the service's code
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
		service: s, world: w, dir: dir, copying: make(chan struct{}, 1), nodes: make(map[string]*node),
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
	if s.Leader != nil {
		c.running.Go(c.pollLeaders)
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

func (c *cluster) pollLeaders() {
	for sleep.For(c.ctx, pollInterval) {
		for _, name := range c.world.Nodes {
			c.pollLeader(c.nodes[name])
		}
	}
}

func (c *cluster) pollLeader(n *node) {
	c.mu.Lock()
	p, up := n.current, n.isUp()
	c.mu.Unlock()
	if !up {
		return
	}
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

// startTimeout is how long a new cluster may take to serve its first requests.
const startTimeout = time.Minute

// Prepare waits until a write and a read succeed through every node. A service that serves nothing would otherwise
// pass every check of consistency.
func (c *cluster) Prepare(ctx context.Context) error {
	const pause = 100 * time.Millisecond
	deadline := time.Now().Add(startTimeout)
	for _, name := range c.world.Nodes {
		for err := c.checkServes(ctx, name); err != nil; err = c.checkServes(ctx, name) {
			if time.Now().After(deadline) || !sleep.For(ctx, pause) {
				return fmt.Errorf("node %s is not ready after %v: %w", name, startTimeout, err)
			}
		}
	}
	return nil
}

func (c *cluster) checkServes(ctx context.Context, name string) error {
	const timeout = 5 * time.Second
	const key = "nines-ready"
	if err := c.whyDown(name); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	s := c.newSession(name)
	defer s.Close()
	if _, err := s.send(ctx, request{key: key, value: name}); err != nil {
		return fmt.Errorf("a Put failed: %w\n%s", err, adviceOn(err))
	}
	if _, err := s.send(ctx, request{key: key}); err != nil {
		return fmt.Errorf("a Get failed: %w", err)
	}
	return nil
}

// closeTimeout is how long a node may take to shut down.
const closeTimeout = 30 * time.Second

// Close implements [bench.Cluster]. It does not wait for ever, because the code of a node cannot be forced to end.
func (c *cluster) Close() error {
	c.cancel()
	c.mu.Lock()
	for _, n := range c.nodes {
		if p := n.current; p != nil {
			n.current = nil
			p.endpoint.Close()
		}
	}
	c.mu.Unlock()
	c.Network.Close()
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
	_ = os.RemoveAll(c.dir) // a goroutine that remains may still be creating files
	return nil
}
