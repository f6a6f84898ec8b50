package maelstrom

import (
	"bytes"
	"sync"
)

// appender finds the leader of a Raft cluster as soon as it is elected, which the amount of traffic shows only after some
// round trips. Only a leader sends AppendEntries, and most nodes name its fields term and entries, as the paper does.
type appender struct {
	mu   sync.Mutex
	node string
	term uint64
	// ambiguous is set once two nodes have sent entries in one term. Other messages then have that field too.
	ambiguous bool
}

// send records a message that may or may not arrive.
func (a *appender) send(from string, line []byte) {
	term := termOf(line)
	if term == 0 || !bytes.Contains(line, []byte(`"entries":`)) {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case term > a.term:
		a.node = from
		a.term = term
	case term == a.term && from != a.node:
		a.ambiguous = true
	}
}

// leader returns the node that sent entries in the highest term, or "" if the messages do not show one.
func (a *appender) leader() (node string, term uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.ambiguous {
		return "", 0
	}
	return a.node, a.term
}
