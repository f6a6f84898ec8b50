package raft

// A lease is the time in which a leader knows that it has no successor (thesis, 6.4.1). It begins when a heartbeat is
// sent that a majority then acknowledges.
type lease struct {
	until            uint64 // tick at which it expires
	round, extendsTo uint64 // the heartbeat round that will extend it
	revoked          bool   // a timeoutNow has been sent, which lets a successor be elected at any time
}

// Leased reports whether a leader may serve reads without confirming its leadership. That needs Config.Lease, and is
// safe while no clock jumps or runs over 25% faster than another.
func (l *Log) Leased() bool {
	n := l.n
	if !n.cfg.Lease || n.lead.lease.revoked {
		return false
	}
	n.extendLease()
	return n.now < n.lead.lease.until
}

// extendLease reports whether the awaited round has been acknowledged.
func (n *node) extendLease() bool {
	l := &n.lead.lease
	if n.majority(roundOf) < l.round {
		return false
	}
	l.until = l.extendsTo
	return true
}

// renewLease is called at the start of a heartbeat round.
func (n *node) renewLease() {
	if n.cfg.Lease && n.extendLease() {
		n.lead.lease.round = n.lead.round
		n.lead.lease.extendsTo = n.now + (n.minTimeout-1)*4/5 // a follower's first tick may be almost over
	}
}

// mayHaveGrantedLease is also true just after a restart, when heardAt is 0.
func (n *node) mayHaveGrantedLease() bool { return n.cfg.Lease && n.now < n.heardAt+n.minTimeout }
