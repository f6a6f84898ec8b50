package hashiraft

import (
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"nines/adapters/disk"
	"nines/adapters/replica"
	"nines/bench"
)

// A node is one Raft member.
type node struct {
	env replica.Env
	cfg Config

	log         *logStore
	fsm         *fsm
	transport   *transport
	raft        *raft.Raft
	transfers   transfers
	proposals   *proposals
	reads       *replica.Inbox[replica.Call]
	verifyLimit verifyLimiter // owned by the read goroutine
	readsWake   chan struct{}
	matched     []completion // owned by the state machine's goroutine

	started  atomic.Bool // the library is running, so events may be reported
	stop     chan struct{}
	stopOnce sync.Once
	stopErr  error          // why the node stopped on its own; set before stop is closed
	down     raft.Future    // the library's shutdown; set by shutdownOnStop
	running  sync.WaitGroup // the adapter's own goroutines
}

func open(env replica.Env, cfg Config) (*node, error) {
	if !env.Join && !slices.Contains(env.Members, env.ID) {
		return nil, fmt.Errorf("node %q is not one of the members %v", env.ID, env.Members)
	}
	if err := checkPrivateFields(reflect.TypeFor[raft.Raft]()); err != nil {
		return nil, err
	}
	n := &node{
		env:       env,
		cfg:       cfg,
		proposals: newProposals(),
		readsWake: make(chan struct{}, 1),
		stop:      make(chan struct{}),
	}
	n.reads = replica.NewInbox[replica.Call](n.readsWake)
	n.log = newLogStore(env.Disk, n.fail)
	n.fsm = newFSM(n.completeApplied, n.report)
	n.transport = newTransport(env, cfg)
	if err := n.start(); err != nil {
		n.halt(nil)
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

// start reads the disk and starts the library on it.
func (n *node) start() error {
	snaps := newSnapshotStore(n.env.Disk, n.log, n.fsm.setConfiguration, n.report)
	meta, _, err := snaps.load()
	if err != nil {
		return fmt.Errorf("load the snapshot: %w", err)
	}
	var newest snapshotID
	if meta != nil {
		newest = snapshotID{meta.Index, meta.Term}
		n.fsm.setConfiguration(meta.ConfigurationIndex, meta.Configuration)
	}
	if err := n.log.recover(newest); err != nil {
		return err
	}
	conf := n.cfg.raftConfig(n.env)
	if !n.env.Join { // a joining node learns the membership from the leader
		err = raft.BootstrapCluster(conf, n.log, n.log, snaps, n.transport, n.initialConfiguration())
		if err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
			return fmt.Errorf("bootstrap: %w", err)
		}
	}
	if n.raft, err = raft.NewRaft(conf, n.fsm, n.log, n.log, snaps, n.transport); err != nil {
		return err
	}
	n.transfers = transfersOf(n.raft)
	n.running.Go(n.shutdownOnStop)
	n.started.Store(true)
	n.raft.RegisterObserver(raft.NewObserver(nil, false, n.observe))
	if n.raft.State() == raft.Leader { // a single-node cluster may have elected this node already
		n.becomeLeader()
	}
	n.transport.serve(n.isFollowerIn)
	n.running.Go(n.propose)
	n.running.Go(n.read)
	select {
	case <-n.stop:
		return n.stopErr
	default:
		return nil
	}
}

// shutdownOnStop shuts the library down when the node stops.
func (n *node) shutdownOnStop() {
	<-n.stop
	n.down = n.raft.Shutdown()
}

// isFollowerIn reports whether this node is a follower in term.
func (n *node) isFollowerIn(term uint64) bool {
	return n.raft.State() == raft.Follower && n.raft.CurrentTerm() == term
}

// Submit implements [replica.Replica].
func (n *node) Submit(c replica.Call) error {
	select {
	case <-n.stop:
		return n.downError()
	default:
	}
	switch {
	case c.Op.Kind != bench.Read && n.transfers.inProgress():
		return n.notLeader()
	case c.Op.Kind != bench.Read:
		cmd := c.Command()
		if !n.proposals.add(c, cmd.AppendTo(make([]byte, 0, cmd.Len()))) {
			return n.notLeader()
		}
	case n.cfg.Reads == ReadLocal:
		c.Complete(n.fsm.read(c.Op.Key), nil)
	case n.proposals.leads() == nil:
		return n.notLeader()
	case !n.reads.Put(c):
		return n.downError()
	}
	return nil
}

func (n *node) notLeader() error {
	leader, _ := n.raft.LeaderWithID()
	if leader == n.transport.LocalAddr() {
		leader = "" // this node's leadership has not started or has just ended
	}
	return &bench.NotLeaderError{Leader: string(leader)}
}

func (n *node) downError() error {
	return fmt.Errorf("node %s has stopped: %w", n.env.ID, bench.ErrRejected)
}

// propose is the goroutine that passes commands to the library, which may block.
func (n *node) propose() {
	var batch [][]byte
	for {
		select {
		case <-n.stop:
			return
		case <-n.proposals.wake:
		}
		// The replies to one batch wake many sessions. Yielding lets them all submit before the next
		// batch is taken, which doubles the commands per fsync.
		runtime.Gosched()
		batch = n.proposals.take(batch[:0])
		for _, data := range batch {
			n.raft.ApplyLog(raft.Log{Data: data}, 0)
		}
		clear(batch)
	}
}

// completeApplied completes the calls whose commands were applied. It runs in the state machine's
// goroutine.
func (n *node) completeApplied(done []applied) {
	n.env.Meter.Commands(len(done))
	n.matched = n.proposals.match(done, n.matched[:0])
	for i := range n.matched {
		m := &n.matched[i]
		m.call.Complete(m.reply, m.err)
	}
	clear(n.matched)
}

// Status implements [replica.Replica]. Applied includes trailing entries that never reach the state
// machine, such as a new leader's no-op.
func (n *node) Status() bench.Status {
	select {
	case <-n.stop:
		return bench.Status{}
	default:
	}
	leader, _ := n.raft.LeaderWithID()
	committed := n.raft.CommitIndex()
	applied, digest := n.fsm.state()
	if n.log.lastForMachine(committed) <= applied {
		applied = max(applied, committed)
	}
	return bench.Status{
		Up:        true,
		Leader:    string(leader),
		Term:      n.raft.CurrentTerm(),
		Committed: max(committed, applied),
		Applied:   applied,
		Digest:    digest,
	}
}

// report emits an event if the node is running.
func (n *node) report(e bench.Event) {
	select {
	case <-n.stop:
	default:
		if n.started.Load() {
			n.env.Events(e)
		}
	}
}

// fail stops the node after a disk error. Close must still be called. A crash or close of the disk by
// the host is expected, and is not reported.
func (n *node) fail(err error) {
	if n.halt(err) && n.started.Load() && !errors.Is(err, disk.ErrCrashed) && !errors.Is(err, disk.ErrClosed) {
		n.env.Events(bench.Event{Kind: bench.EventFailed, Detail: err.Error()})
		n.env.Log.Error("node failed", "node", n.env.ID, "err", err)
	}
}

// halt stops the node's traffic and starts the library's shutdown. It does not wait, because the library
// may be the caller. It reports whether this was the first call.
func (n *node) halt(why error) (first bool) {
	n.stopOnce.Do(func() {
		first = true
		n.stopErr = why
		n.transport.shutdown()
		close(n.stop)
		failReads(n.reads.Close(), n.downError())
		n.proposals.close(n.downError())
	})
	return first
}

// Close implements [replica.Replica].
func (n *node) Close() error {
	n.halt(nil)
	n.running.Wait()
	err := n.transport.Close()
	if n.down != nil {
		err = errors.Join(err, n.down.Error())
		n.transfers.unblock()
	}
	if err != nil {
		return fmt.Errorf("stop node %s: %w", n.env.ID, err)
	}
	return nil
}
