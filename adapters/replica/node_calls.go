package replica

import (
	"context"
	"fmt"

	"nines/bench"
	"nines/internal/sleep"
)

// SetLeader records whom the library considers the leader, or "" if it knows none. Call it from the library's callback, in
// the order of the changes. If the leader has changed or was reelected, the node reports the event, and ends the pending
// calls with [ErrLost].
func (n *Node) SetLeader(leader string, term uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	reelected := leader != "" && term != n.term
	n.term = term
	if leader == n.leader && !reelected {
		return
	}
	n.leader = leader
	n.endLeadership()
	n.leadership, n.endLeadership = context.WithCancel(n.alive)
	switch leader {
	case "":
		n.report(bench.Event{Kind: bench.EventNoLeader, Term: term})
	case n.env.ID:
		n.report(bench.Event{Kind: bench.EventLeader, Term: term})
	default:
		n.report(bench.Event{Kind: bench.EventFollows, Term: term, Detail: leader})
	}
	n.losePending()
}

// Begin accepts a call if this node is the leader. Otherwise the call had no effect, and Submit must return the error.
//
// The adapter then passes the call to its library, and the library's result to end, from any goroutine:
//
//   - A command is completed by [Node.Apply], so end is needed only if its proposal fails.
//   - A read is served from the state machine by end(nil). Before that, the library must have confirmed its leadership, and
//     applied everything that was committed when the read began. Without ReadIndex, propose an empty command for the read,
//     and wait until that is applied.
//   - Any error means that the outcome is unknown. The call ends with [ErrLost] after a tenth of a heartbeat interval,
//     because its session retries at once, which could be a busy loop.
//
// The context ends with the leadership, or when the node stops. The call has then been completed, and end does nothing.
func (n *Node) Begin(c Call) (leadership context.Context, end func(error), err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.stopped():
		return nil, nil, fmt.Errorf("node %s has stopped: %w", n.env.ID, bench.ErrRejected)
	case n.leader != n.env.ID:
		return nil, nil, &bench.NotLeaderError{Leader: n.leader}
	case c.Op.Kind == bench.Read:
		return n.leadership, n.beginRead(c), nil
	default:
		return n.leadership, n.beginCommand(c), nil
	}
}

// beginCommand returns the function that ends the call. n.mu must be held.
func (n *Node) beginCommand(c Call) func(error) {
	n.commands.Add(c)
	leadership, session, seq := n.leadership, c.Session, c.Seq
	return func(err error) {
		if err != nil {
			n.afterPause(leadership, func() { n.commands.Answer(session, seq, bench.Reply{}, lostBecause(err)) })
		}
	}
}

// beginRead returns the function that ends the call. n.mu must be held.
func (n *Node) beginRead(c Call) func(error) {
	n.reads[&c] = struct{}{}
	leadership := n.leadership
	return func(err error) {
		if err != nil {
			n.afterPause(leadership, func() { n.completeRead(&c, bench.Reply{}, lostBecause(err)) })
			return
		}
		n.mu.Lock()
		defer n.mu.Unlock()
		n.completeRead(&c, n.state.Read(c.Op.Key), nil)
	}
}

// completeRead completes a read that is still pending. n.mu must be held.
func (n *Node) completeRead(c *Call, r bench.Reply, err error) {
	if _, pending := n.reads[c]; pending {
		delete(n.reads, c)
		c.Complete(r, err)
	}
}

// lostBecause keeps only the text of the cause, which might otherwise pass for a rejection.
func lostBecause(cause error) error { return fmt.Errorf("%w: %s", ErrLost, cause.Error()) }

// afterPause calls fail with n.mu held, unless the leadership ends first. The call has then failed already, and its retry
// may be pending.
func (n *Node) afterPause(leadership context.Context, fail func()) {
	const pausesPerHeartbeat = 10
	if leadership.Err() != nil {
		return
	}
	n.Go(func(context.Context) {
		sleep.For(leadership, n.env.Timing.Heartbeat/pausesPerHeartbeat)
		n.mu.Lock()
		defer n.mu.Unlock()
		if leadership.Err() == nil {
			fail()
		}
	})
}

// losePending ends all pending calls. A command may be committed later, so none is rejected. n.mu must be held.
func (n *Node) losePending() {
	n.commands.Fail(ErrLost)
	for c := range n.reads {
		n.completeRead(c, bench.Reply{}, ErrLost)
	}
}

// AsLeader returns the result of fn if this node is the leader, and otherwise a *bench.NotLeaderError, as [Transferrer] and
// [Reconfigurer] require. The context ends with the leadership, or when the node stops. Close waits for fn.
func (n *Node) AsLeader(fn func(leadership context.Context) error) error {
	leadership, err := n.holdAsLeader()
	if err != nil {
		return err
	}
	defer n.running.Done()
	return fn(leadership)
}

// holdAsLeader adds the caller to n.running, unless it returns an error.
func (n *Node) holdAsLeader() (leadership context.Context, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.stopped():
		return nil, &bench.NotLeaderError{}
	case n.leader != n.env.ID:
		return nil, &bench.NotLeaderError{Leader: n.leader}
	}
	n.running.Add(1)
	return n.leadership, nil
}
