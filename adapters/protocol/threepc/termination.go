package threepc

import (
	"slices"

	"nines/adapters/commit"
)

// termination is a participant's attempt to finish a transaction without its coordinator.
type termination struct {
	began  int          // tick at which the collection of states started
	asked  int          // tick of the last query
	states []lastReport // by participant index
	leads  bool         // this node is the termination leader
}

type lastReport struct {
	report      // State is 0 if none has arrived in this attempt
	counts bool // the report is considered in the decision
}

// window returns how many ticks a participant collects states. Nodes that have not responded by then are
// presumed dead.
func (m *rules) window() int { return max(2, m.Config().ElectionTicks/2) }

// terminate polls the coordinator of each in-doubt part every heartbeat interval, and runs the
// termination protocol once the coordinator has been silent for an election timeout.
func (m *rules) terminate() {
	heartbeat, last := m.Config().HeartbeatTicks, m.ticked
	m.ticked = m.Now()
	for l := range m.InDoubt {
		t := m.terminations[l.Txn.ID]
		switch {
		case l.Txn.ID.Node == m.self && m.Opened(l.Txn.ID.Seq) != nil: // this node is still coordinating the transaction
		case t == nil && m.Now()-l.Asked >= m.coordinatorTimeout(l):
			m.startOver(l)
		case t == nil:
			if (m.Now()-l.Asked)/heartbeat > max(0, last-l.Asked)/heartbeat && l.Txn.ID.Node != m.self {
				m.Send(l.Txn.ID.Node, query{l.Txn.ID, isParticipant(l.Txn, l.Txn.ID.Node)}, commit.AboutSize)
			}
		case m.Now()-t.began >= m.window():
			m.conclude(l, t)
		case m.Now()-t.asked >= heartbeat:
			m.sendQueries(l, t)
		}
	}
}

// coordinatorTimeout returns how many ticks a participant waits for its coordinator. It is short after a
// restart, because the others have probably finished the transaction.
func (m *rules) coordinatorTimeout(l *commit.Local) int {
	if l.Recovered {
		return m.Config().HeartbeatTicks
	}
	return m.Config().ElectionTicks
}

// startOver starts a new collection of the participants' states.
func (m *rules) startOver(l *commit.Local) {
	t := &termination{began: m.Now(), states: make([]lastReport, len(l.Txn.Participants))}
	m.terminations[l.Txn.ID] = t
	m.sendQueries(l, t)
}

func (m *rules) sendQueries(l *commit.Local, t *termination) {
	t.asked = m.Now()
	for _, p := range l.Txn.Participants {
		if p != m.self {
			m.Send(p, query{l.Txn.ID, true}, commit.AboutSize)
		}
	}
	if l.Txn.ID.Node != m.self && !isParticipant(l.Txn, l.Txn.ID.Node) {
		m.Send(l.Txn.ID.Node, query{l.Txn.ID, false}, commit.AboutSize)
	}
}

// collect handles a state report, either as coordinator or as a participant running the termination
// protocol.
func (m *rules) collect(from int, r report) {
	if o := m.Opened(r.ID.Seq); o != nil && r.ID.Node == m.self {
		m.onState(from, o, r.State)
		return
	}
	l := m.Local(r.ID)
	if l == nil || !l.Prepared() {
		return
	}
	t := m.terminations[r.ID]
	switch r.State {
	case stateCommitted, stateAborted:
		m.learn(decision{ID: r.ID, Commit: r.State == stateCommitted})
		return
	case stateUndecided:
		l.Asked = m.Now()
		delete(m.terminations, r.ID)
		return
	case stateUnknown:
		return
	}
	if t == nil {
		return
	}
	for i, p := range l.Txn.Participants {
		if p == from {
			t.states[i].report = r
		}
	}
	if t.leads && m.allPrecommitted(t) {
		m.end(l, true)
	}
}

// conclude applies Skeen's decision rule to the collected states if this node is the termination leader:
// the first participant that has been up since it prepared. If all have restarted, all must have
// responded, because the last one to fail may have decided.
func (m *rules) conclude(l *commit.Local, t *termination) {
	leader, operational, responded := -1, false, 0
	for i, p := range l.Txn.Participants {
		s := &t.states[i]
		if p == m.self {
			s.report = report{ID: l.Txn.ID, State: localState(l), Recovered: l.Recovered}
		}
		if s.State == 0 {
			continue
		}
		responded++
		if !s.Recovered && !operational {
			leader, operational = p, true
		}
	}
	if !operational && responded == len(t.states) {
		leader = l.Txn.Participants[0]
	}
	if leader != m.self {
		m.startOver(l)
		return
	}
	some := false
	for i := range t.states {
		s := &t.states[i]
		// A participant that did not precommit within a window of being asked is presumed dead.
		s.counts = s.State != 0 && (!operational || !s.Recovered) && !(t.leads && s.State == stateWait)
		some = some || s.counts && s.State == statePrecommit
	}
	if !some {
		m.end(l, false)
		return
	}
	if m.allPrecommitted(t) {
		m.end(l, true)
		return
	}
	t.leads, t.began = true, m.Now()
	for i, p := range l.Txn.Participants {
		switch s := &t.states[i]; {
		case !s.counts || s.State == statePrecommit:
		case p == m.self:
			m.precommit(l, m.self)
		default:
			m.Send(p, precommit{l.Txn.ID}, commit.AboutSize)
		}
	}
}

// allPrecommitted reports whether all participants considered in the decision have precommitted.
func (m *rules) allPrecommitted(t *termination) bool {
	for i := range t.states {
		if s := &t.states[i]; s.counts && s.State != statePrecommit {
			return false
		}
	}
	return true
}

// end decides a transaction in place of its coordinator.
func (m *rules) end(l *commit.Local, commits bool) {
	delete(m.terminations, l.Txn.ID)
	if commits {
		m.Commit(l)
	} else {
		m.Abort(l)
	}
	m.WhenDurable(endDurable{l.Txn, decision{ID: l.Txn.ID, Commit: commits}})
}

func isParticipant(t *commit.Txn, node int) bool { return slices.Contains(t.Participants, node) }

// broadcast sends the decision to the other participants and the coordinator.
func (m *rules) broadcast(t *commit.Txn, d decision) {
	for _, p := range t.Participants {
		if p != m.self {
			m.Send(p, d, commit.AboutSize)
		}
	}
	if t.ID.Node != m.self && !isParticipant(t, t.ID.Node) {
		m.Send(t.ID.Node, d, commit.AboutSize)
	}
}
