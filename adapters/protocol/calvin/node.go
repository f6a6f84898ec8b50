package calvin

import (
	"cmp"

	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica/step"
	"nines/bench"
)

// A node is the sequencer and the scheduler of one shard in one replica. It implements [step.Machine].
type node struct {
	env              step.Config
	shards, replicas int
	shard            int
	overtakes        bool

	clock epochClock
	// A round is the interval of reports and retransmissions. It is a heartbeat interval, unless epochs are so long
	// that a healthy node would not advance in one.
	roundTicks int
	roundAt    int

	group     *raftshard.Node
	sequencer sequencer
	leader    *leader // nil unless the node leads its shard
	scheduler *scheduler
	feeds     feeds
	peers     peers
	recovery  recovery

	toGroup []step.Message // the messages of a step for the Raft group
	outbox  []step.Message
}

func newNode(cfg config, env step.Config) (*node, error) {
	n := &node{env: env, replicas: cfg.Replicas, overtakes: cfg.overtakes}
	cfg.AnyCoordinator = true
	var err error
	n.group, err = raftshard.NewNode(cfg.Config, env, func(*raftshard.Node) (raftshard.Protocol, error) { return &n.sequencer, nil })
	if err != nil {
		return nil, err
	}
	n.shards = len(n.group.Shards())
	n.shard = n.group.Shard()
	n.clock.epochTicks = max(1, int(cfg.epoch/env.Tick))
	n.roundTicks = max(env.HeartbeatTicks, 2*n.clock.epochTicks)
	n.sequencer = sequencer{node: n, streams: make([]stream, n.shards)}
	n.feeds = feeds{node: n, subscribeAt: make([]int, n.shards)}
	n.peers = peers{node: n, all: make([]peer, len(env.Members)), horizons: make([]horizon, n.shards)}
	n.recovery = recovery{node: n}
	n.executeFrom(emptyCheckpoint(n.shards))
	return n, nil
}

func (n *node) executeFrom(c checkpoint) {
	n.scheduler = newScheduler(c, n.shard, n.overtakes, n.env.Meter)
}

func (n *node) member(shard, replica int) int { return shard*n.replicas + replica }
func (n *node) counterpart(shard int) int     { return n.member(shard, n.env.Self%n.replicas) }
func (n *node) shardOf(member int) int        { return member / n.replicas }

// Recover implements [step.Machine].
func (n *node) Recover(s step.Stable) (err error) {
	if s.Index > 0 {
		if s.Snapshot, err = n.recovery.load(s.Snapshot); err != nil {
			return err
		}
	}
	return n.group.Recover(s)
}

// Status implements [step.Machine]. It counts the transactions that the shard executes. The Raft log holds other
// transactions, and grows even without any.
func (n *node) Status() bench.Status {
	s := n.group.Status()
	s.Applied = n.scheduler.count
	s.Committed = s.Applied + uint64(len(n.scheduler.window))
	return s
}

// Step implements [step.Machine].
func (n *node) Step(in step.Input, out *step.Output) {
	n.clock.now += in.Ticks
	if in.Saved > 0 {
		n.recovery.onSaved()
	}
	for _, m := range in.Messages {
		if out.Failed = n.receive(m); out.Failed != nil {
			return
		}
	}
	in.Messages = n.toGroup
	n.group.Step(in, out)
	if out.Failed != nil {
		return
	}
	if n.group.Log().LeaderTerm() == 0 {
		n.leader = nil
	}

	n.feeds.feedLocally()
	n.scheduler.run()
	n.peers.onProgress(n.env.Self, progress{n.sequencer.sealed, n.scheduler.executed})
	n.feeds.push()
	n.feeds.repair()
	if n.clock.now >= n.roundAt {
		n.round()
	}
	n.recovery.save(out)

	if n.leader != nil {
		left := n.clock.ticksLeftInEpoch()
		out.Alarm = min(cmp.Or(out.Alarm, left), left)
	}
	out.Send = append(out.Send, n.outbox...)
	n.outbox = n.outbox[:0]
	n.toGroup = n.toGroup[:0]
}

func (n *node) receive(m step.Message) error {
	switch body := m.Body.(type) {
	case *feed:
		n.feeds.onFeed(m.Peer, body)
	case *subscribe:
		n.feeds.onSubscribe(m.Peer, body)
	case *report:
		n.peers.onReport(m.Peer, body)
	case checkpointRequest:
		n.recovery.onRequest(m.Peer, body)
	case *checkpointResponse:
		return n.recovery.onResponse(body)
	default:
		n.toGroup = append(n.toGroup, m)
	}
	return nil
}

func (n *node) round() {
	n.roundAt = n.clock.now + n.roundTicks
	n.peers.round()
	n.recovery.round()
	if n.leader != nil {
		n.leader.calls.expire(n.clock.now - raftshard.CallTimeout*n.env.ElectionTicks)
	}
}

// settled returns the last epoch of which the node needs nothing more, neither to execute it nor to answer its calls.
func (n *node) settled() uint64 {
	if n.leader == nil || len(n.leader.calls.pending) == 0 {
		return n.scheduler.executed
	}
	return min(n.scheduler.executed, n.leader.calls.pending[0].inEpoch-1)
}

func (n *node) send(to int, body any, size int) {
	n.outbox = append(n.outbox, step.Message{Peer: to, Body: body, Size: size})
}
