package maelstrom

import (
	"bytes"
	"sync"
)

// appender finds the leader of a Raft cluster as soon as it is elected, which the amount of traffic shows only after some
// round trips. Only a leader sends AppendEntries, and most nodes name its fields term and entries, as the paper does.
type appender struct {
	nodes int

	mu   sync.Mutex
	node string
	term uint64
	// ambiguous is set once two nodes have sent entries in one term. Other messages then have that field too.
	ambiguous bool
	// The highest term, and the number of its messages so far.
	latestTerm     uint64
	latestMessages int
}

// send records a message that may or may not arrive.
func (a *appender) send(from string, line []byte) {
	term := termOf(line)
	appends := term > 0 && bytes.Contains(line, []byte(`"entries":`))
	a.mu.Lock()
	defer a.mu.Unlock()
	if term > a.latestTerm {
		a.latestTerm = term
		a.latestMessages = 0
	}
	if term == a.latestTerm {
		a.latestMessages++
	}
	switch {
	case appends && term > a.term:
		a.node = from
		a.term = term
	case appends && term == a.term && from != a.node:
		a.ambiguous = true
	}
}

// restart forgets a leader that has restarted, because its cluster may have lost its term.
func (a *appender) restart(node string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if node == a.node {
		a.node = ""
		a.term = 0
		a.latestTerm = 0
	}
}

// leader returns the node that sent entries in the highest term, or "" if the messages do not show one. A later term with more
// messages than an election takes has a leader whose heartbeats omit the field.
func (a *appender) leader() (node string, term uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	election := 2 * a.nodes * (a.nodes - 1)
	if a.ambiguous || a.latestTerm > a.term && a.latestMessages > election {
		return "", 0
	}
	return a.node, a.term
}
