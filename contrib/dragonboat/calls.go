package dragonboat

import (
	"context"
	"fmt"
	"time"

	"github.com/lni/dragonboat/v4"

	"nines/adapters/replica"
	"nines/bench"
)

// requestTimeout is the timeout that the library requires for each request. It is long, because the client decides when
// to give up, and early retries would add to an overload.
const requestTimeout = time.Minute

// Submit implements [replica.Replica]. A goroutine waits for each request, as with SyncPropose and SyncRead.
func (n *node) Submit(c replica.Call) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.alive.Err() != nil:
		return fmt.Errorf("node %s has stopped: %w", n.env.ID, bench.ErrRejected)
	case n.leader != n.self:
		return &bench.NotLeaderError{Leader: n.leader.Node}
	case c.Op.Kind == bench.Read:
		return n.read(n.leadership, c)
	}
	return n.propose(n.leadership, c)
}

// propose starts a command, which [machine.Update] completes. n.mu must be held.
func (n *node) propose(leadership context.Context, c replica.Call) error {
	request, err := n.host.Propose(n.session, c.Command().AppendTo(nil), requestTimeout)
	if err != nil {
		return fmt.Errorf("%w: %w", bench.ErrRejected, err)
	}
	n.waiters.Add(c)
	n.requests.Go(func() {
		if n.await(leadership, request) {
			return
		}
		n.mu.Lock()
		defer n.mu.Unlock()
		if leadership.Err() == nil { // otherwise the call has failed already, and its retry may be waiting
			n.waiters.Answer(c.Session, c.Seq, bench.Reply{}, replica.ErrLost)
		}
	})
	return nil
}

// read starts a linearizable read. n.mu must be held.
func (n *node) read(leadership context.Context, c replica.Call) error {
	request, err := n.host.ReadIndex(shardID, requestTimeout)
	if err != nil {
		return fmt.Errorf("%w: %w", bench.ErrRejected, err)
	}
	n.requests.Go(func() {
		confirmed := n.await(leadership, request)
		n.mu.Lock()
		reply := n.state.Read(c.Op.Key)
		n.mu.Unlock()
		// A stopped node may have applied entries that its disk refused.
		if !confirmed || n.alive.Err() != nil {
			c.Complete(bench.Reply{}, replica.ErrLost)
			return
		}
		c.Complete(reply, nil)
	})
	return nil
}

// await reports whether a request succeeded before the leadership ended.
func (n *node) await(leadership context.Context, request *dragonboat.RequestState) bool {
	select {
	case <-leadership.Done():
		return false
	case result := <-request.AppliedC():
		request.Release()
		if result.Completed() {
			return true
		}
	}
	// The library drops proposals during a transfer, and reads until a new leader has committed an entry. The session
	// retries at once, which would be a busy loop without this pause.
	select {
	case <-leadership.Done():
	case <-time.After(tick(n.env.Timing)):
	}
	return false
}
