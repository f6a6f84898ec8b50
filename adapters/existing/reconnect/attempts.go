package reconnect

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"nines/internal/sleep"
	"nines/results"
)

const (
	// tick is how often the monitor checks whether a new connection is due.
	tick = 25 * time.Millisecond
	// At most maxAttempts connection attempts to a node are in flight. Starting another cancels one, so
	// that a recovery is noticed at once.
	maxAttempts = 6
	// grace is how long established connections may take to recover after a new connection succeeded.
	grace = 30 * time.Millisecond
	// drainAfter is how long a node must refuse connections to count as shutting down. Proxies and
	// poolers close their listener and then wait for their clients to leave.
	drainAfter = 5 * time.Second
)

// An attempt is one probe over a new connection.
type attempt struct {
	start, end time.Duration
	canceled   bool
	usual      time.Duration // the usual duration of a login when the attempt began
	cancel     context.CancelFunc

	overtaken bool   // a later attempt has succeeded
	witnessed bool   // established connections worked when it began
	counted   bool   // it is in the tally
	reason    string // why it failed, once it is counted
}

func (a *attempt) took() time.Duration { return a.end - a.start }

// probeLoop opens new connections to a node until the monitor stops.
func (m *Monitor) probeLoop(n *node) {
	ctx, stop := context.WithCancel(m.ctx)
	defer stop()
	for m.awaitCheck(ctx, n) {
		a, attemptCtx := m.nextAttempt(ctx, n)
		if a == nil {
			continue
		}
		m.tasks.Go(func() {
			defer a.cancel()
			conn, err := m.target.NewConn(attemptCtx, n.name)
			if errors.Is(err, errors.ErrUnsupported) {
				m.forget(n)
				stop()
				return
			}
			if err == nil {
				defer conn.Close()
				err = conn.Probe(attemptCtx)
			}
			current := m.attempted(n, a, err, errors.Is(attemptCtx.Err(), context.Canceled))
			switch readOnly := errors.Is(err, ErrReadOnly); {
			case conn == nil, !current, m.routed:
			case err != nil && !readOnly:
				m.release(n, conn, err)
			case m.isFailing(n) && sleep.For(ctx, grace):
				m.replace(n, a, conn, readOnly)
			}
		})
	}
}

// forget drops the record of the attempts on a node that does not support them.
func (m *Monitor) forget(n *node) {
	m.mu.Lock()
	defer m.mu.Unlock()
	n.refusals.end()
	m.service.end()
}

func (m *Monitor) isFailing(n *node) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return n.failing(m.now())
}

// nextAttempt registers an attempt if one is due.
func (m *Monitor) nextAttempt(ctx context.Context, n *node) (*attempt, context.Context) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now, interval := m.now(), m.steady()
	if n.failing(now) || n.refusals.pending {
		interval = m.hurried()
	}
	if now-n.lastAttempt < interval-m.slack() {
		return nil, nil
	}
	usual := min(n.logins[0], n.logins[1])
	if len(n.overtaken) > 0 && len(n.attempts)+len(n.overtaken) == maxAttempts {
		m.endOvertaken(n, now)
	}
	if len(n.attempts) == maxAttempts {
		i := leastUseful(n.attempts, now)
		if now-n.attempts[i].start < 2*usual {
			return nil, nil
		}
		n.attempts[i].cancel()
		n.attempts = slices.Delete(n.attempts, i, i+1)
	}
	a := &attempt{start: now, usual: usual}
	ctx, a.cancel = context.WithTimeout(ctx, m.cfg.Timeout)
	n.attempts, n.lastAttempt = append(n.attempts, a), now
	n.recent = append(slices.DeleteFunc(n.recent, func(old *attempt) bool { return now-old.start > 2*m.cfg.Timeout }), a)
	if n.lastError == "" && !n.failing(now) {
		n.unwitnessed = a
	}
	if len(m.nodes) > 1 {
		n.refusals.attempting(a)
	}
	m.service.attempting(a)
	return a, ctx
}

// leastUseful returns the index of the attempt whose neighbours are closest in age, relative to that age.
// Canceling it leaves attempts of all ages, so that a login can finish however slow it has become.
func leastUseful(attempts []*attempt, now time.Duration) (least int) {
	spread := func(i int) float64 { return float64(now-attempts[i-1].start) / float64(now-attempts[i+1].start) }
	least = 1
	for i := 2; i < len(attempts)-1; i++ {
		if spread(i) < spread(least) {
			least = i
		}
	}
	return least
}

// longAgo precedes every event. Zero does not, because the times of the warm-up are negative.
const longAgo = time.Duration(math.MinInt64)

// lastDown returns when the node was last known to be down before an attempt succeeded: the start of the
// previous attempt that ran to its end, or that waited longer without a response than the successful one took.
func (n *node) lastDown(success *attempt) time.Duration {
	waited := longAgo
	if success.took() > 2*success.usual+hurriedInterval { // the node was down while this attempt itself waited
		waited = success.end - success.usual
	}
	for _, a := range slices.Backward(n.recent) {
		if a.start < success.start && (a.end != 0 && !a.canceled || cmp.Or(a.end, success.end)-a.start > success.took()) {
			return max(a.start, waited)
		}
	}
	return waited
}

// attempted records the result of an attempt, and reports whether that tells the node's current state. An
// attempt that was canceled has no result.
func (m *Monitor) attempted(n *node, a *attempt, err error, canceled bool) (current bool) {
	var reason, failure string
	if err != nil {
		reason = Reason(m.ctx, err)
	}
	readOnly := errors.Is(err, ErrReadOnly)
	if !readOnly {
		failure = reason
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	a.end, a.canceled = m.now(), canceled || a.overtaken
	if len(n.overtaken) > 0 && n.overtaken[0] == a {
		n.loginsHang = IsTimeout(err)
		m.settleDisplaced(n)
	}
	n.attempts = slices.DeleteFunc(n.attempts, func(other *attempt) bool { return other == a })
	n.overtaken = slices.DeleteFunc(n.overtaken, func(other *attempt) bool { return other == a })
	if m.ctx.Err() != nil || err != nil && canceled {
		return false
	}
	if failure == "" {
		n.longestLogin = max(n.longestLogin, a.took())
	}
	m.count(a, failure)
	switch {
	case a.overtaken:
		return false
	case err != nil && !readOnly:
		n.lastRefused = max(n.lastRefused, a.start)
		n.refusals.failed(a, reason)
		m.service.failed(a, reason)
	default:
		n.overtake(a)
		m.connected(n, a, readOnly, reason)
	}
	return true
}

// connected records an attempt that has logged in. reason is the error of a read-only node. The caller holds
// the lock.
func (m *Monitor) connected(n *node, a *attempt, readOnly bool, reason string) {
	n.newest = a // it has overtaken all older ones
	n.logins = [2]time.Duration{a.took(), cmp.Or(n.logins[0], a.took())}
	_, wholeService := m.service.open(m, a.end)
	if i, ok := n.refusals.succeeded(m, a); ok && !wholeService {
		m.incidents = append(m.incidents, i)
	}
	if m.hasPrimary = m.hasPrimary || !readOnly; readOnly && m.hasPrimary {
		if len(m.nodes) == 1 {
			m.service.failed(a, reason)
		}
		return // reaching only a read-only replica does not count as a successful connection
	}
	if i, ok := m.service.succeeded(m, a); ok {
		m.incidents = append(m.incidents, i)
	}
}

// release closes the established connections if err, from a new connection, shows that the node is
// shutting down. The sessions get conn instead, and fail until the node accepts connections again.
func (m *Monitor) release(n *node, conn Conn, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now, r := m.now(), &n.refusals
	if len(m.nodes) == 1 {
		r = &m.service
	}
	draining := strings.Contains(err.Error(), "refused") && now-r.from >= drainAfter
	if !r.pending || r.released || r.served < hurriedInterval/2 || n.failing(now) || !draining && !errors.Is(err, ErrShuttingDown) {
		return
	}
	r.released = true
	m.swap(n, conn).cancel()
	m.incidents = append(m.incidents, results.Incident{Kind: results.Disconnected, Node: n.name, From: now, To: now, Error: r.reason})
}
