package null

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/internal/suggest"
)

// Cluster is a running null system. All nodes share one store.
type Cluster struct {
	cfg    Config
	nodes  []string
	base   atomic.Pointer[time.Time] // nil until Start
	store  store
	queue  *queue        // nil if there is no queueing
	panics *time.Timer   // nil unless Config.Panics is set
	closed chan struct{} // releases hung operations
	close  sync.Once
}

// New returns a running cluster.
func New(cfg Config) (*Cluster, error) {
	cfg = cfg.withDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("null: %w", err)
	}
	c := &Cluster{cfg: cfg, nodes: cfg.names(), closed: make(chan struct{})}
	if cfg.Servers > 0 {
		c.queue = newQueue(&cfg)
	}
	c.cfg.Stalls = slices.Clone(cfg.Stalls)
	slices.SortFunc(c.cfg.Stalls, func(a, b Stall) int { return cmp.Compare(a.At, b.At) })
	return c, nil
}

// Start sets the base time for stalls, panics and hangs, none of which occur before it is called. It
// must be called at most once.
func (c *Cluster) Start(base time.Time) {
	c.base.Store(&base)
	if c.cfg.Panics > 0 {
		c.panics = time.AfterFunc(time.Until(base.Add(c.cfg.Panics)), func() { panic("null: panics on purpose") })
	}
}

// Nodes returns n1, n2 and so on.
func (c *Cluster) Nodes() []string { return slices.Clone(c.nodes) }

// Close releases any hung operations. It must not run concurrently with Start.
func (c *Cluster) Close() error {
	c.close.Do(func() {
		close(c.closed)
		if c.panics != nil {
			c.panics.Stop()
		}
	})
	return nil
}

// Dial opens a session.
func (c *Cluster) Dial(_ context.Context, node string, session uint64) (bench.Client, error) {
	if !slices.Contains(c.nodes, node) {
		return nil, fmt.Errorf("null: dial: %w", suggest.Unknown("node", node, c.nodes))
	}
	if c.cfg.immediate() {
		return &c.store, nil
	}
	cl := &client{cluster: c, rng: rand.New(rand.NewPCG(c.cfg.Seed, session))}
	for _, s := range c.cfg.Stalls {
		if s.Node == "" || s.Node == node {
			cl.stalls = append(cl.stalls, s)
		}
	}
	cl.timer = time.NewTimer(time.Hour)
	cl.timer.Stop()
	return cl, nil
}

// errLost simulates a lost response, so the operation's outcome is unknown.
var errLost = errors.New("null: response dropped on purpose")

// errHung is the failure of an operation that hung until the cluster was closed.
var errHung = fmt.Errorf("null: hung on purpose until it was closed: %w", bench.ErrRejected)

// errRefused simulates a rejected operation.
var errRefused = fmt.Errorf("null: rejected on purpose: %w", bench.ErrRejected)

// A client simulates latency and failures. If there are none, Dial returns the store itself.
type client struct {
	cluster *Cluster
	rng     *rand.Rand
	stalls  []Stall
	timer   *time.Timer
}

// Do applies op immediately and responds after the service time and any stall. The effect lies within
// the operation's interval, so the history is linearizable.
func (c *client) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	cfg := &c.cluster.cfg
	if c.hangs() {
		<-c.cluster.closed
		return bench.Reply{}, errHung
	}
	draw := 1.0
	if cfg.Rejected+cfg.Unknown > 0 {
		draw = c.rng.Float64()
	}
	var reply bench.Reply
	// Half of the operations whose response is lost take effect.
	if draw >= cfg.Rejected+cfg.Unknown/2 {
		reply = c.cluster.store.apply(op)
	}
	if err := c.wait(ctx, c.latency()); err != nil {
		return bench.Reply{}, err
	}
	switch {
	case draw < cfg.Rejected:
		return bench.Reply{}, errRefused
	case draw < cfg.Rejected+cfg.Unknown:
		return bench.Reply{}, errLost
	}
	return reply, nil
}

// hangs reports whether the system has hung. Operations then have no effect, because they might never be
// recorded.
func (c *client) hangs() bool {
	at := c.cluster.cfg.Hangs
	if at == 0 {
		return false
	}
	base := c.cluster.base.Load()
	return base != nil && time.Since(*base) >= at
}

// latency returns the latency of an operation sent now: queueing, service time and stalls.
func (c *client) latency() time.Duration {
	if q := c.cluster.queue; q != nil {
		return q.enter(time.Now(), c.stalled)
	}
	return c.stalled(c.cluster.cfg.Service.draw(c.rng))
}

// stalled extends the latency d to the end of any stall in which the response would fall.
func (c *client) stalled(d time.Duration) time.Duration {
	base := c.cluster.base.Load()
	if base == nil || len(c.stalls) == 0 {
		return d
	}
	now := time.Since(*base)
	done := now + d
	for _, s := range c.stalls { // the stalls are sorted, because one may end within the next
		if s.At <= done && done < s.At+s.For {
			done = s.At + s.For
		}
	}
	return done - now
}

// wait sleeps for d, or returns an error if ctx is done first.
func (c *client) wait(ctx context.Context, d time.Duration) error {
	if d <= 0 {
		return nil
	}
	c.timer.Reset(d)
	select {
	case <-c.timer.C:
		return nil
	case <-ctx.Done():
		c.timer.Stop()
		return fmt.Errorf("null: waiting to respond: %w", context.Cause(ctx))
	}
}

// Close does nothing.
func (c *client) Close() error { return nil }
