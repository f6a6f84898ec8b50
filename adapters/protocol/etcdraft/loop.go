package etcdraft

import (
	"runtime"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"nines/adapters/replica"
	"nines/bench"
)

// run is the loop that owns the RawNode and the state machine. It consumes messages, calls and ticks,
// and produces messages, log writes, applied entries and replies.
func (n *node) run() {
	defer n.drain()
	clock := n.env.Clock
	poll, stop := clock.NewTicker(time.Duration(n.perPoll) * n.tick)
	defer stop()
	defer func() {
		if n.electionWatch.ticks != nil {
			n.electionWatch.stop()
		}
	}()
	began := clock.Now()
	for {
		select {
		case <-n.stop.Done():
			return
		case <-poll:
		case <-n.electionWatch.ticks:
		case <-n.wake:
			// Yield so that goroutines that are about to enqueue input join this iteration. Larger
			// batches are cheaper.
			runtime.Gosched()
		}
		msgs, calls := n.msgs.Take(), n.calls.Take()
		// Derive ticks from the clock on every iteration, so that ticks the loop missed still count.
		// After the clock is set back, no ticks pass until it catches up.
		ticks := max(0, int(clock.Now().Sub(began)/n.tick)-n.ticks)
		if err := n.iterate(ticks, msgs, calls); err != nil {
			n.fail(err)
			return
		}
		n.updateElectionWatch()
	}
}

// iterate runs one iteration of the loop.
func (n *node) iterate(ticks int, msgs []*pb.Message, calls []replica.Call) error {
	n.ticks += ticks
	ticks = n.timeouts.skip(n.rn, ticks)
	for _, m := range msgs {
		if err := n.step(m); err != nil {
			completeAll(calls, n.downError())
			return err
		}
	}
	n.timeouts.tick(n.rn, ticks)
	n.accept(calls)
	for _, fn := range n.control.Take() {
		fn()
	}
	n.reconfigure()
	for more := true; more; more = n.nextReads() {
		for n.rn.HasReady() {
			if err := n.handleNext(); err != nil {
				return err
			}
		}
		n.reads.serve(n.kv, complete)
	}
	for _, m := range n.votes.overdue(n.ticks, n.timeouts.heartbeat) {
		n.deliver(m)
	}
	n.reconfigure() // the change may have been applied just now
	n.maybeSnapshot()
	n.publish()
	return nil
}

// step passes the library a message from another node, or the response to a storage write.
func (n *node) step(m *pb.Message) error {
	if m.GetType() == pb.MsgStorageAppendResp && m.Snapshot != nil {
		if err := n.install(m.Snapshot, n.report); err != nil {
			return err
		}
	}
	n.noteLeaderContact(m)
	n.votes.onReceive(m)
	// A message that the library rejects, such as a response from an unknown node, is treated as lost.
	if err := n.rn.Step(m); err != nil {
		n.env.Log.Debug("message refused", "node", n.env.ID, "type", m.GetType(), "err", err)
	}
	return nil
}

// nextReads is [core.startReads] for a node that may no longer lead.
func (n *node) nextReads() bool {
	if !n.isLeader && len(n.reads.queue) > 0 {
		completeAll(n.reads.takeAll(), n.notLeader(n.lead.Load()))
	}
	return n.startReads()
}

// accept proposes the calls that are commands and queues the reads.
func (n *node) accept(calls []replica.Call) {
	cmds := calls[:0] // filter in place
	if len(n.parked) > 0 {
		cmds, n.parked = n.parked, nil
	}
	for _, c := range calls {
		switch {
		case c.Op.Kind != bench.Read:
			cmds = append(cmds, c)
		case n.cfg.Reads == ReadLocal:
			c.Complete(n.kv.Read(c.Op.Key), nil)
		default:
			n.reads.queue = append(n.reads.queue, c)
		}
	}
	for len(cmds) > 0 {
		k := len(cmds)
		if most := n.env.Batch.MaxEntries; most > 0 {
			k = min(k, most)
		}
		n.propose(cmds[:k])
		cmds = cmds[k:]
	}
}

// propose appends a batch of commands to the log.
func (n *node) propose(calls []replica.Call) {
	if err := n.rn.Step(proposal(&n.id, calls)); err != nil { // nothing was appended
		if n.rn.BasicStatus().RaftState == raft.StateLeader { // a leadership transfer is in progress, and may fail
			n.parked = append(n.parked, calls...)
			return
		}
		completeAll(calls, n.notLeader(n.lead.Load()))
		return
	}
	for i := range calls {
		n.waiters.Add(calls[i])
	}
}

// unpark fails the commands that were parked during a leadership transfer. None had an effect.
func (n *node) unpark(err error) {
	completeAll(n.parked, err)
	n.parked = nil
}

// handle processes one Ready.
func (n *node) handle(rd raft.Ready) error {
	if rd.HardState != nil {
		n.state = rd.HardState
	}
	if rd.SoftState != nil {
		n.changeRole(rd.SoftState)
	}
	for _, r := range rd.ReadStates {
		n.reads.confirm(r)
	}
	for _, m := range rd.Messages {
		switch m.GetTo() {
		case raft.LocalAppendThread:
			n.writes.Put(m)
		case raft.LocalApplyThread:
			if err := n.apply(m); err != nil {
				return err
			}
		default:
			n.deliver(m)
			n.votes.onSend(m, n.ticks, n.timeouts.heartbeat)
			if m.GetType() == pb.MsgSnap {
				// The follower's next response shows whether the snapshot arrived. Until then the
				// library probes it.
				n.rn.ReportSnapshot(m.GetTo(), raft.SnapshotFinish)
			}
		}
	}
	return nil
}

// changeRole handles a change of role or leader.
func (n *node) changeRole(s *raft.SoftState) {
	led := n.isLeader
	n.isLeader = s.RaftState == raft.StateLeader
	if n.isLeader || s.RaftState == raft.StateFollower {
		n.votes = pendingVotes{}
	}
	before := n.lead.Swap(s.Lead)
	if led && !n.isLeader {
		n.waiters.Fail(replica.ErrLost)
		completeAll(n.reads.takeAll(), n.notLeader(s.Lead))
		n.unpark(n.notLeader(s.Lead))
	}
	if before == s.Lead {
		return
	}
	e := bench.Event{Kind: bench.EventNoLeader, Term: n.state.GetTerm()}
	switch s.Lead {
	case raft.None:
	case n.id:
		e.Kind = bench.EventLeader
	default:
		e.Kind, e.Detail = bench.EventFollows, n.name(s.Lead)
	}
	n.env.Events(e)
}

// apply applies committed entries and completes the local calls that wait for them.
func (n *node) apply(m *pb.Message) error {
	n.env.Meter.Commands(len(m.Entries))
	if err := n.applyEntries(m.Entries, n.waiters.Answer); err != nil {
		return err
	}
	for _, r := range m.Responses {
		if err := n.step(r); err != nil {
			return err
		}
	}
	return nil
}

// publish makes the node's status visible to other goroutines.
func (n *node) publish() {
	n.statusMu.Lock()
	defer n.statusMu.Unlock()
	n.status = n.statusWith(n.name(n.lead.Load()))
}

// drain fails all pending calls after the loop has exited.
func (n *node) drain() {
	n.stopNow()
	n.msgs.Close()
	n.control.Close() // queued control requests can be dropped, because their callers also wait on n.stop
	left := n.calls.Close()
	n.waiters.Fail(replica.ErrLost)
	completeAll(n.reads.takeAll(), n.downError())
	n.unpark(n.downError())
	completeAll(left, n.downError())
	n.statusMu.Lock()
	defer n.statusMu.Unlock()
	n.status = bench.Status{}
}

func completeAll(calls []replica.Call, err error) {
	for i := range calls {
		calls[i].Complete(bench.Reply{}, err)
	}
}

func complete(c replica.Call, r bench.Reply, err error) { c.Complete(r, err) }
