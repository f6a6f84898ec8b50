package reconnect

import (
	"cmp"
	"math"
	"math/bits"
	"time"

	"nines/results"
)

// refusals finds the periods in which new connections to a node, or to every node, fail while
// established connections work.
type refusals struct {
	node string // empty for the whole service
	streak
	requests int    // on established connections
	errors   uint64 // which of the last 64 of them failed
	// slow is a candidate incident: a period without errors, ended by an attempt that itself took nearly
	// the whole period. It counts only if a quick attempt shows that logins have not simply become slow.
	slow            *results.Incident
	loginBeforeSlow time.Duration // the usual duration of a login before that period
}

// A streak is a period in which no connection attempt has succeeded. It starts when the first of those
// attempts began.
type streak struct {
	pending  bool
	from     time.Duration
	usual    time.Duration // the usual duration of a login before the streak
	reason   string        // the first error
	released bool          // the established connections were closed

	served, servedCleanly time.Duration // how long established connections worked: in all, and with too few errors to explain the streak
	lastServed            time.Duration
	attempts, failures    int
	refused               bool // more attempts failed than background errors explain
}

func (r *refusals) attempting(a *attempt) {
	if !r.pending {
		r.streak = streak{pending: true, from: a.start, usual: a.usual, lastServed: a.start}
	}
	r.attempts++
}

func (r *refusals) failed(a *attempt, reason string) {
	if a.start >= r.from {
		r.reason, r.failures = cmp.Or(r.reason, reason), r.failures+1
		r.refused = r.refused || float64(r.failures) > max(1, r.byChance())
	}
}

// byChance returns how many attempts in a row may fail at the error rate of the established connections.
func (r *refusals) byChance() float64 {
	const (
		unlikely    = 1e-6 // the probability of a longer streak
		highestRate = 0.9  // a service that fails more often is down
	)
	rate := float64(bits.OnesCount64(r.errors)) / float64(min(r.requests, 64)+2) // the 2 keeps a few requests from deciding
	return math.Log(unlikely) / math.Log(min(rate, highestRate))
}

func (r *refusals) end() { r.streak = streak{} }

// established records the result of a request on an established connection.
func (r *refusals) established(m *Monitor, now time.Duration, ok bool) {
	if r.requests, r.errors = r.requests+1, r.errors<<1; !ok {
		r.errors |= 1
		return
	}
	r.served += min(now-r.lastServed, 2*m.cfg.Period)
	if r.lastServed = now; float64(r.attempts) > r.byChance() {
		r.servedCleanly = r.served
	}
}

// open returns the incident that is in progress, if any. If many requests on established connections
// fail too, several attempts in a row may fail by chance, so a longer streak is required.
func (r *refusals) open(m *Monitor, now time.Duration) (results.Incident, bool) {
	least := max(minDifference, 3*m.hurried())
	if !r.refused { // the login may only be slow
		least = max(2*least, m.slowLogin(r.usual))
	}
	if r.node == "" && len(m.nodes) > 1 { // perhaps only one of the nodes accepts connections, so wait for its next attempt
		least += m.steady()
	}
	incident := results.Incident{
		Kind: results.NewConnectionsDown, Node: r.node, From: r.from, To: now, Ongoing: true,
		Within: max(m.steady(), r.usual/2) + 2*m.slack() + r.usual, Error: cmp.Or(r.reason, noResponse),
	}
	return incident, r.pending && (r.released || r.servedCleanly >= least || r.served >= 4*least)
}

// succeeded records a successful attempt, and returns the incident that it ends, if any.
func (r *refusals) succeeded(m *Monitor, a *attempt) (results.Incident, bool) {
	incident, ok := r.open(m, a.end)
	incident.Ongoing = false
	certain, usual := r.refused || r.released, r.usual
	r.end()
	if ok && certain {
		return incident, true
	}
	if ok {
		r.slow, r.loginBeforeSlow = &incident, usual
	}
	if r.slow == nil || !r.quickAgain(a) {
		return results.Incident{}, false
	}
	incident, r.slow = *r.slow, nil
	return incident, true
}

// quickAgain reports whether a login soon after the candidate incident shows that logins have not simply
// become slow. Logins vary, so one that takes over twice as long as before must be far shorter than the incident.
func (r *refusals) quickAgain(a *attempt) bool {
	length := r.slow.Length()
	return a.end <= r.slow.To+length/2 && a.took() < length/2 && (a.took() <= 2*r.loginBeforeSlow || a.took() < length/8)
}
