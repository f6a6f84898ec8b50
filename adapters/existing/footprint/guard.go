package footprint

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"time"

	"nines/adapters/existing/reconnect"
	"nines/internal/sleep"
)

// Usage is a node's storage usage.
type Usage struct {
	Used, Limit int64  // in bytes; Limit is 0 if there is no quota
	Reserve     int64  // bytes that nines may take at any moment, such as for the buffers of new connections
	Promised    int64  // bytes that other clients have reserved, and do not use yet
	Evicted     int64  // keys that the node has dropped since its start, to stay below the limit
	Quota       string // the product's name for the limit, such as maxmemory
}

// A Meter reads the usage of one node. It is called by one goroutine at a time. If the node is up and withholds its
// usage or its limit, the error is an [UnknownQuotaError], and the usage is an estimate or has no limit.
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

// An UnknownQuotaError reports that nines cannot tell how close a cluster is to its quota.
type UnknownQuotaError struct {
	Cause string // in the words of the server, where it has any
	Fix   string // names the missing permission
}

func (e *UnknownQuotaError) Error() string {
	return "the cluster's quota cannot be read (" + e.Cause + "), so the writes of nines could fill it: " + e.Fix +
		", or accept that risk with --accept-unknown-quota"
}

// Stopped reports whether err comes from a [Guard].
func Stopped(err error) bool {
	return errors.As(err, new(*QuotaError)) || errors.As(err, new(*UnknownQuotaError)) || errors.As(err, new(*FullError))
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
// takes space in etcd. It also tells it to stop if the quota cannot be read, or the cluster is out of space.
type Guard struct {
	Brake         *Brake        // of the cluster; must not be nil
	Spacing       time.Duration // the least time between two readings of a node
	AcceptUnknown bool          // write even if the quota cannot be read

	volume Volume
	nodes  []guardedNode
}

type guardedNode struct {
	meter       Meter
	first, last Usage     // the first reading with the current limit, and the latest
	readAt      time.Time // when the latest reading began; zero before the first
	stopAt      int64
	withheld    bool // the node has no estimate either, and is not asked again, because it may log each denial
}

const (
	// readTimeout is how long a node may take to report its usage. It is generous, because an overloaded
	// node responds slowly.
	readTimeout = 5 * time.Second
	// backlog is the number of seconds of writes for which space is reserved, because they may still be
	// in flight.
	backlog = 3
)

// check reads the usage of a node. It returns the reason to stop the writes, and else why the reading failed.
func (g *Guard) check(ctx context.Context, n *guardedNode) (stop, failure error) {
	reading, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	began := time.Now()
	u, err := n.meter(reading)
	if unknown, ok := errors.AsType[*UnknownQuotaError](err); ok {
		if !g.AcceptUnknown {
			return unknown, nil
		}
		n.withheld = u.Limit <= 0
	} else if err != nil {
		return nil, err
	}
	before, since := n.last, n.readAt
	n.last, n.readAt = u, began
	if !since.IsZero() && u.Evicted > before.Evicted {
		g.Brake.pull(&FullError{Sign: "it has evicted keys to stay below its " + u.Quota, Since: since, Evicted: true})
		return g.Brake.Err(), nil
	}
	if u.Limit <= 0 {
		return nil, nil
	}
	full := &QuotaError{Usage: u}
	if u.Limit != n.first.Limit {
		n.first = u
		u.Reserve += int64(backlog * g.volume.Growth())
		n.stopAt = u.Used + u.Allowance()
		if u.Used < u.ceiling() && u.Reserve > 0 {
			full.Why = fmt.Sprintf(", a burst of requests could take another %s", Bytes(u.Reserve))
		}
	}
	if u.Used >= n.stopAt {
		return full, nil
	}
	if burst := g.volume.burst(); since.IsZero() && u.Used+burst > u.ceiling() {
		full.Why = fmt.Sprintf(", the first writes would take another %s", Bytes(burst))
		return full, nil
	}
	return nil, nil
}

// ceiling is the usage that nines must never cause the cluster to exceed.
func (u Usage) ceiling() int64 { return u.Limit / 5 * 4 }

// interval returns the time between two readings of the node's storage usage. It is shorter if a burst
// of writes could fill the remaining space, or if that is not known yet.
func (n *guardedNode) interval() time.Duration {
	if n.readAt.IsZero() || n.first.Limit > 0 && n.first.Limit-n.stopAt < 256<<20 {
		return 100 * time.Millisecond
	}
	return time.Second
}

// ReadQuota reads the usage of a cluster, if it is [Metered], before v is written to it. It returns an error if
// nothing should be written. Without this call, the guard knows only its brake.
func (g *Guard) ReadQuota(ctx context.Context, cluster any, v Volume) error {
	g.volume = v
	if c, ok := cluster.(Metered); ok {
		for _, m := range c.Meters() {
			g.nodes = append(g.nodes, guardedNode{meter: m})
		}
	}
	errs := make([]error, len(g.nodes))
	var all sync.WaitGroup
	for i := range g.nodes {
		all.Go(func() { errs[i], _ = g.check(ctx, &g.nodes[i]) })
	}
	all.Wait()
	return cmp.Or(errs...)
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

// Wait returns an error when the writes must stop, or nil when ctx ends. If no node reports its
// usage any more, the writes must stop before they could have reached the ceiling.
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
	unread := make(map[*guardedNode]bool)
	for lastAt := time.Now(); ; {
		var blind <-chan time.Time
		if seconds := float64(last.ceiling()-last.Used) / g.volume.Growth(); last.Limit > 0 && seconds < math.MaxInt32 {
			blind = time.After(time.Duration(seconds*float64(time.Second)) - time.Since(lastAt))
		}
		select {
		case <-ctx.Done():
			return nil
		case <-g.Brake.Pulled():
			return g.Brake.Err()
		case <-blind:
			return &QuotaError{last, ", it has stopped reporting its usage"}
		case r := <-readings:
			switch {
			case r.stop != nil:
				return r.stop
			case ctx.Err() != nil: // the reading was cut short
			case r.failure == nil:
				delete(unread, r.node)
				last, lastAt = r.Usage, time.Now()
			default:
				if unread[r.node] = true; len(unread) == len(g.nodes) {
					return &UnknownQuotaError{reconnect.Reason(ctx, r.failure), "let nines request the usage from the endpoints"}
				}
			}
		}
	}
}

type reading struct {
	Usage
	node          *guardedNode
	stop, failure error
}

// poll sends the readings of a node that has a quota. A node that fails them may just be down, as at the start of a
// watch with --wait. So a failure is sent only if the node has never been read, and the cluster had acknowledged more
// than a negligible amount of writes before.
func (g *Guard) poll(ctx context.Context, n *guardedNode, readings chan<- reading) {
	for !n.withheld && sleep.For(ctx, max(n.interval(), g.Spacing)) {
		written := g.Brake.acknowledged.Load() * int64(g.volume.Record+g.volume.ValueSize)
		stop, failure := g.check(ctx, n)
		unguarded := n.readAt.IsZero() && written >= negligible && !g.AcceptUnknown
		if stop != nil || failure == nil && n.last.Limit > 0 || failure != nil && unguarded {
			select {
			case <-ctx.Done():
			case readings <- reading{n.last, n, stop, failure}:
			}
		}
	}
}
