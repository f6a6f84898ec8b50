package raftshard

// A drain precedes a leadership transfer. The leader finishes the requests that it has started, whose outcome would
// otherwise be unknown, and starts no others.
type drain struct {
	successor int // within the shard
	until     int // tick at which the transfer begins in any case
}

func (n *Node) onTransferRequest(to int) {
	successor := to % n.replicas
	switch {
	case n.shardOf(to) != n.shard:
	case n.leader == nil: // it may have been elected a moment ago
		n.log.Transfer(successor)
	default:
		n.leader.drain = &drain{successor: successor, until: n.now + n.env.ElectionTicks/2}
	}
}

func (n *Node) transferIfDrained() {
	l := n.leader
	if l.drain != nil && (n.served.running == 0 || n.now >= l.drain.until) {
		n.log.Transfer(l.drain.successor)
		l.drain = nil
	}
}
