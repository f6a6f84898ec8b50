package paxoscommit

import (
	"nines/adapters/commit"
)

// campaigns holds the ballots above 0 that this node leads.
type campaigns struct {
	byID  map[commit.ID]*campaign
	order []*campaign // oldest first; may include finished campaigns
}

// A campaign resolves a stalled transaction by running a higher ballot in all its instances at once.
type campaign struct {
	txn    *commit.Txn
	ballot ballot
	high   ballot // highest ballot seen
	retry  int    // tick at which the next ballot starts
	over   bool

	promises nodeSet
	chosen   nodeSet // promising nodes that had accepted Prepared in every instance in ballot 0
	best     []vote  // by participant index: the vote with the highest ballot
	proposed bool
	prepared nodeSet // participant indexes for which Prepared is proposed
	accepted nodeSet
}

// drop ends the transaction's campaign, if there is one.
func (cs *campaigns) drop(id commit.ID) {
	if c := cs.byID[id]; c != nil {
		c.over = true
		delete(cs.byID, id)
	}
}

// campaign starts a campaign for a transaction. It does nothing if one is running, or if the node's
// epoch, which is part of every ballot, is not yet durable.
func (m *rules) campaign(t *commit.Txn) {
	if m.campaigns.byID[t.ID] != nil || m.Epoch() == 0 {
		return
	}
	c := &campaign{txn: t}
	m.campaigns.byID[t.ID] = c
	m.campaigns.order = append(m.campaigns.order, c)
	m.nextBallot(c)
}

// nextBallot starts phase 1 of a campaign's next ballot, for all instances.
func (m *rules) nextBallot(c *campaign) {
	*c = campaign{
		txn: c.txn, high: c.high, ballot: newBallot(max(c.high, c.ballot).round()+1, m.self, m.Epoch()),
		best:  make([]vote, len(c.txn.Participants)),
		retry: m.Now() + m.election/2 + m.rand.IntN(m.election/2+1),
	}
	for _, a := range m.acceptors(c.txn) {
		if !c.over {
			m.send(a, &phase1a{c.txn, c.ballot})
		}
	}
}

// current returns the transaction's campaign if that campaign is running ballot b, and otherwise nil.
func (m *rules) current(id commit.ID, b ballot) *campaign {
	if c := m.campaigns.byID[id]; c != nil && c.ballot == b {
		return c
	}
	return nil
}

// onPhase1b collects promises. F+1 of them reveal every value that may have been chosen. In an instance
// without such a value, the leader proposes Aborted.
func (m *rules) onPhase1b(from int, b *phase1b) {
	c := m.current(b.id, b.ballot)
	if c == nil || c.proposed || c.promises.has(from) {
		return
	}
	c.promises.add(from)
	all := true
	for i, v := range b.votes {
		all = all && v.cast && v.ballot == 0 && v.prepared
		if v.cast && (!c.best[i].cast || v.ballot > c.best[i].ballot) {
			c.best[i] = v
		}
	}
	if all {
		c.chosen.add(from)
	}
	switch {
	case c.chosen.len() > m.f:
		m.finish(c, true) // F+1 acceptors accepted Prepared for every participant in ballot 0, so the transaction committed
	case c.promises.len() > m.f:
		m.propose(c)
	}
}

// propose begins phase 2.
func (m *rules) propose(c *campaign) {
	c.proposed = true
	for i, v := range c.best {
		if v.prepared {
			c.prepared.add(i)
		}
	}
	for _, a := range m.acceptors(c.txn) {
		if !c.over {
			m.send(a, &phase2a{c.txn, c.ballot, c.prepared})
		}
	}
}

func (m *rules) onPhase2b(from int, b *phase2b) {
	if b.ballot == 0 {
		m.onAllAccepted(from, b.id)
		return
	}
	c := m.current(b.id, b.ballot)
	if c == nil {
		return
	}
	c.accepted.add(from)
	if c.accepted.len() > m.f {
		m.finish(c, c.prepared.len() == len(c.txn.Participants))
	}
}

// onOutpaced backs off for a random time in favor of the leader of a higher ballot.
func (m *rules) onOutpaced(b *outpaced) {
	c := m.campaigns.byID[b.id]
	if c == nil || b.ballot <= c.high {
		return
	}
	c.high = b.ballot
	c.retry = m.Now() + m.election/2 + m.rand.IntN(m.election)
}

// finish announces the outcome that the campaign found to be chosen.
func (m *rules) finish(c *campaign, committed bool) {
	m.campaigns.drop(c.txn.ID)
	if c.txn.ID.Node == m.self {
		if o := m.Opened(c.txn.ID.Seq); o != nil {
			m.decided(o, committed)
			return
		}
	}
	for _, node := range witnesses(c.txn) {
		m.send(node, &outcome{id: c.txn.ID, commit: committed})
	}
}

// tickCampaigns retries stalled campaigns, and drops those that are no longer needed.
func (m *rules) tickCampaigns() {
	order := m.campaigns.order[:0]
	for _, c := range m.campaigns.order {
		l := m.Local(c.txn.ID)
		wanted := l != nil && l.Prepared() || c.txn.ID.Node == m.self && m.Opened(c.txn.ID.Seq) != nil
		if !c.over && !wanted {
			m.campaigns.drop(c.txn.ID)
		}
		if c.over {
			continue
		}
		order = append(order, c)
	}
	clear(m.campaigns.order[len(order):])
	m.campaigns.order = order
	for _, c := range order {
		if !c.over && m.Now() >= c.retry {
			m.nextBallot(c)
		}
	}
}
