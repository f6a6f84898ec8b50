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
	later     map[uint64]int // the number of messages of each term after that
	// replaced is set if one of those terms has more messages than an election takes. Its leader's heartbeats omit the field.
	replaced bool
}

// send records a message that may or may not arrive.
func (a *appender) send(from string, line []byte) {
	term := termOf(line)
	appends := term > 0 && bytes.Contains(line, []byte(`"entries":`))
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case appends && term > a.term:
		a.elect(from, term)
	case appends && term == a.term && from != a.node:
		a.ambiguous = true
	case term > a.term && a.node != "" && !a.replaced:
		a.later[term]++
		a.replaced = a.later[term] > 2*a.nodes*(a.nodes-1)
	}
}

// elect records a leader. The caller holds a.mu.
func (a *appender) elect(node string, term uint64) {
	a.node = node
	a.term = term
	a.later = make(map[uint64]int)
	a.replaced = false
}

// restart forgets a leader that has restarted, because its cluster may have lost its term.
func (a *appender) restart(node string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if node == a.node {
		a.elect("", 0)
	}
}

// leader returns the node that sent entries in the highest term, or "" if the messages do not show one.
func (a *appender) leader() (node string, term uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.ambiguous || a.replaced {
		return "", 0
	}
	return a.node, a.term
}
