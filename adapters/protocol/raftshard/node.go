package raftshard

import (
	"cmp"
	"fmt"

	"nines/adapters/protocol/raft"
	"nines/adapters/replica/step"
	"nines/bench"
)

// A Node is one replica of one shard. It implements [step.Machine].
type Node struct {
	env      step.Config
	replicas int
	shards   []string // their names
	shard    int      // the one that this node belongs to
	now      int      // ticks since the start

	log    *raft.Log
	state  *shardState
	router router
	relays []relaySource // by shard
	leader *leadership   // nil unless the node leads its shard
	served *served       // the requests of the last term that the node has led

	out    *step.Output   // output of the current Step
	toRaft []step.Message // its messages for Raft
	others []step.Message // and the rest
	outbox []step.Message // what it sends, except for Raft
}

// leadership is the state of a node for the term that it leads.
type leadership struct {
	Leader
	term       uint64
	announceAt int
	drain      *drain // nil unless a leadership transfer is about to begin
}

// NewNode returns a node with the protocol that open creates for it.
func NewNode(cfg Config, env step.Config, open func(*Node) (Protocol, error)) (*Node, error) {
	err := cfg.Validate(len(env.Members))
	if err != nil {
		return nil, err
	}
	n := &Node{env: env, replicas: cfg.Replicas, shard: env.Self / cfg.Replicas}
	for i := range len(env.Members) / cfg.Replicas {
		n.shards = append(n.shards, fmt.Sprintf("s%d", i+1))
	}
	n.router = newRouter(n, cfg)
	n.relays = make([]relaySource, len(n.shards))

	n.state = &shardState{now: n.Now, received: make(map[uint64]int)}
	if n.state.protocol, err = open(n); err != nil {
		return nil, err
	}

	inGroup := env
	inGroup.Self = env.Self % n.replicas
	inGroup.Members = env.Members[n.firstOf(n.shard):n.firstOf(n.shard+1)]
	n.log, err = raft.NewLog(cfg.Raft, inGroup, n.state)
	return n, err
}

func (n *Node) firstOf(shard int) (member int) { return shard * n.replicas }
func (n *Node) shardOf(member int) (shard int) { return member / n.replicas }

// Recover implements [step.Machine].
func (n *Node) Recover(s step.Stable) error { return n.log.Recover(s) }

// Status implements [step.Machine].
func (n *Node) Status() bench.Status {
	s := n.log.Status()
	committed := n.state.protocol.Status()
	s.InDoubt = committed.InDoubt
	s.Locks = committed.Locks
	return s
}

// Step implements [step.Machine].
func (n *Node) Step(in step.Input, out *step.Output) {
	n.out = out
	n.now += in.Ticks
	n.separate(in.Messages)
	n.log.BeginStep(step.Input{Ticks: in.Ticks, Messages: n.toRaft, Saved: in.Saved}, out)
	n.followTerm()
	for _, m := range n.others {
		n.receive(m.Peer, m.Body)
	}
	for i := range in.Calls {
		n.router.add(&in.Calls[i])
	}
	if in.Ticks > 0 {
		n.router.tick()
	}
	if n.leader != nil {
		n.leader.Step()
		n.announce()
		n.transferIfDrained()
	}
	n.log.EndStep()

	n.state.noteReceived(out.Records, n.now)
	n.renumber(out.Send)
	n.renumber(out.After)
	out.Send = append(out.Send, n.outbox...)
	out.Failed = cmp.Or(out.Failed, n.state.err)
	n.outbox = n.outbox[:0]
	n.out = nil
}

// separate fills toRaft and others. Raft numbers the nodes within the shard.
func (n *Node) separate(messages []step.Message) {
	n.toRaft = n.toRaft[:0]
	n.others = n.others[:0]
	for _, m := range messages {
		switch m.Body.(type) {
		case announcement, *ShardMessage, *request, *Response, TransferRequest:
			n.others = append(n.others, m)
		default:
			m.Peer -= n.firstOf(n.shard)
			n.toRaft = append(n.toRaft, m)
		}
	}
}

// renumber addresses the messages of Raft to members of the whole cluster.
func (n *Node) renumber(messages []step.Message) {
	for i := range messages {
		messages[i].Peer += n.firstOf(n.shard)
	}
}

// followTerm starts and stops a Leader as the node gains and loses the leadership.
func (n *Node) followTerm() {
	term := n.log.LeaderTerm()
	if n.leader != nil && n.leader.term != term {
		n.leader = nil
		n.served.end()
	}
	if n.leader != nil || term == 0 {
		return
	}
	leader, err := n.state.protocol.Lead(term)
	if err != nil {
		n.out.Failed = fmt.Errorf("lead term %d: %w", term, err)
		return
	}
	n.leader = &leadership{Leader: leader, term: term}
	n.served = &served{node: n, term: term, byRouter: make(map[uint64]*routerRequests)}
}

// announce tells all nodes about the leader.
func (n *Node) announce() {
	l := n.leader
	if !l.Ready() || n.now < l.announceAt {
		return
	}
	l.announceAt = n.now + n.env.HeartbeatTicks
	for to := range n.env.Members {
		n.send(to, announcement{l.term}, step.Numbers(1))
	}
}

func (n *Node) receive(from int, body any) {
	switch m := body.(type) {
	case announcement:
		n.router.onAnnouncement(from, m.Term)
	case *Response:
		n.router.onResponse(from, m)
	case *request:
		if n.served != nil && n.served.term == m.Term {
			n.served.onRequest(from, m)
		}
	case *ShardMessage:
		n.onShardMessage(n.shardOf(from), m)
	case TransferRequest:
		n.onTransferRequest(m.To)
	}
}

func (n *Node) onShardMessage(shard int, m *ShardMessage) {
	if m.relay != nil {
		n.onRelayed(m)
		return
	}
	if l := n.leader; l != nil && (m.Term == l.term || m.Term == anyTerm) {
		n.relays[shard].unheard = false
		l.Receive(shard, m.Body)
	}
}

func (n *Node) send(to int, body any, size int) {
	n.outbox = append(n.outbox, step.Message{Peer: to, Body: body, Size: size})
}
