package epaxos

import (
	"slices"

	"nines/adapters/replica"
)

type stage uint8

const (
	preAccepting stage = iota
	accepting
	recovering
	validating
	waiting
)

// An attempt is this node's effort to commit an instance in the instance's promised ballot.
type attempt struct {
	in        *instance
	stage     stage
	responded nodeSet // in this stage
	deps      deps    // the value so far
	matching  int     // nodes that pre-accepted exactly the proposed dependencies
	beganAt   int     // tick at which the stage began
	resendAt  int
	recovery  *recovery // nil in ballot 0
}

func (n *node) begin(in *instance, s stage) *attempt {
	a := &attempt{in: in}
	in.attempt = a
	n.attempts = append(n.attempts, a)
	n.enter(a, s)
	return a
}

func (n *node) enter(a *attempt, s stage) {
	a.stage = s
	a.responded = nodeSet{}
	a.beganAt = n.now
	a.resendAt = n.now + n.env.HeartbeatTicks
}

// propose starts the next instance of this node's row.
func (n *node) propose(r *request, c *command) {
	in := n.instance(id{n.self, n.rows[n.self].top + 1})
	in.request = r
	d := n.dependencies(c)
	n.preAccept(in, c, d, d)
	a := n.begin(in, preAccepting)
	a.deps = d
	a.matching = 1 // this node's own vote becomes durable with the decision at the latest
	n.synced.add(n.self, message{kind: msgPreAcceptOK, id: in.id, deps: d})
	if in.index <= n.reservation.durable {
		n.send.broadcast(n.self, a.request())
	} else {
		n.synced.broadcast(n.self, a.request())
	}
}

// request returns the message that the current stage sends.
func (a *attempt) request() message {
	m := message{id: a.in.id, ballot: a.in.promised}
	switch a.stage {
	case preAccepting:
		m.kind, m.deps = msgPreAccept, a.in.proposed
	case accepting:
		m.kind, m.deps = msgAccept, a.deps
	case validating:
		m.kind, m.deps = msgValidate, a.deps
	case recovering, waiting:
		m.kind = msgRecover
	}
	if !m.deps.noop() {
		m.payload = a.in.payload()
	}
	return m
}

func (n *node) onResponse(from int, a *attempt, m *message) {
	if a == nil || m.ballot != a.in.promised || a.responded.has(from) {
		return
	}
	switch {
	case m.kind == msgPreAcceptOK && a.stage == preAccepting:
		n.onPreAcceptOK(from, a, m.deps)
	case m.kind == msgAcceptOK && a.stage == accepting:
		a.responded.add(from)
		if a.responded.len() == n.quorums.slow {
			n.announce(a.in, a.deps)
		}
	case m.kind == msgRecoverOK && a.stage == recovering:
		n.onRecoverOK(from, a, m.report.vote)
	case m.kind == msgRecoverOK && a.stage != accepting:
		n.onLateRecoverOK(from, a, m.report.vote)
	case m.kind == msgValidateOK && a.stage == validating:
		n.onValidateOK(from, a, m.report)
	}
}

func (n *node) onPreAcceptOK(from int, a *attempt, d deps) {
	a.responded.add(from)
	a.deps = a.deps.union(d)
	if from != n.self && slices.Equal(d, a.in.proposed) {
		a.matching++
	}
	switch {
	case a.matching >= n.quorums.fast:
		n.takeFastPath(a)
	case a.responded.len() < n.quorums.slow:
	case slices.Equal(a.deps, a.in.proposed) && n.connected() >= n.quorums.fast:
		a.resendAt = n.now + n.env.HeartbeatTicks // the rest of a fast quorum has this long
	default:
		n.takeSlowPath(a, a.deps)
	}
}

// takeFastPath commits after one local fsync. Recovery chooses a no-op if the initial coordinator has only pre-accepted,
// so nobody may learn of a decision that a power loss could erase. If the fsync is slow, the retransmission turns the
// attempt into a slow path with the same value.
func (n *node) takeFastPath(a *attempt) {
	a.deps = a.in.proposed
	n.enter(a, accepting)
	n.accept(a.in, 0, a.deps)
	n.synced.add(n.self, message{kind: msgDurable, id: a.in.id, deps: a.deps})
}

// takeSlowPath asks all nodes to accept a value.
func (n *node) takeSlowPath(a *attempt, d deps) {
	var haveCommand nodeSet
	if a.stage == preAccepting {
		haveCommand = a.responded
	}
	a.deps = d
	n.enter(a, accepting)
	for to := range n.peers {
		m := a.request()
		if haveCommand.has(to) {
			m.payload = nil
		}
		if to == n.self {
			n.onAccept(to, a.in, &m)
		} else {
			n.send.add(to, m)
		}
	}
}

// announce commits a chosen value on all nodes. Nobody waits for an fsync, because recovery would find the same value.
func (n *node) announce(in *instance, d deps) {
	if len(n.out.Points) == 0 {
		point := replica.Point{Name: pointDecided, Txn: in.index, Coordinator: n.env.Members[n.self], Participants: n.env.Members}
		n.out.Points = append(n.out.Points, point)
	}
	n.commit(in, d)
	n.log(in)
	n.send.broadcast(n.self, message{kind: msgCommit, id: in.id, deps: d})
}
