package maelstrom

import (
	"bytes"
	"math"
	"strconv"
	"sync"
)

// traffic finds the node that exchanges the most messages with other nodes. In a protocol with a leader
// that is the leader, which takes part in every exchange. Nodes have no way to report it.
//
// Weights decay with each message and not with time, so the estimate follows fast and slow nodes alike.
type traffic struct {
	decay float64

	mu      sync.Mutex
	weights map[string]*weight
	term    uint64 // the highest in a message that has arrived
}

type weight struct {
	sent      float64 // messages that the node has sent
	delivered float64 // those of them that arrived
	received  float64
}

func newTraffic(nodes []string) *traffic {
	halfLife := 2 * len(nodes) // messages; a round of requests and responses has about as many
	t := &traffic{decay: math.Exp2(-1 / float64(halfLife)), weights: make(map[string]*weight)}
	for _, node := range nodes {
		t.weights[node] = new(weight)
	}
	return t
}

// send records a message that may or may not arrive.
func (t *traffic) send(from string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, w := range t.weights {
		w.sent *= t.decay
		w.delivered *= t.decay
		w.received *= t.decay
	}
	t.weights[from].sent++
}

// arrive records a message that has arrived.
func (t *traffic) arrive(from, to string, line []byte) {
	term := termOf(line)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.term = max(t.term, term)
	t.weights[from].delivered++
	t.weights[to].received++
}

// termOf returns the highest value of a field named term in a message, or 0. Most Raft nodes have one, and the log entries
// in the message may have lower ones.
func termOf(line []byte) (term uint64) {
	for {
		var found bool
		if _, line, found = bytes.Cut(line, []byte(`"term":`)); !found {
			return term
		}
		if end := bytes.IndexAny(line, ",}"); end > 0 {
			n, _ := strconv.ParseUint(string(bytes.TrimSpace(line[:end])), 10, 64) // another type of value is no term
			term = max(term, n)
		}
	}
}

// highestTerm tells an election from a deposed leader that returns and is busy for a moment.
func (t *traffic) highestTerm() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.term
}

// of returns the weight of a node. If only two nodes are connected, they exchange the same messages, but the leader also keeps sending
// to the others. So lost messages count too, but too little to favor a node that is cut off.
func (t *traffic) of(node string) float64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	w := t.weights[node]
	exchanged := w.delivered + w.received
	return exchanged + min(exchanged, max(0, w.sent-w.delivered))/2
}

// busiest returns the candidate with the most traffic, the first of them in a tie, or "" if there is none.
func (t *traffic) busiest(candidates []string) (node string) {
	for _, c := range candidates {
		if node == "" || t.of(c) > t.of(node) {
			node = c
		}
	}
	return node
}
