package sharded

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/wire"
	"nines/bench"
)

// A group is a client of the file's protocol, and the nodes that it connects to.
type group struct {
	shard  Shard // the zero value if the group is not about one shard
	client wire.Client
	funcs  server.ClientFuncs // of the client
	nodes  []*member          // fixed once the client is attached

	prepared, cleaned atomic.Bool // on an existing cluster

	mu   sync.Mutex
	turn int
}

// A member is a node of a group. Apart from its place, it is guarded by the group's mutex.
type member struct {
	host.Place
	status   bench.Status // up, until a status request has failed
	failed   bool         // its latest operation failed
	inFlight int
	waiting  time.Time // since when it has had operations in flight without finishing any
}

func newGroup(s Shard, client wire.Client) *group {
	funcs := server.FuncsOf(client)
	if funcs.NameKeys != nil {
		funcs.NameKeys(func(uint64) string { return s.KeyStart })
	}
	return &group{shard: s, client: client, funcs: funcs}
}

// keys returns the key prefix to pass to the client.
func (g *group) keys(prefix string) string {
	if g.funcs.NameKeys != nil {
		return prefix
	}
	return g.shard.KeyStart + prefix
}

func (g *group) add(at host.Place) {
	g.nodes = append(g.nodes, &member{Place: at, status: bench.Status{Up: true}})
}

// member returns the node with this name, or nil.
func (g *group) member(name string) *member {
	if i := slices.IndexFunc(g.nodes, func(m *member) bool { return m.Name == name }); i >= 0 {
		return g.nodes[i]
	}
	return nil
}

func (g *group) places() (all []host.Place) {
	for _, m := range g.nodes {
		all = append(all, m.Place)
	}
	return all
}

// attach shows the client a cluster that consists of the group's nodes.
func (g *group) attach(w *host.World) error {
	if g.funcs.AllowRedirects != nil {
		g.funcs.AllowRedirects(w.Site.Places())
	}
	if g.funcs.Attach == nil {
		return nil
	}
	part := *w
	part.Site = site(g.places())
	part.Keys = g.keys(w.Keys)
	part.Nodes = nil
	for _, m := range g.nodes {
		part.Nodes = append(part.Nodes, m.Name)
	}
	return g.funcs.Attach(&part)
}

// A site is a [host.Site] that only has addresses.
type site []host.Place

func (s site) Places() []host.Place { return s }
func (site) Close() error           { return nil }

// explain adds the shard to an error.
func (g *group) explain(err error) error {
	if err == nil || g.shard.Name == "" {
		return err
	}
	return fmt.Errorf("shard %s: %w", g.shard.Name, err)
}

// observe records the status of a node. Once the node is back, or knows another leader, it may serve again.
func (g *group) observe(node string, s bench.Status) {
	m := g.member(node)
	if m == nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if s.Up && (!m.status.Up || s.Leader != "" && s.Leader != m.status.Leader) {
		m.failed = false
	}
	m.status = s
}

// leader returns the node that claims to lead in the highest term, or nil.
func (g *group) leader() (newest *member) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, m := range g.nodes {
		if m.status.Leader == m.Name && (newest == nil || m.status.Term > newest.status.Term) {
			newest = m
		}
	}
	return newest
}

// maxSilence is how long a node may leave all its operations unanswered before nodes that have failed get another
// chance. Without that, a leader that hangs would hide its successor until the first operation timed out.
const maxSilence = 50 * time.Millisecond

// serves reports whether the node is known to be a good choice.
func (m *member) serves(now time.Time) bool {
	return m.status.Up && !m.failed && (m.inFlight == 0 || now.Sub(m.waiting) < maxSilence)
}

// begin chooses the node for an operation, unless the caller has. A shard counts as available while any of its
// nodes serves, so the choice avoids the nodes that do not. If none does, all take turns, and the first to recover
// is found by the next few operations.
func (g *group) begin(chosen *member) *member {
	now := time.Now()
	g.mu.Lock()
	defer g.mu.Unlock()
	if chosen == nil {
		g.turn = (g.turn + 1) % len(g.nodes)
		chosen = g.leastBusy(now)
	}
	if chosen == nil {
		chosen = g.nodes[g.turn]
	}
	if chosen.inFlight == 0 {
		chosen.waiting = now
	}
	chosen.inFlight++
	return chosen
}

// leastBusy returns the serving node with the fewest operations in flight, or nil. So a node that hangs gets few.
func (g *group) leastBusy(now time.Time) (best *member) {
	for i := range g.nodes {
		m := g.nodes[(g.turn+i)%len(g.nodes)]
		if m.serves(now) && (best == nil || m.inFlight < best.inFlight) {
			best = m
		}
	}
	return best
}

// end records the outcome of an operation. An aborted transaction is a response of a node that works. The first
// success after all nodes have failed ends an outage of the shard, which says nothing about single nodes.
func (g *group) end(m *member, err error) {
	now := time.Now()
	g.mu.Lock()
	defer g.mu.Unlock()
	m.inFlight--
	m.waiting = now
	if err == nil && !slices.ContainsFunc(g.nodes, func(m *member) bool { return !m.failed }) {
		for _, other := range g.nodes {
			other.failed = false
		}
	}
	m.failed = err != nil && !errors.Is(err, bench.ErrAborted)
}
