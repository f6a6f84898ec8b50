package raftshard

import "nines/adapters/replica/step"

// A relayHeader takes a message to the leader of a shard through the replicas of both shards. Each of them passes it on once.
type relayHeader struct {
	relayID
	from, to int  // shards
	unheard  bool // the sender misses the announcements of the receiver
	size     int
}

// A relayID orders the relayed messages of one shard.
type relayID struct{ term, seq uint64 }

// A relaySource is what a node knows about the relayed messages of one shard.
type relaySource struct {
	last    relayID
	seen    uint64 // bit i is set if the message i before the last has arrived
	unheard bool   // that shard's leader missed this node's announcements when it last sent something
}

// admit records a message, and reports whether it is new. One that is too old to tell counts as lost.
func (s *relaySource) admit(id relayID) bool {
	switch {
	case id.term < s.last.term:
		return false
	case id.term > s.last.term:
		s.seen = 0
		s.last = id
	case id.seq > s.last.seq:
		s.seen <<= id.seq - s.last.seq
		s.last = id
	}
	before := s.seen
	s.seen |= 1 << (s.last.seq - id.seq)
	return s.seen != before
}

// SendOrRelay is [Node.SendToLeader] for a protocol that must survive a broken link between two leaders. It relays the
// message while either of them misses the other's announcements. To notice a link that is broken only in one direction,
// both must send something in every heartbeat interval.
func (n *Node) SendOrRelay(shard int, body any, size int) {
	unheard := !n.router.reachable(&n.router.routes[shard])
	if !unheard && !n.relays[shard].unheard {
		n.SendToLeader(shard, body, size)
		return
	}
	id := relayID{n.leader.term, n.relays[n.shard].last.seq + 1}
	m := &ShardMessage{Body: body, relay: &relayHeader{id, n.shard, shard, unheard, size + step.Numbers(4)}}
	n.relays[n.shard].admit(id)
	n.relayTo(n.shard, m)
	n.relayTo(shard, m)
}

func (n *Node) onRelayed(m *ShardMessage) {
	h := m.relay
	source := &n.relays[h.from]
	if !source.admit(h.relayID) {
		return
	}
	if n.shard != h.to || n.leader == nil {
		n.relayTo(h.to, m)
		return
	}
	source.unheard = h.unheard
	n.leader.Receive(h.from, m.Body)
}

func (n *Node) relayTo(shard int, m *ShardMessage) {
	for to := n.firstOf(shard); to < n.firstOf(shard+1); to++ {
		if to != n.env.Self {
			n.send(to, m, m.relay.size)
		}
	}
}
