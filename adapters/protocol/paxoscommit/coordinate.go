package paxoscommit

import (
	"errors"
	"fmt"

	"nines/adapters/commit"
	"nines/bench"
)

// coordination is the coordinator's protocol state for one transaction.
type coordination struct {
	asked    nodeSet // nodes that were sent their part
	accepted nodeSet // nodes that have accepted all votes in ballot 0
	decided  bool
	commit   bool
	retry    bool    // the transaction lost a lock conflict and will be retried
	err      error   // error to return to the client
	over     nodeSet // nodes at which the transaction has finished
	sent     int     // tick of the last send or retransmission
}

func coordinationOf(o *commit.Open) *coordination { return o.Protocol.(*coordination) }

var (
	errUndecided   = fmt.Errorf("it was given up before all participants had prepared: %w", bench.ErrAborted)
	errResultsLost = errors.New("it was committed, but its results were lost: the outcome is unknown")
)

// Begin implements [commit.Protocol].
func (m *rules) Begin(o *commit.Open) {
	o.Protocol = &coordination{sent: m.Now()}
	if m.floor == 0 {
		m.floor = m.Low()
	}
	m.learnLow(m.self, m.Low(), m.floor)
	wide := m.anySuspected(o.Txn)
	// The coordinator prepares its own part first: if that is refused, no other node need be contacted.
	if i := o.Index(m.self); i >= 0 {
		m.sendRequest(o, i, wide)
	}
	for i, p := range o.Txn.Participants {
		if p != m.self && !coordinationOf(o).decided {
			m.sendRequest(o, i, wide)
		}
	}
}

// sendRequest asks participant i to prepare.
func (m *rules) sendRequest(o *commit.Open, i int, wide bool) {
	coordinationOf(o).asked.add(o.Txn.Participants[i])
	m.send(o.Txn.Participants[i], &request{
		Part: o.Parts[i], Low: m.lows[m.self], floor: m.floors[m.self], wide: wide,
	})
}

// anySuspected reports whether one of the first F+1 acceptors is suspected to be down.
func (m *rules) anySuspected(t *commit.Txn) bool {
	for _, a := range m.acceptors(t)[:m.f+1] {
		if m.suspects[a] > m.Now() {
			return true
		}
	}
	return false
}

// onRefusal aborts the transaction. This is safe in every ballot: the participant will never propose
// Prepared in ballot 0, which is the only way for its instance to choose Prepared.
func (m *rules) onRefusal(r *refusal) {
	o := m.Opened(r.vote.ID.Seq)
	if o == nil || r.vote.ID.Node != m.self || coordinationOf(o).decided {
		return
	}
	coordinationOf(o).retry = r.vote.GaveWay
	coordinationOf(o).over.add(r.from)
	m.decide(o, false, fmt.Errorf("at node %s: %w", m.Config().Members[r.from], r.vote.Err()))
}

// onAllAccepted counts the acceptors that have all votes of ballot 0.
func (m *rules) onAllAccepted(from int, id commit.ID) {
	o := m.Opened(id.Seq)
	if o == nil || id.Node != m.self || coordinationOf(o).decided {
		return
	}
	c := coordinationOf(o)
	c.accepted.add(from)
	if c.accepted.len() > m.f {
		m.Reached(Voted, o.Txn)
		m.Reached(Decided, o.Txn)
		m.decide(o, true, nil)
	}
}

// decide records the final outcome and announces it.
func (m *rules) decide(o *commit.Open, committed bool, err error) {
	c := coordinationOf(o)
	if c.decided {
		return
	}
	c.decided, c.commit, c.sent = true, committed, m.Now()
	m.campaigns.drop(o.Txn.ID)
	c.err = err
	if committed {
		c.err = errResultsLost // the client gets this error unless all results arrive
		m.answerFound(o)
	} else if !c.retry {
		m.Answer(o, err)
	}
	for _, p := range o.Txn.Participants {
		if !c.asked.has(p) {
			c.over.add(p)
		}
	}
	m.sendOutcome(o)
	m.maybeClose(o)
}

// decided handles an outcome that was chosen in a higher ballot.
func (m *rules) decided(o *commit.Open, committed bool) {
	var err error
	if !committed {
		err = errUndecided
	}
	m.decide(o, committed, err)
}

// answerFound replies to the client of a committed transaction once all its results have arrived.
// Results travel with the votes, which can reach the coordinator after the transaction is known to have
// committed.
func (m *rules) answerFound(o *commit.Open) {
	c := coordinationOf(o)
	if !c.decided || !c.commit {
		return
	}
	for _, f := range o.Found {
		if f == nil {
			return
		}
	}
	c.err = nil
	m.Answer(o, nil)
}

// sendOutcome sends the outcome to the participants at which the transaction has not finished.
func (m *rules) sendOutcome(o *commit.Open) {
	c := coordinationOf(o)
	for _, p := range o.Txn.Participants {
		if !c.over.has(p) {
			m.send(p, &outcome{o.Txn.ID, c.commit, c.retry})
		}
	}
}

// overAt records that one of this coordinator's transactions has finished at a node.
func (m *rules) overAt(node int, id commit.ID, reported bool) {
	o := m.Opened(id.Seq)
	if o == nil || id.Node != m.self || len(o.Parts) < 2 {
		return
	}
	c := coordinationOf(o)
	if !c.decided || o.Index(node) < 0 {
		return
	}
	c.over.add(node)
	c.retry = c.retry && !reported
	m.maybeClose(o)
}

// maybeClose closes or retries a transaction that has finished at all participants.
func (m *rules) maybeClose(o *commit.Open) {
	c := coordinationOf(o)
	switch {
	case c.over.len() < len(o.Parts) || m.Opened(o.Txn.ID.Seq) != o:
	case c.retry && m.Again(o):
	default:
		m.Answer(o, c.err)
		m.Close(o)
	}
}

// tickOpen retransmits messages that may have been lost, and starts a higher ballot for transactions
// that take too long.
func (m *rules) tickOpen() {
	for o := range m.AllOpen {
		c := coordinationOf(o)
		switch waited := m.Now() - c.sent; {
		case c.retry && m.Now()-o.Began >= m.heartbeat: // stop waiting to retry the transaction: a participant is unreachable
			c.retry = false
			m.Answer(o, c.err)
		case c.decided:
			if waited >= m.election/2 {
				c.sent = m.Now()
				m.Answer(o, c.err)
				m.sendOutcome(o)
			}
		case m.Now()-o.Began >= m.election*3/4:
			m.campaign(o.Txn)
		case waited >= 2*m.heartbeat:
			c.sent = m.Now()
			m.resendRequests(o)
		}
	}
}

// resendRequests resends the request to participants whose votes this node has not seen. If it has seen
// all votes, another acceptor must be silent, and it resends to every participant.
func (m *rules) resendRequests(o *commit.Open) {
	e := m.acceptor.entries[o.Txn.ID]
	all := e != nil && e.missing() == 0
	if all {
		for _, a := range m.acceptors(o.Txn)[:m.f+1] {
			if a != m.self && !coordinationOf(o).accepted.has(a) {
				m.suspects[a] = m.Now() + 2*m.election
			}
		}
	}
	for i := range o.Parts {
		if all || e == nil || !e.votes[i].cast {
			m.sendRequest(o, i, true)
		}
	}
}
