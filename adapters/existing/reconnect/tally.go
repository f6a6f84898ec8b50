package reconnect

import (
	"slices"
	"sync"
	"time"

	"nines/internal/errorcount"
)

// A Tally counts the probes over new connections, and those that failed while established connections
// worked. The other failures are part of an outage. The zero value is ready for use.
type Tally struct {
	mu     sync.Mutex
	probes int
	errors errorcount.Counter
}

// Counts returns the number of probes that had a result, and the failures by their error.
func (t *Tally) Counts() (probes int, errors map[string]int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.probes, t.errors.Counts()
}

func (t *Tally) addProbe() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.probes++
}

func (t *Tally) addFailure(reason string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.errors.Add(reason, 1)
}

// noResponse is the reason of an attempt that was given up before its timeout.
const noResponse = "no response"

// count adds the result of an attempt to the tally, once. The reason is "" for a success. The caller holds
// the lock, as for all functions below.
func (m *Monitor) count(a *attempt, reason string) {
	if a.counted {
		return
	}
	a.counted, a.reason = true, reason
	m.cfg.Tally.addProbe()
	if a.witnessed && reason != "" {
		m.cfg.Tally.addFailure(reason)
	}
}

// witness takes the first result on established connections after an attempt began. If they worked then,
// as they did before it, a failure of the attempt is a failure of new connections alone.
func (m *Monitor) witness(n *node, served bool) {
	a := n.unwitnessed
	if n.unwitnessed = nil; a == nil || !served {
		return
	}
	a.witnessed = true
	if a.reason != "" {
		m.cfg.Tally.addFailure(a.reason)
	}
}

// overtake removes the attempts that began before a successful one, because they no longer tell the state of
// the node. Those whose failure would count keep running: a balancer may have sent them to a backend that hangs.
func (n *node) overtake(success *attempt) {
	n.attempts = slices.DeleteFunc(n.attempts, func(a *attempt) bool {
		if a.start >= success.start {
			return false
		}
		if a.overtaken = true; a.witnessed {
			n.overtaken = append(n.overtaken, a)
		} else {
			a.cancel()
		}
		return true
	})
}

// endOvertaken ends an overtaken attempt, but the oldest one last. If it waited much longer than any login has taken, the
// oldest one will tell whether it hung.
func (m *Monitor) endOvertaken(n *node, now time.Duration) {
	i := min(1, len(n.overtaken)-1)
	a := n.overtaken[i]
	n.overtaken = slices.Delete(n.overtaken, i, i+1)
	if now-a.start >= max(m.slowLogin(a.usual), 2*n.longestLogin) {
		n.displaced = append(n.displaced, a)
	}
	a.cancel()
}

// settleDisplaced counts the displaced attempts as failed if logins hang. Otherwise they have no result.
func (m *Monitor) settleDisplaced(n *node) {
	if n.loginsHang {
		for _, a := range n.displaced {
			m.count(a, noResponse)
		}
	}
	n.displaced = nil
}

// slowLogin returns how long a login may take that is only slow, given its usual duration.
func (m *Monitor) slowLogin(usual time.Duration) time.Duration {
	const roundTrips = 10 // for TLS, authentication and a request
	return max(2*minDifference, 3*usual, roundTrips*m.latency)
}
