package threepc

import (
	"nines/adapters/commit"
)

// commit decides to commit, once all live participants have precommitted.
func (m *rules) commit(o *commit.Open) {
	c := coordinationOf(o)
	if !c.readOnly {
		m.Reached(Decided, o.Txn)
	}
	m.enter(o, committing)
	m.Answer(o, nil)
	m.finishOwn(o, true)
	m.sendPhase(o)
	m.finish(o)
}

// abort decides to abort. Participants that were never sent their part are not notified.
func (m *rules) abort(o *commit.Open, err error) {
	c := coordinationOf(o)
	c.err, c.readOnly = err, false
	m.enter(o, aborting)
	for i, asked := range c.asked {
		c.done[i] = !asked
	}
	if !c.retry {
		m.Answer(o, err)
	}
	m.finishOwn(o, false)
	m.sendPhase(o)
	m.finish(o)
}

// finishOwn commits or aborts the coordinator's own part.
func (m *rules) finishOwn(o *commit.Open, commits bool) {
	i := o.Index(m.self)
	if i < 0 {
		return
	}
	c, l := coordinationOf(o), m.Local(o.Txn.ID)
	switch {
	case l == nil:
		c.done[i] = true
		return
	case !l.Prepared():
		m.Withdraw(o.Txn.ID)
		c.done[i] = true
		return
	case commits:
		m.Commit(l)
	default:
		m.Abort(l)
	}
	if c.done[i] = c.readOnly || c.retry; !c.done[i] {
		m.WhenDurable(ownDurable{o.Txn.ID})
	}
}

// ended handles a participant's acknowledgement of the outcome.
func (m *rules) ended(from int, id commit.ID) {
	o := m.Opened(id.Seq)
	if o == nil || id.Node != m.self {
		return
	}
	if i := o.Index(from); i >= 0 && coordinationOf(o).phase >= committing {
		coordinationOf(o).done[i] = true
		m.finish(o)
	}
}

// finish forgets a transaction once every participant knows its outcome.
func (m *rules) finish(o *commit.Open) {
	c := coordinationOf(o)
	switch {
	case c.phase == committing && c.readOnly:
	case !c.complete():
		return
	case c.retry && m.Again(o):
		return
	}
	m.Answer(o, c.err)
	m.Close(o)
}

// onState handles a participant's state, which either acknowledges a precommit or reveals that the
// participants have terminated the transaction.
func (m *rules) onState(from int, o *commit.Open, s state) {
	c := coordinationOf(o)
	switch {
	case s == statePrecommit:
		m.acked(from, o)
	case c.phase >= committing:
	case s == stateCommitted && c.phase == precommitting:
		m.commit(o)
	case s == stateAborted:
		m.abort(o, errTerminated)
	}
}
