package twopc

import "nines/adapters/commit"

// Granted implements [commit.Protocol]. The coordinator's own part needs no fsync, because the decision
// record follows it in the same log, unless the commit is parallel.
func (m *rules) Granted(l *commit.Local) {
	if l.Txn.ID.Node != m.self || m.cfg.Parallel {
		m.WhenDurable(preparedDurable{l})
		return
	}
	l.Protocol = voted
	m.vote(m.self, l.Vote())
}

// Refused implements [commit.Protocol].
func (m *rules) Refused(t *commit.Txn, err error) {
	m.sendVote(t.ID, commit.Refusal(t.ID, err))
}

func (m *rules) sendVote(id commit.ID, v *commit.Vote) {
	if id.Node == m.self {
		m.vote(m.self, v)
		return
	}
	m.Send(id.Node, v, v.WireSize())
}

// prepared votes yes once l's prepare record is durable.
func (m *rules) prepared(l *commit.Local) {
	if !l.Prepared() {
		return // the transaction was aborted during the fsync
	}
	l.Protocol = voted
	if l.Txn.ID.Node != m.self {
		m.Reached(Prepared, l.Txn)
	}
	m.sendVote(l.Txn.ID, l.Vote())
}

// prepare handles a prepare request, which may be a duplicate.
func (m *rules) prepare(p *commit.Prepare) {
	id := p.Txn.ID
	if l := m.Local(id); l != nil {
		switch {
		case l.Protocol == voted && !l.Recovered: // a restart loses the part's results
			m.sendVote(id, l.Vote())
		case l.Recovered && m.cfg.Replicated: // a leadership transfer is much shorter than the coordinator's timeout
			m.sendVote(id, commit.Refusal(id, errResultsLost))
		}
		return
	}
	if over, committed := m.Over(id); over {
		if !committed {
			m.sendVote(id, commit.Refusal(id, errFinished))
		}
		return
	}
	m.Prepare(p)
}

// learn applies a transaction's outcome, from the coordinator or another participant.
func (m *rules) learn(d decision) {
	l := m.Local(d.ID)
	switch {
	case l == nil || !l.Prepared():
		if !d.Commit {
			m.Withdraw(d.ID)
		}
		m.acknowledge(d, false)
	case d.Commit:
		m.Commit(l)
		m.acknowledge(d, l.ReadOnly())
	default:
		m.Abort(l)
		m.acknowledge(d, l.ReadOnly())
	}
}

// acknowledge lets the coordinator forget the transaction once the outcome is durable here. Read-only
// parts and presumed aborts need no acknowledgement. Before a retry, the coordinator waits only for the
// locks to be released, so that acknowledgement needs no fsync.
func (m *rules) acknowledge(d decision, readOnly bool) {
	switch {
	case d.ID.Node == m.self:
	case d.Retry:
		m.Send(d.ID.Node, ack{d.ID}, commit.AboutSize)
	case !readOnly && (d.Commit || !m.cfg.PresumeAbort):
		m.SendWhenDurable(d.ID.Node, ack{d.ID}, commit.AboutSize)
	}
}

// sendInquiries asks for the outcome of in-doubt parts. It polls the coordinator every heartbeat
// interval, and after an election timeout also the other participants (cooperative termination). A replicated
// coordinator does not need their help.
func (m *rules) sendInquiries() {
	heartbeat, election := m.Config().HeartbeatTicks, m.Config().ElectionTicks
	for l := range m.InDoubt {
		if m.Now()-l.Asked < heartbeat || l.Txn.ID.Node == m.self {
			continue
		}
		l.Asked = m.Now()
		ask := inquiry{l.Txn.ID}
		m.Send(l.Txn.ID.Node, ask, commit.AboutSize)
		if m.cfg.Replicated || m.Now()-l.Since() < election {
			continue
		}
		for _, p := range l.Txn.Participants {
			if p != m.self && p != l.Txn.ID.Node {
				m.Send(p, ask, commit.AboutSize)
			}
		}
	}
}

// inquire answers an in-doubt participant if this node knows or can decide the outcome.
func (m *rules) inquire(from int, id commit.ID) {
	if id.Node == m.self {
		m.inquireCoordinator(from, id)
		return
	}
	l := m.Local(id)
	if l != nil && l.Prepared() {
		return // this node is in doubt too
	}
	over, committed := m.Over(id)
	if !over {
		// No commit is possible without this node's vote, which it now never gives.
		m.Renounce(id)
	}
	m.SendWhenDurable(from, decision{ID: id, Commit: committed}, commit.AboutSize)
}
