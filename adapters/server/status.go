package server

import (
	"context"
	"time"

	"nines/adapters/host"
	"nines/bench"
	"nines/internal/optional"
)

const (
	// pollInterval is the shortest interval between status requests to a node. The interval bounds how
	// late an event is reported.
	pollInterval = 20 * time.Millisecond
	// Age is how old a node's latest status may be before the node counts as down.
	Age = 500 * time.Millisecond
)

// A statusReply is the status of a node and the time at which it was requested.
type statusReply struct {
	asked time.Time
	bench.Status
	grace time.Duration // how much longer than [Age] the status is valid, because the server is slow to poll
}

// since returns the status if it was requested after the given time and is at most [Age] old. Otherwise
// it returns the status of a node that is down.
func (a statusReply) since(validAfter time.Time) bench.Status {
	if !a.asked.After(validAfter) || time.Since(a.asked) > Age+a.grace {
		return bench.Status{}
	}
	return a.Status
}

// pollStatus polls a node until ctx is done, and reports changes of leader or term. The take callback
// says whether a reply is valid, and which incarnation (run) of the node sent it, so that the leader is
// reported again after a restart. The failed callback receives the error of each failed request.
func pollStatus(ctx context.Context, s Server, at host.Place, every time.Duration, take func(statusReply) (run any, valid bool), failed func(error), report func(bench.Event)) {
	interval, timeout, grace := pollInterval, Age, time.Duration(0)
	if timing := optional.Of(s).StatusTiming; timing != nil {
		interval, timeout = timing()
		grace = interval + 2*timeout // this request and the next may each take a full timeout
	}
	tick := time.NewTicker(max(interval, every))
	defer tick.Stop()
	var (
		lastRun any
		role    bench.Role
		last    time.Time // when the last successful request of this run was sent
		window  pollWindow
	)
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		asked := time.Now()
		requestCtx, cancel := context.WithTimeout(ctx, timeout)
		status, err := s.Status(requestCtx, at)
		cancel()
		if err != nil {
			window.fail(role, statusReply{asked: asked, Status: status})
			if failed(err); time.Since(last) > Age { // the grace period is only for a node that still responds
				take(statusReply{asked: asked})
			}
			continue
		}
		reply := statusReply{asked, status, grace}
		run, valid := take(reply)
		if !valid {
			continue
		}
		if run != lastRun {
			lastRun, role = run, bench.Role{}
			window = pollWindow{}
		}
		if e, ok := window.change(at.Name, role, reply); ok {
			report(e)
			role = bench.Role{Leader: status.Leader, Term: status.Term}
		}
		last = asked
	}
}

// watch polls the node until the cluster is closed.
func (n *node) watch() {
	pollStatus(n.cluster.ctx, n.cluster.server, n.place, n.cluster.world.Poll, func(a statusReply) (any, bool) {
		n.mu.Lock()
		defer n.mu.Unlock()
		valid := n.current != nil && a.asked.After(n.validAfter)
		if valid {
			n.last = a
		}
		return n.starts, valid
	}, func(err error) {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.statusErr = err
	}, n.report)
}

// leaderEvent returns the event for a node's status, and whether the leader or term has changed since
// the given role.
func leaderEvent(node string, role bench.Role, s bench.Status) (e bench.Event, ok bool) {
	e = bench.Event{Node: node, Term: s.Term}
	switch s.Leader {
	case "":
		e.Kind = bench.EventNoLeader
	case node:
		e.Kind = bench.EventLeader
	default:
		e.Kind, e.Detail = bench.EventFollows, s.Leader
	}
	return e, role.Leader != s.Leader || role.Term != s.Term
}

// status returns the node's latest status if it is still valid.
func (n *node) status() bench.Status {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.current == nil {
		return bench.Status{}
	}
	return n.last.since(n.validAfter)
}

// StatusTime returns when the node's latest status was requested. That status may lack any later write.
func (c *Cluster) StatusTime(name string) time.Time {
	n := c.nodes[name]
	if n == nil {
		return time.Time{}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.last.asked
}

// StatusTime is like [Cluster.StatusTime].
func (c *Hosted) StatusTime(name string) time.Time {
	g := c.nodes[name]
	if g == nil {
		return time.Time{}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return g.last.asked
}

// invalidateStatus discards the responses to all status requests sent so far.
func (n *node) invalidateStatus() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.validAfter = time.Now()
}
