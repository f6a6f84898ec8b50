package balance

import (
	"errors"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/internal/eventloop"
)

// Avoid configures a circuit breaker, like the ones in connection pools and proxies. It excludes a node
// that fails a request or stops responding. After a while one operation probes the node, and a response
// brings it back. If all nodes are excluded, all are used.
type Avoid struct {
	Silent time.Duration // exclude a node that has had requests pending without a response for this long
	For    time.Duration // time until an excluded node is probed
}

func defaultAvoid() Avoid { return Avoid{Silent: 500 * time.Millisecond, For: time.Second} }

// settings lists the settings in the order in which they are printed.
func (a *Avoid) settings() []setting {
	return []setting{{"silent", positiveDurationCodec(&a.Silent)}, {"for", positiveDurationCodec(&a.For)}}
}

// String returns a in the syntax of [Parse].
func (a *Avoid) String() string {
	defaults := defaultAvoid()
	return "avoid" + formatSettings(a.settings(), defaults.settings())
}

// A breaker tracks node health for all clients of one load. A nil breaker ignores all reports.
type breaker struct {
	Avoid
	loop  *eventloop.Loop // nil means package time
	began time.Time
	nodes []nodeHealth
}

// nodeHealth is the state of one node. Times are measured from the start of the load.
type nodeHealth struct {
	pending  atomic.Int64 // requests in flight
	lastSeen atomic.Int64 // time of the last response, or of the first request after an idle period
	retryAt  atomic.Int64 // time of the next probe; 0 if the node is not excluded
}

func newBreaker(a Avoid, nodes int, loop *eventloop.Loop) *breaker {
	return &breaker{Avoid: a, loop: loop, began: time.Now(), nodes: make([]nodeHealth, nodes)}
}

// now returns the nanoseconds since the breaker was created, plus 1 so that 0 can mean "not set".
func (c *breaker) now() int64 { return int64(c.loop.Since(c.began)) + 1 }

// onRequest records that a request is being sent to node.
func (c *breaker) onRequest(node int) {
	if c == nil {
		return
	}
	if n := &c.nodes[node]; n.pending.Add(1) == 1 {
		n.lastSeen.Store(c.now())
	}
}

// onResult records the result of a request. givenUp means that the client canceled it, which says
// nothing about the node's health.
func (c *breaker) onResult(node int, err error, givenUp bool) {
	if c == nil {
		return
	}
	n := &c.nodes[node]
	n.pending.Add(-1)
	switch {
	case err == nil || errors.Is(err, bench.ErrAborted):
		n.lastSeen.Store(c.now())
		n.retryAt.Store(0)
	case !givenUp:
		n.retryAt.Store(c.now() + int64(c.For))
	}
}

// avoids reports whether node is excluded. When the exclusion expires, it lets exactly one caller
// through as a probe.
func (c *breaker) avoids(node int) bool {
	n, now := &c.nodes[node], c.now()
	again := n.retryAt.Load()
	switch {
	case again == 0 && (n.pending.Load() == 0 || now-n.lastSeen.Load() <= int64(c.Silent)):
		return false
	case again == 0:
		n.retryAt.CompareAndSwap(0, now+int64(c.For))
		return true
	case now < again:
		return true
	}
	return !n.retryAt.CompareAndSwap(again, now+int64(c.For))
}

// avoidingPicker skips excluded nodes.
type avoidingPicker struct {
	bench.Tracker
	*breaker
}

// Pick implements [bench.Picker]. If the wrapped picker keeps choosing excluded nodes, Pick falls back
// to the next healthy node in cluster order.
func (p avoidingPicker) Pick(op *bench.Op) int {
	first := p.Tracker.Pick(op)
	node := first
	for range p.nodes {
		if !p.avoids(node) {
			return node
		}
		node = p.Tracker.Pick(op)
	}
	for i := range p.nodes {
		if node = (first + i) % len(p.nodes); !p.avoids(node) {
			return node
		}
	}
	return first
}
