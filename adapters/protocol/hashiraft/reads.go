package hashiraft

import (
	"time"

	"nines/adapters/replica"
	"nines/bench"
)

// read is the goroutine that serves linearizable reads in batches. It follows the Raft paper (section 8;
// Ongaro's thesis, section 6.4):
//
//   - Wait until everything that was in the log at the election is committed. That includes all entries
//     committed by earlier leaders.
//   - Note the commit index.
//   - Confirm leadership: a quorum must accept appends sent after this point. Then no later term had a
//     leader when the reads arrived, and nothing after the noted index was committed.
//   - Wait until that index is applied, and read from the local state.
//
// VerifyLeader triggers the heartbeats for the confirmation, but its result is not sufficient. It counts
// every response received after the call, including delayed responses to much older appends, so a
// deposed leader on a slow link can pass it. The transport therefore counts only appends sent after the
// call.
func (n *node) read() {
	for {
		select {
		case <-n.stop:
			return
		case <-n.readsWake:
		}
		if calls := n.reads.Take(); len(calls) > 0 {
			n.serveReads(calls)
		}
	}
}

func (n *node) serveReads(calls []replica.Call) {
	lead := n.proposals.leads()
	if lead == nil || !n.catchUp(lead) {
		failReads(calls, n.notLeader())
		return
	}
	index := n.log.lastForMachine(n.raft.CommitIndex())
	if !n.confirm(lead) || !n.fsm.wait(index, n.stop, lead.lost) {
		failReads(calls, n.notLeader())
		return
	}
	for i := range calls {
		calls[i].Complete(n.fsm.read(calls[i].Op.Key), nil)
	}
}

// failReads completes reads with err.
func failReads(calls []replica.Call, err error) {
	for i := range calls {
		calls[i].Complete(bench.Reply{}, err)
	}
}

// catchUpPoll is how often a new leader polls its commit index, for which the library has no
// notification.
const catchUpPoll = time.Millisecond

// catchUp waits until the entries that the leader had at its election are committed.
func (n *node) catchUp(lead *leadership) bool {
	for n.raft.CommitIndex() < lead.start {
		select {
		case <-time.After(catchUpPoll):
		case <-lead.lost:
			return false
		case <-n.stop:
			return false
		}
	}
	return true
}

// confirm waits until a quorum has accepted appends sent after the call.
func (n *node) confirm(lead *leadership) bool {
	mark := n.transport.last.Load()
	for asked := false; !n.transport.confirmed(lead.term, mark, n.configuration()); {
		if !asked && n.verifyLimit.allow(n.log.stores.now()) {
			n.raft.VerifyLeader() // do not wait: the future may never resolve after a shutdown
			asked = true
		}
		select {
		case <-n.transport.ackCh: // a new acknowledgement arrived, possibly of a regular heartbeat
		case <-lead.lost:
			return false
		case <-n.stop:
			return false
		}
	}
	return true
}
