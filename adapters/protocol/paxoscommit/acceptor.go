package paxoscommit

import (
	"fmt"
	"slices"

	"nines/adapters/commit"
)

// acceptor holds the votes that a node has accepted, by transaction.
type acceptor struct {
	entries   map[commit.ID]*entry
	order     []*entry // in arrival order; may include dropped entries
	scannedAt int      // tick of the last scan by tickEntries
}

// A vote is the value that an acceptor has accepted in one participant's Paxos instance.
type vote struct {
	cast     bool
	ballot   ballot
	prepared bool
}

func (v vote) String() string {
	switch {
	case !v.cast:
		return "-"
	case v.prepared:
		return fmt.Sprintf("prepared@%v", v.ballot)
	}
	return fmt.Sprintf("aborted@%v", v.ballot)
}

// An entry is an acceptor's state for one transaction. All instances of the transaction share a ballot.
type entry struct {
	txn        *commit.Txn
	promised   ballot // lower ballots are rejected
	votes      []vote // by participant index
	durable    bool   // all ballot 0 votes have arrived and are durable
	dropped    bool
	inquiredAt int     // tick of the entry's creation or of the last inquiry
	over       nodeSet // nodes that have reported the transaction finished
}

// missing returns the number of votes not yet received.
func (e *entry) missing() int {
	n := 0
	for _, v := range e.votes {
		if !v.cast {
			n++
		}
	}
	return n
}

// entry returns the acceptor's state for a transaction, creating it if necessary.
func (m *rules) entry(t *commit.Txn) *entry {
	e := m.acceptor.entries[t.ID]
	if e == nil {
		e = &entry{txn: t, votes: make([]vote, len(t.Participants)), inquiredAt: m.Now()}
		m.acceptor.add(e)
	}
	return e
}

func (a *acceptor) add(e *entry) {
	a.entries[e.txn.ID] = e
	a.order = append(a.order, e)
}

func (a *acceptor) drop(e *entry) {
	e.dropped = true
	delete(a.entries, e.txn.ID)
}

// onBallot0 accepts a participant's vote. Votes are bundled: one record and one phase 2b message cover
// all of them.
func (m *rules) onBallot0(b *ballot0) {
	id := b.txn.ID
	m.learnLow(id.Node, b.low, b.floor)
	if id.Node == m.self && b.found != nil {
		if o := m.Opened(id.Seq); o != nil {
			o.Found[b.from] = b.found
			m.answerFound(o)
		}
	}
	e := m.acceptor.entries[id]
	if e == nil {
		if id.Seq < m.lows[id.Node] {
			return // the transaction has finished, or its coordinator restarted
		}
		e = m.entry(b.txn)
	}
	switch {
	case e.durable && e.promised == 0:
		m.accept(e.txn, 0)
	case e.promised > 0 || e.votes[b.from].cast:
	default:
		e.votes[b.from] = vote{cast: true, prepared: true}
		if e.missing() == 0 {
			m.log(e)
			m.WhenDurable(accepted{e.txn, 0})
		}
	}
}

// accepted is a message to self, delivered once the acceptance of all values in a ballot is durable.
type accepted struct {
	txn    *commit.Txn
	ballot ballot
}

func (m *rules) onAcceptedHere(b accepted) {
	if e := m.acceptor.entries[b.txn.ID]; e != nil && b.ballot == 0 {
		e.durable = true
	}
	m.accept(b.txn, b.ballot)
}

// accept sends phase 2b to the leader of the ballot.
func (m *rules) accept(t *commit.Txn, b ballot) {
	m.send(b.leader(t.ID), &phase2b{t.ID, b})
}

// onPhase1a promises the ballot and reports the accepted values. The promise's record also makes an
// incomplete bundle of ballot 0 votes durable.
func (m *rules) onPhase1a(from int, b *phase1a) {
	// A node that remembers committing the transaction says so, which saves the leader a ballot. A
	// transaction that finished without a known commit proves nothing, because the commit may have been
	// forgotten.
	if over, committed := m.Over(b.txn.ID); over && committed {
		m.send(from, &outcome{id: b.txn.ID, commit: true})
		return
	}
	e := m.entry(b.txn)
	if b.ballot < e.promised {
		m.send(from, &outpaced{b.txn.ID, e.promised})
		return
	}
	if b.ballot > e.promised {
		e.promised = b.ballot
		m.log(e)
	}
	m.sendWhenSynced(from, &phase1b{b.txn.ID, b.ballot, slices.Clone(e.votes)})
}

// onPhase2a accepts the values that a leader proposes.
func (m *rules) onPhase2a(from int, b *phase2a) {
	e := m.entry(b.txn)
	if b.ballot < e.promised {
		m.send(from, &outpaced{b.txn.ID, e.promised})
		return
	}
	e.promised = b.ballot
	for i := range e.votes {
		e.votes[i] = vote{true, b.ballot, b.prepared.has(i)}
	}
	m.log(e)
	m.sendWhenSynced(from, &phase2b{b.txn.ID, b.ballot})
}

// sendWhenSynced sends a message, possibly to this node, once all records written so far are durable.
func (m *rules) sendWhenSynced(to int, body message) {
	if to == m.self {
		m.WhenDurable(body)
		return
	}
	m.SendWhenDurable(to, body, body.wireSize())
}
