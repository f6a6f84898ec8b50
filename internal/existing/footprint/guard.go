package footprint

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"sync"
	"time"

	"nines/internal/base/sleep"
)

// Usage is a node's storage usage.
type Usage struct {
	Used, Limit int64  // in bytes; Limit is 0 if there is no quota
	Reserve     int64  // bytes that nines may take at any moment, such as for the buffers of new connections
	Promised    int64  // bytes that other clients have reserved, and do not use yet
	Quota       string // the product's name for the limit, such as maxmemory
}

// A Meter reads the usage of one node. It is called by one goroutine at a time.
type Meter func(context.Context) (Usage, error)

// Metered is a cluster that can report its usage.
type Metered interface {
	// Meters returns a meter for each node, or none if the product has no quota.
	Meters() []Meter
}

// A QuotaError reports that further writes would endanger the cluster's other users.
type QuotaError struct {
	Usage
	Why string // extra text for the error that explains an early stop, or ""
}

func (e *QuotaError) Error() string {
	return e.describe() + e.Why + ", and nines leaves the rest to its other clients"
}

func (u Usage) describe() string {
	text := fmt.Sprintf("the cluster uses %s of its %s of %s", Bytes(u.Used), u.Quota, Bytes(u.Limit))
	if u.Promised > 0 {
		text += ", another " + Bytes(u.Promised) + " is reserved"
	}
	return text
}

// Allowance returns how many more bytes may be used before nines stops. It is not positive if the cluster is
// too full.
func (u Usage) Allowance() int64 {
	return min((u.Limit-u.Promised-u.Reserve-u.Used)/3, u.ceiling()-u.Reserve-u.Used)
}

// A Guard tells a writer when to stop: when a third of the space that was free at the start has been
// used, by any client, or at 80% of the quota. The remainder also covers the deletion of the keys, which
// takes space in etcd.
type Guard struct {
	Spacing time.Duration // the least time between two readings of a node

	growth float64 // expected bytes per second
	nodes  []guardedNode
}

type guardedNode struct {
	meter       Meter
	first, last Usage // the first reading with the current limit, and the latest
	stopAt      int64
}

const (
	// readTimeout is how long a node may take to report its usage. It is generous, because an overloaded
	// node responds slowly.
	readTimeout = 5 * time.Second
	// backlog is the number of seconds of writes for which space is reserved, because they may still be
	// in flight.
	backlog = 3
)

// check reads the usage of a node. ok is false if it has no quota or did not respond.
func (g *Guard) check(ctx context.Context, n *guardedNode) (ok bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	u, err := n.meter(ctx)
	if err != nil || u.Limit <= 0 {
		return false, nil
	}
	n.last = u
	full := &QuotaError{Usage: u}
	if u.Limit != n.first.Limit {
		n.first = u
		u.Reserve += int64(backlog * g.growth)
		n.stopAt = u.Used + u.Allowance()
		if u.Used < u.ceiling() && u.Reserve > 0 {
			full.Why = fmt.Sprintf(", a burst of requests could take another %s", Bytes(u.Reserve))
		}
	}
	if u.Used >= n.stopAt {
		return true, full
	}
	return true, nil
}

// ceiling is the usage that nines must never cause the cluster to exceed.
func (u Usage) ceiling() int64 { return u.Limit / 5 * 4 }

// interval returns the time between two readings of the node's storage usage. It is shorter if a burst
// of writes could fill the remaining space.
func (n *guardedNode) interval() time.Duration {
	if n.first.Limit > 0 && n.first.Limit-n.stopAt < 256<<20 {
		return 100 * time.Millisecond
	}
	return time.Second
}

// NewGuard reads the usage of a cluster, if it is [Metered], before v is written to it. It returns a
// [QuotaError] if nothing should be written.
func NewGuard(ctx context.Context, cluster any, v Volume) (*Guard, error) {
	g := &Guard{growth: v.Growth()}
	if c, ok := cluster.(Metered); ok {
		for _, m := range c.Meters() {
			g.nodes = append(g.nodes, guardedNode{meter: m})
		}
	}
	errs := make([]error, len(g.nodes))
	var all sync.WaitGroup
	for i := range g.nodes {
		all.Go(func() { _, errs[i] = g.check(ctx, &g.nodes[i]) })
	}
	all.Wait()
	return g, cmp.Or(errs...)
}

// Plan says when the guard will stop the writes, or returns "" if no quota is known. It must not be
// called during Wait.
func (g *Guard) Plan() string {
	var nearest *guardedNode
	for i := range g.nodes {
		if n := &g.nodes[i]; n.first.Limit > 0 && (nearest == nil || n.stopAt-n.first.Used < nearest.stopAt-nearest.first.Used) {
			nearest = n
		}
	}
	if nearest == nil {
		return ""
	}
	return nearest.first.describe() + ", and nines stops at " + Bytes(nearest.stopAt)
}

// Wait returns a [QuotaError] when the writes must stop, or nil when ctx ends. If no node reports its
// usage, the writes must stop before they could have reached the ceiling.
func (g *Guard) Wait(ctx context.Context) error {
	var (
		last    Usage
		polling sync.WaitGroup
	)
	defer polling.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	readings := make(chan reading)
	for i := range g.nodes {
		if n := &g.nodes[i]; n.last.Limit > 0 {
			last = n.last
		}
		polling.Go(func() { g.poll(ctx, &g.nodes[i], readings) })
	}
	for {
		var blind <-chan time.Time
		if seconds := float64(last.ceiling()-last.Used) / g.growth; last.Limit > 0 && seconds < math.MaxInt32 {
			blind = time.After(time.Duration(seconds * float64(time.Second)))
		}
		select {
		case <-ctx.Done():
			return nil
		case <-blind:
			return &QuotaError{last, ", it has stopped reporting its usage"}
		case r := <-readings:
			if r.err != nil {
				return r.err
			}
			last = r.Usage
		}
	}
}

type reading struct {
	Usage
	err error
}

func (g *Guard) poll(ctx context.Context, n *guardedNode, readings chan<- reading) {
	for sleep.For(ctx, max(n.interval(), g.Spacing)) {
		if ok, err := g.check(ctx, n); ok {
			select {
			case <-ctx.Done():
			case readings <- reading{n.last, err}:
			}
		}
	}
}
