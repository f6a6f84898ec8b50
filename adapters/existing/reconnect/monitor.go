package reconnect

import (
	"context"
	"slices"
	"sync"
	"time"

	"nines/bench"
	"nines/results"
)

// Config describes the probes whose connections a [Monitor] looks after.
type Config struct {
	Base    time.Time     // time 0
	Period  time.Duration // time between two probes to the same node; must be positive
	Timeout time.Duration // timeout of one request
	// Spacing is the least time between two of the monitor's own requests to a node. 0 means no limit.
	Spacing time.Duration
	Tally   *Tally // counts the probes over new connections; must not be nil
}

const (
	// steadyInterval is the time between two new connections, over all nodes, while nothing fails. Each
	// node still gets at most one per probe period.
	steadyInterval = 200 * time.Millisecond
	// hurriedInterval is the time between two new connections to a node that is failing.
	hurriedInterval = 100 * time.Millisecond
	// maxBackoff is the longest time that a client library waits before it reconnects.
	maxBackoff = 250 * time.Millisecond
	// minDifference is how long new connections must fail while established ones work, or the reverse,
	// to count as an incident.
	minDifference = 500 * time.Millisecond
)

// A Monitor is a [bench.Cluster] whose sessions use the target's established connections.
type Monitor struct {
	bench.Cluster
	cfg    Config
	target Target // nil if the cluster's connections cannot be replaced
	ctx    context.Context
	cancel context.CancelFunc
	tasks  sync.WaitGroup
	// requests outlasts Stop, so that the requests on replaced connections can finish.
	requests context.Context
	// routed means that the client has connections to each shard's leader. It replaces them by itself.
	routed bool
	// sharedLimit is how many requests of one kind all shards together can have in flight to a node, or 0.
	sharedLimit int

	mu         sync.Mutex
	nodes      []*node
	shards     []*shardState // empty if the cluster is not sharded
	service    refusals      // new connections to all nodes together
	hasPrimary bool          // a new connection has reached a node that accepts writes
	latency    time.Duration // the latency of the latest success on any established connection
	incidents  []results.Incident
}

// Start starts monitoring a cluster. If it is not a [Target], the monitor only passes requests on.
func Start(ctx context.Context, c bench.Cluster, cfg Config) *Monitor {
	m := &Monitor{Cluster: c, cfg: cfg, requests: ctx}
	m.ctx, m.cancel = context.WithCancel(ctx)
	if m.target, _ = c.(Target); m.target == nil {
		return m
	}
	names := c.Nodes()
	for i, name := range names {
		n := &node{lastRefused: longAgo, name: name, current: newGeneration(), newest: new(attempt), refusals: refusals{node: name}}
		n.lastAttempt = m.now() - m.steady()*time.Duration(len(names)-i)/time.Duration(len(names))
		m.nodes = append(m.nodes, n)
	}
	m.followShards()
	for _, n := range m.nodes {
		m.tasks.Go(func() { m.probeLoop(n) })
	}
	return m
}

// Stop closes the monitor's own connections, and ends the incidents that are in progress. It waits for the
// requests on replaced connections, unless the context of [Start] has ended. It does not close the cluster.
func (m *Monitor) Stop() {
	m.mu.Lock()
	if m.ctx.Err() == nil {
		m.incidents = append(m.incidents, m.ongoing()...)
		for _, n := range m.nodes {
			for len(n.overtaken) > 0 {
				m.endOvertaken(n, m.now())
			}
			m.settleDisplaced(n)
		}
	}
	m.cancel()
	m.mu.Unlock()
	m.tasks.Wait()
}

// Incidents returns the incidents that have ended, in the order in which they ended, omitting the first
// skip.
func (m *Monitor) Incidents(skip int) []results.Incident {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.incidents[skip:])
}

// Ongoing returns the periods in progress in which only new connections fail.
func (m *Monitor) Ongoing() []results.Incident {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.ctx.Err() != nil {
		return nil
	}
	return m.ongoing()
}

func (m *Monitor) ongoing() (all []results.Incident) {
	if i, ok := m.service.open(m, m.now()); ok {
		return append(all, i)
	}
	for _, n := range m.nodes {
		if i, ok := n.refusals.open(m, m.now()); ok {
			all = append(all, i)
		}
	}
	return all
}

func (m *Monitor) now() time.Duration { return time.Since(m.cfg.Base) }

// steady returns the time between two new connections to a healthy node. hurried does the same for a
// failing node.
func (m *Monitor) steady() time.Duration {
	return max(m.cfg.Period, m.cfg.Spacing, steadyInterval*time.Duration(len(m.Nodes())))
}

func (m *Monitor) hurried() time.Duration { return max(m.cfg.Period, m.cfg.Spacing, hurriedInterval) }
