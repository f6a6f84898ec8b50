package hashiraft

import (
	"maps"
	"slices"
	"sync"
	"time"

	"nines/adapters/replica"
)

// remind sends a reminder for each request that is slower than usual and older than a heartbeat interval,
// which is when the other protocols retransmit. The peer resends its response, or stays silent because it
// is still working on the request.
//
// A reminder includes a request that fits in one packet, so that a loss is repaired in one round trip, as
// in the other protocols. A larger request is sent again only if the peer reports it as missing.
func (t *transport) remind() {
	timer := time.NewTimer(t.minReminderDelay)
	defer timer.Stop()
	for {
		select {
		case <-t.stop:
			return
		case <-timer.C:
			overdue, next := t.overdue(time.Now())
			for _, c := range overdue {
				m, size := &reminder{id: c.id, connection: c.Connection()}, c.size(t.id)
				if replica.FitsPacket(size) {
					m.request = c.request
				}
				t.port.Send(c.node, m, replica.ReminderSize(size))
			}
			timer.Reset(next)
		}
	}
}

// overdue returns the calls that need a reminder, oldest first, and the time until another may need one.
func (t *transport) overdue(now time.Time) (all []call, next time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	next = t.minReminderDelay
	for _, id := range slices.Sorted(maps.Keys(t.calls)) {
		c := t.calls[id]
		timeout := t.paceOf(c.node).Patience(t.minReminderDelay, t.minReminderDelay)
		if left := timeout - now.Sub(c.lastReminded); left > 0 {
			next = min(next, left)
			continue
		}
		c.lastReminded = now
		t.calls[id] = c
		all = append(all, c)
	}
	return all, next
}

// paceOf returns the response time estimate for node. t.mu must be held.
func (t *transport) paceOf(node string) *replica.Pace {
	p := t.paces[node]
	if p == nil {
		p = new(replica.Pace)
		t.paces[node] = p
	}
	return p
}

// handleReminder resends a cached response, or recovers a request that never arrived.
func (t *transport) handleReminder(from string, r *reminder) {
	switch m, came := t.responses.lookup(r.id); {
	case m != nil:
		again := *m
		again.resent = true
		t.port.Send(from, &again, m.size(t.id))
	case came: // the library is still working on it
	case r.request != nil:
		again := *r.request
		again.resent = true
		t.receive(from, &again)
	default:
		t.port.Send(from, &missing{r.id}, replica.ControlSize)
	}
}

// retransmit resends a request that a peer reported as missing.
func (t *transport) retransmit(id uint64) {
	t.mu.Lock()
	c, ok := t.calls[id]
	t.mu.Unlock()
	if ok {
		again := *c.request
		again.resent = true
		t.transmit(c.node, &again)
	}
}

// responseCache tracks incoming requests that are in progress and the most recent responses. Request IDs
// differ between nodes and across restarts. The zero value is empty, and it is safe for concurrent use.
type responseCache struct {
	mu     sync.Mutex
	byID   map[uint64]*response    // nil while the request is in progress
	latest [cachedResponses]uint64 // ring buffer of the cached IDs
	next   int
}

// cachedResponses exceeds the number of responses in flight, since each peer has only a few outstanding
// requests. A request whose response was evicted is executed again, which Raft RPCs tolerate.
const cachedResponses = 256

// begin marks a request as in progress, and reports whether it is new.
func (t *responseCache) begin(id uint64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if _, came := t.byID[id]; came {
		return false
	}
	if t.byID == nil {
		t.byID = make(map[uint64]*response)
	}
	t.byID[id] = nil
	return true
}

// store caches a response.
func (t *responseCache) store(m *response) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if _, came := t.byID[m.id]; !came {
		return // the request was for a previous incarnation
	}
	delete(t.byID, t.latest[t.next])
	t.byID[m.id], t.latest[t.next] = m, m.id
	t.next = (t.next + 1) % cachedResponses
}

// lookup returns the cached response to a request, if any, and whether the request has arrived.
func (t *responseCache) lookup(id uint64) (m *response, came bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	m, came = t.byID[id]
	return m, came
}
