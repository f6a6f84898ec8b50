package epaxos

import (
	"fmt"

	"nines/adapters/replica/step"
	"nines/bench"
)

// A node is one member of the cluster.
type node struct {
	env     step.Config
	planted bug
	self    int
	quorums quorums
	now     int // in ticks

	rows  []row
	store *store
	graph graph

	requests    requests
	attempts    []*attempt // oldest first; some may have ended
	reservation reservation
	snapshots   snapshots
	catchUp     catchUp
	peers       []peer
	heartbeatAt int

	out    *step.Output // of the current step
	send   outbox       // leaves at once
	synced outbox       // leaves when the log is durable
}

func newNode(env step.Config, planted bug) *node {
	size := len(env.Members)
	n := &node{
		env: env, planted: planted, self: env.Self, quorums: quorumsOf(size),
		rows: make([]row, size), store: newStore(size), peers: make([]peer, size),
		send: make(outbox, size), synced: make(outbox, size),
	}
	n.requests.recent = map[uint64]*request{}
	for r := range size {
		n.rows[r] = row{instances: map[uint64]*instance{}, gaps: map[uint64]*gate{}}
		n.peers[r].last = &heartbeat{hearsYou: true, quorate: true}
	}
	return n
}

// Status implements [step.Machine]. There is no log position, so Applied is the number of writes to keys.
func (n *node) Status() bench.Status {
	s := bench.Status{Up: true, Leader: n.env.Members[n.self], Committed: n.store.applied, Applied: n.store.applied, Digest: n.store.digest}
	for r := range n.rows {
		s.InDoubt += int(n.rows[r].top - n.rows[r].decided)
	}
	return s
}

// Step implements [step.Machine].
func (n *node) Step(in step.Input, out *step.Output) {
	n.out = out
	n.now += in.Ticks
	if err := n.receiveAll(in.Messages); err != nil {
		out.Failed = fmt.Errorf("epaxos: %w", err)
		return
	}
	n.executeReady()
	if in.Ticks > 0 {
		n.tick()
	}
	for i := range in.Calls {
		n.admit(&in.Calls[i])
	}
	n.proposeQueued()
	n.flush()
	if in.Saved != 0 {
		n.compact()
	} else {
		n.maybeSnapshot()
	}
	n.out = nil
}

func (n *node) flush() {
	n.out.Send = n.send.flush(n.out.Send, n.env.Batch)
	n.out.After = n.synced.flush(n.out.After, n.env.Batch)
}

func (n *node) receiveAll(messages []step.Message) error {
	for _, m := range messages {
		n.peers[m.Peer].heardAt = n.now
		switch body := m.Body.(type) {
		case batch:
			for i := range body {
				if err := n.receive(m.Peer, &body[i]); err != nil {
					return err
				}
			}
		case reserved:
			n.reservation.durable = max(n.reservation.durable, uint64(body))
		case *heartbeat:
			n.onHeartbeat(m.Peer, body)
		case *fetch:
			n.onFetch(m.Peer, body)
		case *fetched:
			n.onFetched(body)
		}
	}
	return n.install()
}

func (n *node) receive(from int, m *message) error {
	in := n.instance(m.id)
	if in == nil { // a heartbeat will tell the sender if it needs the snapshot
		return nil
	}
	isRequest := m.kind == msgPreAccept || m.kind == msgAccept || m.kind == msgRecover || m.kind == msgValidate
	if in.phase == committed {
		if isRequest || m.kind == msgQuery {
			n.send.add(from, in.commitMessage())
		}
		return nil
	}
	if isRequest && m.ballot < in.promised {
		n.send.add(from, message{kind: msgRefuse, id: in.id, ballot: in.promised})
		return nil
	}
	if m.kind == msgPreAccept {
		return n.onPreAccept(in, m)
	}
	if err := n.learn(in, m.payload); err != nil {
		return err
	}
	switch m.kind {
	case msgAccept:
		n.onAccept(from, in, m)
	case msgCommit:
		n.onCommit(from, in, m)
	case msgRecover:
		n.onRecover(from, in, m)
	case msgValidate:
		n.onValidate(from, in, m)
	case msgWaiting:
		in.backed = true
	case msgRefuse:
		n.promise(in, m.ballot)
	case msgDurable:
		n.announce(in, m.deps)
	default:
		n.onResponse(from, in.attempt, m)
	}
	return nil
}
