package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"nines/adapters/disk"
	"nines/adapters/kv"
	"nines/adapters/replica"
	"nines/bench"
)

// A raftCluster is three nodes of etcd's Raft library with the minimal code needed for Raft's
// guarantees. It follows the library's advice for high throughput: a loop and a writer goroutine
// (asynchronous storage writes), so that the leader and the followers write their logs in parallel.
// Proposals are batched into one message and one fsync.
type raftCluster struct {
	nodes   []*raftNode
	ctx     context.Context
	stop    context.CancelCauseFunc // also called when a node fails
	running sync.WaitGroup
}

func startRaft(dir string) (*cluster, error) {
	c := &raftCluster{}
	c.ctx, c.stop = context.WithCancelCause(context.Background())
	for i, name := range nodes {
		n, err := newRaftNode(c, uint64(i)+1, filepath.Join(dir, name))
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
		c.nodes = append(c.nodes, n)
	}
	for _, n := range c.nodes {
		c.running.Go(n.run)
		c.running.Go(n.runWriter)
	}
	return awaitLeader(c, func() int { return slices.IndexFunc(c.nodes, func(n *raftNode) bool { return n.leads.Load() }) })
}

// Nodes implements [bench.Cluster].
func (*raftCluster) Nodes() []string { return nodes }

// Dial implements [bench.Cluster].
func (c *raftCluster) Dial(_ context.Context, node string, session uint64) (bench.Client, error) {
	return &raftSession{node: c.nodes[slices.Index(nodes, node)], id: session, answers: make(chan answer, 1)}, nil
}

var errClosed = errors.New("the cluster was closed")

// Close implements [bench.Cluster].
func (c *raftCluster) Close() error {
	c.stop(errClosed)
	c.running.Wait()
	var errs []error
	if why := context.Cause(c.ctx); why != errClosed {
		errs = append(errs, why)
	}
	for _, n := range c.nodes {
		errs = append(errs, n.disk.Close())
	}
	return errors.Join(errs...)
}

type raftNode struct {
	cluster *raftCluster
	id      uint64
	log     *raft.MemoryStorage
	disk    *disk.Store
	leads   atomic.Bool

	wake  chan struct{} // wakes the loop
	msgs  *replica.Inbox[*pb.Message]
	calls *replica.Inbox[replica.Call]

	wakeWriter chan struct{}
	writes     *replica.Inbox[*pb.Message]
	snapshots  *replica.Inbox[snapshot]

	// These fields are owned by the Raft loop's goroutine.
	raft    *raft.RawNode
	kv      *kv.State
	waiters replica.Waiters
	snapped uint64

	// These fields are owned by the writer goroutine.
	state   *pb.HardState
	buf     []byte
	records []disk.Record
}

type snapshot struct {
	index uint64
	data  []byte
}

var members = &pb.ConfState{Voters: []uint64{1, 2, 3}}

func newRaftNode(c *raftCluster, id uint64, dir string) (*raftNode, error) {
	n := &raftNode{
		cluster: c, id: id, log: raft.NewMemoryStorage(), kv: kv.New(), state: &pb.HardState{},
		wake: make(chan struct{}, 1), wakeWriter: make(chan struct{}, 1),
	}
	n.msgs, n.calls = replica.NewInbox[*pb.Message](n.wake), replica.NewInbox[replica.Call](n.wake)
	n.writes, n.snapshots = replica.NewInbox[*pb.Message](n.wakeWriter), replica.NewInbox[snapshot](n.wakeWriter)
	first := &pb.SnapshotMetadata{Index: new(uint64(1)), Term: new(uint64(1)), ConfState: members}
	if err := n.log.ApplySnapshot(&pb.Snapshot{Metadata: first}); err != nil {
		return nil, err
	}
	d, err := disk.New(disk.Config{Dir: dir})
	if err != nil {
		return nil, err
	}
	if n.disk, err = d.Open(); err != nil {
		return nil, err
	}
	n.raft, err = raft.NewRawNode(&raft.Config{
		ID: id, ElectionTick: int(election / heartbeat), HeartbeatTick: 1, CheckQuorum: true, PreVote: true,
		Storage: n.log, Applied: 1, AsyncStorageWrites: true, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256, Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	})
	if err != nil {
		return nil, errors.Join(err, n.disk.Close())
	}
	return n, nil
}

func (n *raftNode) run() {
	defer n.end()
	tick := time.NewTicker(heartbeat)
	defer tick.Stop()
	for {
		select {
		case <-n.cluster.ctx.Done():
			return
		case <-tick.C:
			n.raft.Tick()
		case <-n.wake:
			runtime.Gosched() // let concurrent submitters join this iteration
		}
		if err := n.turn(); err != nil {
			n.cluster.stop(err)
		}
	}
}

// end fails all pending calls.
func (n *raftNode) end() {
	why := context.Cause(n.cluster.ctx)
	for _, c := range n.calls.Close() {
		c.Complete(bench.Reply{}, why)
	}
	n.waiters.Fail(why)
}

// turn runs one iteration of the loop.
func (n *raftNode) turn() error {
	for _, m := range n.msgs.Take() {
		_ = n.raft.Step(m) // a rejected message counts as lost
	}
	if calls := n.calls.Take(); len(calls) > 0 {
		if err := n.propose(calls); err != nil {
			return fmt.Errorf("propose: %w", err)
		}
	}
	for n.raft.HasReady() {
		if err := n.handle(n.raft.Ready()); err != nil {
			return err
		}
	}
	return nil
}

// propose proposes all calls in one message.
func (n *raftNode) propose(calls []replica.Call) error {
	var (
		buf     = make([]byte, 0, len(calls)*64)
		entries = make([]pb.Entry, len(calls))
		m       = &pb.Message{Type: pb.MsgProp.Enum(), From: &n.id, Entries: make([]*pb.Entry, len(calls))}
	)
	for i := range calls {
		from := len(buf)
		buf = calls[i].Command().AppendTo(buf)
		entries[i].Data = buf[from:len(buf):len(buf)]
		m.Entries[i] = &entries[i]
		n.waiters.Add(calls[i])
	}
	return n.raft.Step(m)
}

func (n *raftNode) handle(rd raft.Ready) error {
	if s := rd.SoftState; s != nil {
		leads := s.RaftState == raft.StateLeader
		if n.leads.Swap(leads) && !leads {
			return errors.New("the leader was deposed: the machine is too busy to measure anything")
		}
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
			n.send(m)
		}
	}
	return nil
}

func (n *raftNode) send(m *pb.Message) { n.cluster.nodes[m.GetTo()-1].msgs.Put(m) }

func (n *raftNode) runWriter() {
	for {
		select {
		case <-n.cluster.ctx.Done():
			return
		case <-n.wakeWriter:
		}
		err := n.write(n.writes.Take())
		for _, s := range n.snapshots.Take() {
			err = errors.Join(err, n.save(s))
		}
		if err != nil {
			n.cluster.stop(err)
		}
	}
}

// write persists the contents of msgs and then sends their responses. Only entries, terms and votes need
// an fsync. A new commit index alone waits for the next fsync.
func (n *raftNode) write(msgs []*pb.Message) error {
	n.buf, n.records = n.buf[:0], n.records[:0]
	force := false
	for _, m := range msgs {
		if m.Snapshot != nil {
			return errors.New("a follower fell behind the compacted log, and snapshots cannot be sent")
		}
		for _, e := range m.Entries {
			from := len(n.buf)
			n.buf = binary.LittleEndian.AppendUint64(n.buf, e.GetTerm())
			n.buf = append(n.buf, e.Data...)
			n.records = append(n.records, disk.Record{Kind: 1, Index: e.GetIndex(), Data: n.buf[from:]})
		}
		state := n.state
		if m.Term != nil {
			state = &pb.HardState{Term: m.Term, Vote: m.Vote, Commit: m.Commit}
		}
		force = force || raft.MustSync(state, n.state, len(m.Entries))
		n.state = state
		if err := n.log.Append(m.Entries); err != nil {
			return err
		}
	}
	if force {
		if err := errors.Join(n.disk.Append(append(n.records, n.stateRecord())...), n.disk.Sync()); err != nil {
			return err
		}
	}
	for _, m := range msgs {
		for _, r := range m.Responses {
			n.send(r)
		}
	}
	return nil
}

// save stores a snapshot and compacts the log.
func (n *raftNode) save(s snapshot) error {
	if err := n.disk.SaveSnapshot(s.index, s.data); err != nil {
		return err
	}
	if _, err := n.log.CreateSnapshot(s.index, members, s.data); err != nil {
		return err
	}
	if err := n.log.Compact(s.index - trailing); err != nil {
		return err
	}
	return n.disk.Compact(s.index-trailing, n.stateRecord())
}

func (n *raftNode) stateRecord() disk.Record {
	var b []byte
	for _, number := range []uint64{n.state.GetTerm(), n.state.GetVote(), n.state.GetCommit()} {
		b = binary.LittleEndian.AppendUint64(b, number)
	}
	return disk.Record{Kind: 2, Data: b}
}

func (n *raftNode) apply(m *pb.Message) error {
	for _, e := range m.Entries {
		if len(e.Data) == 0 { // a new leader's no-op entry
			n.kv.Advance(e.GetIndex())
			continue
		}
		cmd, reply, err := n.kv.Apply(e.GetIndex(), e.Data)
		if errors.Is(err, kv.ErrCommand) {
			return err
		}
		n.waiters.Answer(cmd.Session, cmd.Seq, reply, err)
	}
	for _, r := range m.Responses {
		_ = n.raft.Step(r)
	}
	if n.kv.Applied() >= n.snapped+snapshotEvery {
		n.snapped = n.kv.Applied()
		n.snapshots.Put(snapshot{n.snapped, n.kv.Snapshot()})
	}
	return nil
}

// A raftSession proposes one command at a time.
type raftSession struct {
	node    *raftNode
	id, seq uint64
	answers chan answer
}

type answer struct {
	reply bench.Reply
	err   error
}

// Do implements [bench.Client] by proposing op as a state machine command.
func (s *raftSession) Do(_ context.Context, op *bench.Op) (bench.Reply, error) {
	s.seq++
	if !s.node.calls.Put(replica.Call{Session: s.id, Seq: s.seq, Op: *op, Done: s}) {
		return bench.Reply{}, context.Cause(s.node.cluster.ctx)
	}
	a := <-s.answers
	return a.reply, a.err
}

// Complete implements [replica.Completer].
func (s *raftSession) Complete(_ uint64, r bench.Reply, err error) { s.answers <- answer{r, err} }

// Close implements [bench.Client].
func (*raftSession) Close() error { return nil }
