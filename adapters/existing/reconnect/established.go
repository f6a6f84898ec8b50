package reconnect

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/internal/sleep"
	"nines/results"
)

// A node is the state of the connections to one node. It is guarded by Monitor.mu.
type node struct {
	name   string
	shards int // how many shards share its connections, or 0

	// State of the established connections.
	progress
	reads, writes sharedPool
	current       *generation
	retired       *generation   // an earlier generation, which may still be open
	unsent        int           // the unanswered requests for which no connection was free
	readOnly      bool          // writes were refused as read-only, so successful reads do not count
	backingOff    bool          // the latest failure was [ErrBackingOff]
	lastServed    time.Duration // time of the latest success
	lastError     string
	loggedIn      time.Duration // when the latest login for expired credentials ended
	swapAfter     time.Duration // the earliest time of the next replacement, if backoff is not 0
	backoff       time.Duration

	// State of the probes over new connections.
	attempts    []*attempt // in flight, oldest first
	overtaken   []*attempt // in flight only for the tally, oldest first
	displaced   []*attempt // overtaken ones that were ended while the oldest one is in flight
	loginsHang  bool       // the last such oldest one has timed out
	unwitnessed *attempt   // began while established connections worked, and they have had no result since
	lastTurn    time.Duration
	recent      []*attempt // in flight or not, oldest first
	lastAttempt time.Duration
	lastRefused time.Duration    // when the latest attempt that failed began
	logins      [2]time.Duration // how long the last two successful attempts took
	// newest is the successful attempt that began last. After a freeze, it is the one that waited least for the
	// service. Before the first success, it is a zero attempt.
	newest       *attempt
	longestLogin time.Duration
	refusals     refusals
}

// A generation is the established connections to a node between two replacements.
type generation struct {
	ctx      context.Context // canceling it ends the requests in flight
	cancel   context.CancelFunc
	inFlight atomic.Int64
	slow     bool // when it was retired, it had served a request while an earlier one waited, so it was not dead

	// reconnect is the incident in which this generation replaced a failing one. It is recorded if a
	// success arrives by reconnect.To. The replacement helped if that is the generation's first result.
	reconnect      *results.Incident
	helped, failed bool
}

func newGeneration() *generation {
	g := new(generation)
	g.ctx, g.cancel = context.WithCancel(context.Background())
	return g
}

// progress says for how long the requests to a node or a shard have had no success.
type progress struct {
	unanswered   int           // requests that were sent since the last success
	failingSince time.Duration // when the first of them was sent
}

func (p *progress) sending(now time.Duration) {
	if p.unanswered++; p.unanswered == 1 {
		p.failingSince = now
	}
}

// stalled reports whether at least the given number of requests are unanswered, and not only for a moment.
func (p *progress) stalled(now time.Duration, requests int) bool {
	return p.unanswered >= requests && now-p.failingSince >= hurriedInterval
}

// failing reports whether the established connections have stopped working, for every shard that uses them.
func (n *node) failing(now time.Duration) bool { return n.stalled(now, 2*max(1, n.shards)) }

// node returns the node with a name, or nil.
func (m *Monitor) node(name string) *node {
	if i := slices.IndexFunc(m.nodes, func(n *node) bool { return n.name == name }); i >= 0 {
		return m.nodes[i]
	}
	return nil
}

// Dial implements [bench.Cluster].
func (m *Monitor) Dial(ctx context.Context, name string, id uint64) (bench.Client, error) {
	n := m.node(name)
	switch {
	case n == nil:
		return m.Cluster.Dial(ctx, name, id)
	case len(m.shards) > 0:
		return &shardedSession{monitor: m, home: n, id: id, byNode: make(map[*node]bench.Client)}, nil
	}
	return &session{monitor: m, node: n, id: id}, nil
}

// A session sends each request over the node's current connections.
type session struct {
	monitor *Monitor
	node    *node
	id      uint64
	client  bench.Client
	dialed  *generation // the generation that client uses
}

// Do implements [bench.Client].
func (s *session) Do(ctx context.Context, op *bench.Op) (r bench.Reply, err error) {
	g, sent := s.monitor.sending(s.node), time.Now()
	defer g.inFlight.Add(-1)
	ctx, cancel := context.WithCancelCause(context.WithValue(ctx, sessionKey{}, s))
	defer cancel(nil)
	interrupt := func() {
		if time.Since(sent) < s.monitor.cfg.Timeout {
			cancel(ErrCanceled)
		} else {
			cancel(context.DeadlineExceeded)
		}
	}
	defer context.AfterFunc(g.ctx, interrupt)()
	if s.dialed != g {
		_ = s.Close() // the connections are shared and stay open, so an error does not matter
		if s.client, err = s.monitor.Cluster.Dial(ctx, s.node.name, s.id); err != nil {
			s.client, err = nil, Mark(err, bench.ErrRejected)
		} else {
			s.dialed = g
		}
	}
	if err == nil {
		r, err = s.client.Do(ctx, op)
	}
	if g.ctx.Err() != nil { // its connection may have been closed before the context ended
		interrupt()
	}
	s.monitor.completed(s.node, g, op.Kind, time.Since(sent), err)
	return r, markIfCanceled(ctx, err)
}

// Close implements [bench.Client].
func (s *session) Close() error {
	if s.client == nil {
		return nil
	}
	return s.client.Close()
}

type sessionKey struct{}

// LoggedIn tells the monitor that the request of ctx has waited for a login since the given time, only
// because our credentials had expired.
func LoggedIn(ctx context.Context, since time.Time) {
	s, ok := ctx.Value(sessionKey{}).(*session)
	if !ok {
		return
	}
	m, n := s.monitor, s.node
	m.mu.Lock()
	defer m.mu.Unlock()
	if from := since.Sub(m.cfg.Base); from > n.loggedIn { // the other requests waited for the same login
		n.loggedIn = m.now()
		m.incidents = append(m.incidents, results.Incident{Kind: results.Reconnecting, Node: n.name, From: from, To: n.loggedIn})
	}
}

// sending records a request, and returns the generation that it uses.
func (m *Monitor) sending(n *node) *generation {
	m.mu.Lock()
	defer m.mu.Unlock()
	n.sending(m.now())
	n.current.inFlight.Add(1)
	return n.current
}

// completed records the result of a request.
func (m *Monitor) completed(n *node, g *generation, kind bench.Kind, latency time.Duration, err error) {
	var reason string
	if err != nil {
		reason = Reason(m.ctx, err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if g != n.current || m.ctx.Err() != nil {
		return
	}
	if errors.Is(err, ErrBusy) {
		n.unsent++
		return
	}
	now := m.now()
	if reconnect := g.reconnect; reconnect != nil && err == nil && now <= reconnect.To {
		reconnect.To, g.helped, g.reconnect = now, !g.failed, nil
		if g.helped || len(m.shards) == 0 { // a node accepts new connections while its shard is down
			m.incidents = append(m.incidents, *reconnect)
		}
	}
	g.failed = g.failed || err != nil
	if n.backingOff && err == nil {
		from := max(n.failingSince, n.lastRefused, now-maxBackoff-n.newest.took())
		m.incidents = append(m.incidents, results.Incident{Kind: results.Reconnecting, Node: n.name, From: from, To: now})
	}
	n.backingOff = errors.Is(err, ErrBackingOff)
	served := err == nil && (kind != bench.Read || !n.readOnly)
	allServe := !m.shardIsDown(now)
	m.witness(n, served && allServe && !n.failing(now))
	if allServe || !served {
		n.refusals.established(m, now, served)
		m.service.established(m, now, served)
	}
	switch {
	case err != nil:
		n.readOnly, n.lastError = n.readOnly || errors.Is(err, ErrReadOnly), reason
	case served:
		n.unanswered, n.unsent, n.readOnly, n.lastError, n.backoff = 0, 0, false, "", 0
		n.lastServed, m.latency = now, latency
	}
}

// swap makes conn the node's established connection. conn then holds the returned generation. The caller
// holds the lock.
func (m *Monitor) swap(n *node, conn Conn) (old *generation) {
	old = n.current
	conn.Swap()
	n.retire()
	n.unwitnessed = nil
	n.current = newGeneration()
	n.unanswered, n.unsent, n.readOnly, n.backingOff, n.lastError = 0, 0, false, false, ""
	return old
}

// replace switches the node's sessions to the connection of a successful attempt, if the established
// connections have been failing since before the attempt began. It blocks until the replaced connections
// can be closed.
func (m *Monitor) replace(n *node, a *attempt, conn Conn, readOnly bool) {
	m.mu.Lock()
	now := m.now()
	// A replica's sessions go to the primary, so they also fail while the whole service is down.
	excused := readOnly && m.hasPrimary && !slices.ContainsFunc(m.nodes, func(other *node) bool { return other != n && other.lastServed > a.start })
	if !n.failing(now) || a.start < n.failingSince || excused || n.backoff > 0 && now < n.swapAfter || m.ctx.Err() != nil {
		m.mu.Unlock()
		return
	}
	stale := results.Incident{Kind: results.EstablishedDown, Node: n.name, From: n.failingSince, Within: m.hurried() + m.cfg.Spacing + m.cfg.Period, Error: n.lastError}
	reconnect := &results.Incident{
		Kind: results.Reconnecting, Node: n.name,
		From: max(n.failingSince, n.lastDown(n.newest)), To: now + 3*m.cfg.Period + 2*max(a.usual, a.took()) + minDifference/2,
	}
	// If most connections are held by requests from before the last success, they did not fail: we ran out.
	exhausted := n.unsent > 0 && 2*int64(n.unanswered-n.unsent) < n.current.inFlight.Load()
	old := m.swap(n, conn)
	next := n.current
	next.reconnect = reconnect
	n.backoff = min(max(2*n.backoff, time.Second), m.cfg.Timeout)
	n.swapAfter = now + n.backoff
	m.mu.Unlock()

	ctx, cancel := context.WithTimeout(m.requests, m.cfg.Timeout)
	defer cancel()
	defer old.cancel()
	defer context.AfterFunc(old.ctx, cancel)()
	stale.Ongoing = !exhausted && !m.awaitRecovery(ctx, n, conn, readOnly)
	m.mu.Lock()
	if stale.To = m.now(); next.helped && !exhausted && stale.To-reconnect.To >= minDifference+2*m.cfg.Spacing { // the first probe may wait two turns
		m.incidents = append(m.incidents, stale)
	}
	m.mu.Unlock()
	for old.inFlight.Load() > 0 && sleep.For(ctx, hurriedInterval) {
	}
}

// awaitRecovery probes connections that were replaced, to learn how long an application that kept them
// would be down. It reports whether they recovered before ctx ended.
func (m *Monitor) awaitRecovery(ctx context.Context, n *node, conn Conn, readOnly bool) bool {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(m.ctx, cancel)()
	for m.awaitTurn(ctx, n) {
		if err := conn.Probe(ctx); err == nil || readOnly && errors.Is(err, ErrReadOnly) {
			return true
		}
		if !sleep.For(ctx, m.hurried()-m.cfg.Spacing) {
			break
		}
	}
	return false
}
