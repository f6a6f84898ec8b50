package twopc

import (
	"nines/adapters/commit"
	"nines/bench"
)

// In a parallel commit, the coordinator's own prepare record is the staging record, because it lists the
// participants. While it is in the log without an outcome, the transaction is committed if and only if every
// participant has prepared. No participant is told the outcome before the coordinator has logged it, so a successor
// can still collect all votes.

type (
	// voteQuery asks a participant for its final vote.
	voteQuery struct{ ID commit.ID }
	// finalVote is durable even if it is a no. After an ordinary no, the participant's next leader may still prepare.
	finalVote struct{ *commit.Vote }
)

// isStaged reports whether the log of this coordinator has a staging record without an outcome.
func (m *rules) isStaged(id commit.ID) bool {
	l := m.Local(id)
	return m.cfg.Parallel && l != nil && l.Prepared()
}

func (m *rules) isRecovering(id commit.ID) bool {
	o := m.Opened(id.Seq)
	return o != nil && coordinationOf(o).recovering
}

// recoverStaged starts to collect the votes again. That has no timeout, because the client may have been told that
// the transaction committed.
func (m *rules) recoverStaged(own *commit.Local) {
	c := m.newCoordination(own.Txn)
	c.recovering = true
	o := &commit.Open{Txn: own.Txn, Found: make([][]bench.Found, len(c.voted)), Protocol: c}
	c.voted[o.Index(m.self)] = true
	m.Reopen(o)
	m.sendPrepares(o)
}

// reportVote answers a voteQuery. A participant that has not prepared makes sure that it never will.
func (m *rules) reportVote(id commit.ID) {
	vote := commit.Refusal(id, errFinished)
	if l := m.Local(id); l != nil && l.Prepared() {
		vote = &commit.Vote{ID: id, ReadOnly: l.ReadOnly()}
	} else {
		m.Renounce(id)
	}
	m.SendWhenDurable(id.Node, finalVote{vote}, vote.WireSize())
}
