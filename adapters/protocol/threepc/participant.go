package threepc

import "nines/adapters/commit"

// Granted implements [commit.Protocol].
func (m *rules) Granted(l *commit.Local) { m.WhenDurable(preparedDurable{l}) }

// Refused implements [commit.Protocol].
func (m *rules) Refused(t *commit.Txn, err error) { m.sendVote(commit.Refusal(t.ID, err)) }

func (m *rules) sendVote(v *commit.Vote) {
	if v.ID.Node == m.self {
		m.vote(m.self, v)
		return
	}
	m.Send(v.ID.Node, v, v.WireSize())
}

// prepared votes yes once l's prepare record is durable.
func (m *rules) prepared(l *commit.Local) {
	if !l.Prepared() {
		return // the transaction was aborted during the fsync
	}
	l.Protocol, l.Asked = voted, m.Now()
	m.Reached(Prepared, l.Txn)
	m.sendVote(l.Vote())
}

// prepare handles a prepare request, which may be a duplicate.
func (m *rules) prepare(p *commit.Prepare) {
	id := p.Txn.ID
	if l := m.Local(id); l != nil {
		if l.Protocol >= voted && !l.Recovered { // a restart loses the part's results
			m.sendVote(l.Vote())
		}
		return
	}
	if over, committed := m.Over(id); over {
		if !committed {
			m.sendVote(commit.Refusal(id, errFinished))
		}
		return
	}
	m.Prepare(p)
}

// precommit precommits l for the coordinator or the termination leader, and acknowledges that once it is
// durable.
func (m *rules) precommit(l *commit.Local, from int) {
	l.Asked = m.Now()
	if l.Protocol < precommitPending {
		l.Protocol = precommitPending
		m.Append(recordPrecommit, commit.AppendID(nil, l.Txn.ID))
	}
	m.WhenDurable(precommittedDurable{l, from})
}

// precommitted acknowledges a precommit once l's precommit record is durable.
func (m *rules) precommitted(l *commit.Local, from int) {
	if !l.Prepared() {
		return
	}
	if l.Protocol == precommitPending {
		l.Protocol = precommitted
		m.Reached(Precommitted, l.Txn)
	}
	r := report{ID: l.Txn.ID, State: statePrecommit, Recovered: l.Recovered}
	if from == m.self {
		m.collect(m.self, r)
		return
	}
	m.Send(from, r, commit.AboutSize)
}

// learn applies a transaction's outcome, from the coordinator or another participant.
func (m *rules) learn(d decision) {
	delete(m.terminations, d.ID)
	if o := m.Opened(d.ID.Seq); o != nil && d.ID.Node == m.self {
		m.onState(m.self, o, outcomeState(d.Commit))
		return
	}
	l := m.Local(d.ID)
	switch {
	case l == nil || !l.Prepared():
		if !d.Commit {
			m.Withdraw(d.ID)
		}
	case d.Commit:
		m.Commit(l)
	default:
		m.Abort(l)
	}
	switch {
	case d.ID.Node == m.self || d.ReadOnly:
	case d.Retry:
		m.Send(d.ID.Node, ack{d.ID}, commit.AboutSize)
	default:
		m.SendWhenDurable(d.ID.Node, ack{d.ID}, commit.AboutSize)
	}
}

func outcomeState(commits bool) state {
	if commits {
		return stateCommitted
	}
	return stateAborted
}

// answer reports this node's state to another node.
func (m *rules) answer(to int, q query) {
	r := report{ID: q.ID}
	if o := m.Opened(q.ID.Seq); o != nil && q.ID.Node == m.self {
		r.State = coordinationOf(o).state()
		m.Send(to, r, commit.AboutSize)
		return
	}
	l := m.Local(q.ID)
	over, committed := m.Over(q.ID)
	switch {
	case !q.Participant:
		r.State = stateUnknown
	case l != nil && l.Prepared():
		r.State, r.Recovered = localState(l), l.Recovered
	case over:
		r.State = outcomeState(committed)
		m.SendWhenDurable(to, r, commit.AboutSize)
		return
	default:
		m.Renounce(q.ID) // no commit is possible without this node's vote, which it now never gives
		r.State = stateAborted
		m.SendWhenDurable(to, r, commit.AboutSize)
		return
	}
	m.Send(to, r, commit.AboutSize)
}

// state returns the state that the coordinator reports.
func (c *coordination) state() state {
	switch c.phase {
	case committing:
		return stateCommitted
	case aborting:
		return stateAborted
	default:
		return stateUndecided
	}
}

// localState returns the durable state of a part.
func localState(l *commit.Local) state {
	if l.Protocol == precommitted {
		return statePrecommit
	}
	return stateWait
}
