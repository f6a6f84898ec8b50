package dragonboat

import (
	"fmt"
	"time"

	"github.com/lni/dragonboat/v4"

	"nines/adapters/replica"
	"nines/bench"
)

// requestTimeout is the timeout that the library requires for each request. It is long, because the client decides when
// to give up, and early retries would add to an overload.
const requestTimeout = time.Minute

// Submit implements [replica.Replica].
func (n *node) Submit(c replica.Call) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	r := request{call: c, leadership: n.leadership}
	switch {
	case n.alive.Err() != nil:
		return fmt.Errorf("node %s has stopped: %w", n.env.ID, bench.ErrRejected)
	case n.leader != n.self:
		return &bench.NotLeaderError{Leader: n.leader.Node}
	case c.Op.Kind == bench.Read:
		n.reads.Put(r)
	default:
		n.waiters.Add(c)
		n.proposals.Put(r)
	}
	return nil
}

// startPipelines starts the goroutines that pass calls to the library.
func (n *node) startPipelines() {
	var command []byte // the library copies it
	propose := func(c replica.Call) (*dragonboat.RequestState, error) {
		command = c.Command().AppendTo(command[:0])
		return n.host.Propose(n.session, command, requestTimeout)
	}
	read := func(replica.Call) (*dragonboat.RequestState, error) {
		return n.host.ReadIndex(shardID, requestTimeout)
	}
	n.proposals = n.startPipeline(propose, n.finishProposal)
	n.reads = n.startPipeline(read, n.finishRead)
}

// finishProposal handles only failures, because [machine.Update] completes the other calls.
func (n *node) finishProposal(r request, succeeded bool) {
	if succeeded {
		return
	}
	n.afterPause(r, func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		if r.leadership.Err() == nil { // otherwise the call has failed already, and its retry may be waiting
			n.waiters.Answer(r.call.Session, r.call.Seq, bench.Reply{}, replica.ErrLost)
		}
	})
}

func (n *node) finishRead(r request, succeeded bool) {
	if !succeeded {
		n.afterPause(r, func() { r.call.Complete(bench.Reply{}, replica.ErrLost) })
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.alive.Err() != nil { // a stopped node may have applied entries that its disk refused
		r.call.Complete(bench.Reply{}, replica.ErrLost)
		return
	}
	r.call.Complete(n.state.Read(r.call.Op.Key), nil)
}

// afterPause delays the failure of a request. The library drops proposals during a transfer, and reads until a new
// leader has committed an entry. The session retries at once, which would be a busy loop without this pause.
func (n *node) afterPause(r request, fail func()) {
	n.requests.Go(func() {
		select {
		case <-r.leadership.Done():
		case <-time.After(tick(n.env.Timing)):
		}
		fail()
	})
}
