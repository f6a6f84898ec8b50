package epaxos

import "nines/adapters/replica/step"

// The handlers in this file get only instances that are not committed, and no request below the promised ballot.

// promise joins a ballot, if it is higher, and ends this node's attempt in a lower one.
func (n *node) promise(in *instance, b step.Ballot) {
	if b > in.promised {
		in.promised = b
		in.attempt = nil
		in.activeAt = n.now
	}
}

func (n *node) onPreAccept(in *instance, m *message) error {
	if in.phase == initial && in.command == nil {
		c, err := n.store.decode(m.payload)
		if err != nil {
			return err
		}
		n.preAccept(in, c, m.deps, m.deps.union(n.dependencies(c)))
	}
	if in.phase == preAccepted && !n.rejoining() {
		n.synced.add(in.row, message{kind: msgPreAcceptOK, id: in.id, deps: in.deps})
	}
	return nil
}

func (n *node) preAccept(in *instance, c *command, proposed, known deps) {
	in.vote = vote{phase: preAccepted, proposed: proposed, deps: known}
	n.index(in, c)
	n.log(in)
}

func (n *node) onAccept(from int, in *instance, m *message) {
	n.accept(in, m.ballot, m.deps)
	n.synced.add(from, message{kind: msgAcceptOK, id: in.id, ballot: m.ballot})
}

func (n *node) accept(in *instance, b step.Ballot, d deps) {
	if in.phase == accepted && in.acceptedIn == b {
		return
	}
	n.promise(in, b)
	in.phase = accepted
	in.acceptedIn = b
	in.deps = d
	in.activeAt = n.now
	n.log(in)
}

func (n *node) onCommit(from int, in *instance, m *message) {
	if in.command == nil && !m.deps.noop() {
		n.send.add(from, message{kind: msgQuery, id: in.id})
		return
	}
	if in.attempt != nil { // the other nodes rely on this one to finish the instance
		n.send.broadcast(n.self, message{kind: msgCommit, id: in.id, deps: m.deps})
	}
	n.commit(in, m.deps)
	n.log(in)
}

// commit sets the decision of an instance.
func (n *node) commit(in *instance, d deps) {
	in.vote = vote{phase: committed, deps: d}
	in.attempt = nil
	r := &n.rows[in.row]
	r.lastCommitted = max(r.lastCommitted, in.index)
	n.graph.ready = append(n.graph.ready, in)
	n.graph.open(&in.decision)
}

// commitMessage returns the decision for a node that may not know the command.
func (in *instance) commitMessage() message {
	m := message{kind: msgCommit, id: in.id, deps: in.deps}
	if !in.deps.noop() {
		m.payload = in.payload()
	}
	return m
}

func (n *node) onRecover(from int, in *instance, m *message) {
	n.promise(in, m.ballot)
	n.log(in)
	n.synced.add(from, message{kind: msgRecoverOK, id: in.id, ballot: m.ballot, payload: in.payload(), report: &report{vote: in.vote}})
}

func (n *node) onValidate(from int, in *instance, m *message) {
	in.proposed = m.deps
	n.log(in)
	invalid, suspects := n.unordered(in, m.deps)
	n.synced.add(from, message{kind: msgValidateOK, id: in.id, ballot: m.ballot, report: &report{invalid: invalid, suspects: suspects}})
}
