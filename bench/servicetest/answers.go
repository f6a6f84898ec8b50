package servicetest

import (
	"slices"
	"sync"
	"time"

	"nines/bench"
)

// answers records which nodes got the requests of each node's sessions. A sample keeps the session's own node, because
// the downtime of a node's clients is measured by that.
type answers struct {
	mu           sync.Mutex
	origin, base time.Time
	changes      []bench.Redirect // their times count from origin
}

// note records that an operation ends now.
func (a *answers) note(r bench.Redirect) {
	a.mu.Lock()
	defer a.mu.Unlock()
	previous := r.Node
	for _, c := range slices.Backward(a.changes) {
		if c.Node == r.Node && c.Writes == r.Writes {
			previous = c.To
			break
		}
	}
	if r.To != previous {
		r.Since = time.Since(a.origin)
		a.changes = append(a.changes, r)
	}
}

// Start receives the instant from which the times of samples count.
func (a *answers) Start(base time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.base = base
}

// WireNames lets the explanation of a violation show keys and values as the service got them, and the node that answered.
func (a *answers) WireNames() *bench.WireNames {
	a.mu.Lock()
	defer a.mu.Unlock()
	names := &bench.WireNames{KeyPrefix: keyPrefix}
	for _, r := range a.changes {
		r.Since -= a.base.Sub(a.origin)
		names.Redirects = append(names.Redirects, r)
	}
	return names
}
