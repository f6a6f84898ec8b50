package etcdraft

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"nines/adapters/disk"
	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/bench"
)

// raftMachine runs the library as a deterministic step machine. The library draws election timeouts from
// an unseeded source, so raftMachine draws them itself and calls Campaign. Otherwise it behaves like node.
type raftMachine struct {
	cfg  step.Config
	raft Config
	env  replica.Env // has the names of the initial members and the spares
	id   uint64      // Raft ID; see memberID

	core
	lead                             uint64
	calls                            map[uint64]replica.Call // proposed commands, by session
	electionElapsed, electionTimeout int                     // in ticks; the node campaigns when elapsed reaches the timeout

	snaps     machineSnapshots
	hard      hardState
	compacted uint64        // pending compaction index for the on-disk log
	pending   []disk.Record // what the recovery has left to write
	writing   *pendingWrite // the synchronous write in progress, or nil
	enc       encoder
}

// NewMachine returns a constructor for step machines that run the library.
func NewMachine(cfg Config) (step.New, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("etcdraft: %w", err)
	}
	return func(c step.Config) (step.Machine, error) {
		return newMachine(c, cfg, replica.Env{ID: c.Members[c.Self], Members: c.Members}), nil
	}, nil
}

func newMachine(c step.Config, cfg Config, env replica.Env) *raftMachine {
	id := memberID(env, replica.Member{Node: env.ID, Life: env.Life})
	return &raftMachine{cfg: c, raft: cfg, env: env, id: id, calls: make(map[uint64]replica.Call)}
}

// Recover implements [step.Machine].
func (m *raftMachine) Recover(s step.Stable) error {
	w := newWALReader()
	for _, r := range s.Records {
		if err := w.read(r); err != nil {
			return err
		}
	}
	c, pending, err := recoverCore(s.Index, s.Snapshot, w, initialConfState(m.env))
	if err != nil {
		return err
	}
	m.core, m.pending, m.hard, m.snaps.stored = *c, pending, hardState{c.state, c.state}, c.snapshotIndex
	m.rn, err = raft.NewRawNode(m.raft.raftConfig(m.id, m.clock(), m.log, m.kv.Applied(), m.cfg.Batch, slog.New(slog.DiscardHandler)))
	m.resetElectionTimer()
	return err
}

// Step implements [step.Machine].
func (m *raftMachine) Step(in step.Input, out *step.Output) {
	out.Records = append(out.Records, m.pending...)
	m.pending = nil
	out.Failed = m.step(in, out)
	if !m.isLeader {
		out.Alarm = max(1, m.electionTimeout-m.electionElapsed)
	}
}

func (m *raftMachine) clock() tickTimeouts {
	return tickTimeouts{m.cfg.HeartbeatTicks, m.cfg.ElectionTicks}
}

func (m *raftMachine) step(in step.Input, out *step.Output) error {
	if m.writing != nil {
		return m.stepWhileWriting(in, out)
	}
	clock := m.clock()
	m.ticks += in.Ticks
	m.electionElapsed += in.Ticks
	ticks := clock.skip(m.rn, in.Ticks)
	for _, msg := range in.Messages {
		if err := m.receive(msg.Body, out); err != nil {
			return err
		}
	}
	m.tick(clock, ticks)
	m.accept(in.Calls, out)
	m.reconfigure()
	if in.Saved > 0 {
		if err := m.saved(in.Saved, out); err != nil {
			return err
		}
	}
	for more := true; more; more = m.startReads() {
		for m.writing == nil && m.rn.HasReady() {
			if err := m.handleNext(out); err != nil {
				return err
			}
		}
		m.reads.serve(m.kv, out.Answer)
		if !m.isLeader {
			m.refuse(m.reads.takeAll(), out)
		}
	}
	for _, msg := range m.votes.overdue(m.ticks, clock.heartbeat) {
		out.Send = append(out.Send, m.wrap(msg))
	}
	m.reconfigure() // the change may have been applied just now
	if err := m.maybeSnapshot(out); err != nil {
		return err
	}
	m.compactDisk(out)
	return nil
}

// stepMessage passes a message to the library. A rejected message is treated as lost.
func (m *raftMachine) stepMessage(msg *pb.Message, out *step.Output) error {
	if msg.GetType() == pb.MsgStorageAppendResp && msg.Snapshot != nil {
		if err := m.install(msg.Snapshot, out.ReportSnapshot); err != nil {
			return err
		}
	}
	m.votes.onReceive(msg)
	m.rn.Step(msg)
	switch msg.GetType() {
	case pb.MsgApp, pb.MsgHeartbeat, pb.MsgSnap:
		if msg.GetTerm() == m.rn.BasicStatus().GetTerm() {
			m.electionElapsed = 0
		}
	}
	return nil
}

// resetElectionTimer draws a new randomized election timeout, as the library would.
func (m *raftMachine) resetElectionTimer() {
	m.electionElapsed, m.electionTimeout = 0, m.cfg.Patience()
}

// tick advances the heartbeat and election timers by the ticks that remain after tickTimeouts.skip.
func (m *raftMachine) tick(clock tickTimeouts, left int) {
	if m.isLeader {
		clock.tick(m.rn, left)
		return
	}
	// The library must count ticks for the CheckQuorum lease, but must not act on them, because its own
	// election timeouts are not deterministic.
	for range left {
		m.rn.TickQuiesced()
	}
	if m.electionElapsed >= m.electionTimeout {
		m.resetElectionTimer()
		m.rn.Campaign() // Campaign fails only if the node is already the leader
	}
}

// accept queues reads and proposes commands in batches.
func (m *raftMachine) accept(calls []replica.Call, out *step.Output) {
	cmds := m.parked
	m.parked = nil
	for _, c := range calls {
		switch {
		case c.Op.Kind != bench.Read:
			cmds = append(cmds, c)
		case m.raft.Reads == ReadLocal:
			out.Answer(c, m.kv.Read(c.Op.Key), nil)
		default:
			m.reads.queue = append(m.reads.queue, c)
		}
	}
	most := m.cfg.Batch.MaxEntries
	if most == 0 {
		most = max(1, len(cmds))
	}
	for some := range slices.Chunk(cmds, most) {
		m.propose(some, out)
	}
}

func (m *raftMachine) propose(cmds []replica.Call, out *step.Output) {
	err := m.rn.Step(proposal(&m.id, cmds))
	if err != nil && m.rn.BasicStatus().RaftState == raft.StateLeader { // a leadership transfer is in progress, and may fail
		m.parked = append(m.parked, cmds...)
		return
	}
	if err != nil { // the proposal was dropped because this node is not the leader
		m.refuse(cmds, out)
		return
	}
	for _, c := range cmds {
		m.calls[c.Session] = c
	}
}

// refuse redirects calls to the leader.
func (m *raftMachine) refuse(calls []replica.Call, out *step.Output) {
	if len(calls) > 0 {
		out.Refuse(&bench.NotLeaderError{Leader: m.name(m.lead)}, calls...)
	}
}

func (m *raftMachine) name(id uint64) string {
	if id == raft.None {
		return ""
	}
	return m.cfg.Members[position(id)-1]
}

// handle processes one Ready.
func (m *raftMachine) handle(rd raft.Ready, out *step.Output) error {
	if rd.HardState != nil {
		if rd.HardState.GetTerm() != m.state.GetTerm() || rd.HardState.GetVote() != m.state.GetVote() {
			m.resetElectionTimer()
		}
		m.state = rd.HardState
	}
	if rd.SoftState != nil {
		m.changeRole(rd.SoftState, out)
	}
	for _, r := range rd.ReadStates {
		m.reads.confirm(r)
	}
	for _, msg := range rd.Messages {
		var err error
		switch msg.GetTo() {
		case raft.LocalAppendThread:
			m.snaps.blocked = append(m.snaps.blocked, msg)
			err = m.flushWrites(out)
		case raft.LocalApplyThread:
			err = m.apply(msg, out)
		default:
			out.Send = append(out.Send, m.wrap(msg))
			m.votes.onSend(msg, m.ticks, m.cfg.HeartbeatTicks)
			if msg.GetType() == pb.MsgSnap {
				m.rn.ReportSnapshot(msg.GetTo(), raft.SnapshotFinish) // the follower's next response shows whether the snapshot arrived
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (m *raftMachine) wrap(msg *pb.Message) step.Message {
	return step.Message{Peer: position(msg.GetTo()) - 1, Body: envelope{msg}, Size: wireSize(msg)}
}

// persist writes entries and the hard state. The responses are sent once they are durable.
func (m *raftMachine) persist(msg *pb.Message, out *step.Output) error {
	m.enc.renew()
	if err := m.log.store(msg, &m.enc, &m.hard); err != nil {
		return err
	}
	m.hard.write(&m.enc)
	out.Records = append(out.Records, m.enc.recs...)
	for _, r := range msg.Responses {
		out.After = append(out.After, m.wrap(r))
	}
	return nil
}

// apply feeds committed entries to the state machine.
func (m *raftMachine) apply(msg *pb.Message, out *step.Output) error {
	m.cfg.Meter.Commands(len(msg.Entries))
	err := m.applyEntries(msg.Entries, func(session, seq uint64, r bench.Reply, err error) {
		if c, ok := m.calls[session]; ok && c.Seq == seq {
			delete(m.calls, session)
			out.Answer(c, r, err)
		}
	})
	if err != nil {
		return err
	}
	for _, r := range msg.Responses {
		if err := m.stepMessage(r, out); err != nil {
			return err
		}
	}
	return nil
}

// changeRole handles a change of role or leader.
func (m *raftMachine) changeRole(s *raft.SoftState, out *step.Output) {
	led := m.isLeader
	m.lead, m.isLeader = s.Lead, s.RaftState == raft.StateLeader
	if m.isLeader || s.RaftState == raft.StateFollower {
		m.votes = pendingVotes{}
	}
	if m.isLeader && !led {
		out.Points = append(out.Points, replica.Point{
			Name: "elected", Txn: m.state.GetTerm(), Coordinator: m.name(m.id),
		})
	}
	if led && !m.isLeader {
		m.resetElectionTimer()
		for _, session := range slices.Sorted(maps.Keys(m.calls)) {
			out.Refuse(replica.ErrLost, m.calls[session])
		}
		clear(m.calls)
		m.refuse(append(m.parked, m.reads.takeAll()...), out)
		m.parked = nil
	}
}

// Status implements [step.Machine].
func (m *raftMachine) Status() bench.Status { return m.statusWith(m.name(m.lead)) }
