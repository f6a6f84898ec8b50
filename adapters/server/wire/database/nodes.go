package database

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
	"nines/adapters/server/internal/connpool"
	"nines/adapters/server/route"
	"nines/bench"
)

// nodes holds the pools and the latest role of each node.
type nodes struct {
	open     Opener
	poolSize int
	reigns   route.Reigns
	keyStart func(key uint64) string // see [Table]

	mu        sync.Mutex
	byName    map[string]*node // nil once closed
	creator   *node            // the node through which the table was first created, or nil
	homeGroup string           // the [Role.Group] that stores the table, or ""
}

// A node is guarded by nodes.mu, except for its place.
type node struct {
	host.Place
	pools
	onward map[string]Pool // connections from the node's network to other nodes, by address

	role      Role
	term      uint64    // orders the claims to be the primary; higher is more recent
	confirmed time.Time // when the node last reported its role; zero if the latest request failed
	overdue   time.Time // when a request for the role timed out, if nothing else has put it in doubt; otherwise zero
	asked     time.Time // when the first request for the role since the latest response was sent, or zero
	foreign   bool      // the node lacked the table of its supposed peers
}

// pools are the connections to a node.
type pools struct {
	requests Pool
	status   Pool // separate, so that status requests never wait for sessions
}

const statusPoolSize = 3

func (p pools) close() {
	var both sync.WaitGroup
	both.Go(p.requests.Close)
	p.status.Close()
	both.Wait()
}

func (s *nodes) openPools(at host.Place) (p pools, err error) {
	if p.requests, err = s.open(at, Dialer(nil), s.poolSize); err == nil {
		if p.status, err = s.open(at, Dialer(nil), statusPoolSize); err != nil {
			p.requests.Close()
		}
	}
	if err != nil {
		return p, fmt.Errorf("client of node %s: %w", at.Name, err)
	}
	return p, nil
}

// node returns a node and its current pools.
func (s *nodes) node(at host.Place) (*node, pools, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byName == nil {
		return nil, pools{}, connpool.ErrClosed
	}
	n := s.byName[at.Name]
	if n == nil {
		p, err := s.openPools(at)
		if err != nil {
			return nil, p, err
		}
		n = &node{Place: at, pools: p, onward: make(map[string]Pool)}
		s.byName[at.Name] = n
	}
	return n, n.pools, nil
}

// onward returns the connections from a node's network to an address.
func (s *nodes) onward(from *node, address string) (p Pool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byName == nil {
		return nil, connpool.ErrClosed
	}
	if from.onward[address] == nil {
		if p, err = s.open(host.Place{Name: address, Client: address}, Dialer(from.Dial), s.poolSize); err != nil {
			return nil, err
		}
		from.onward[address] = p
	}
	return from.onward[address], nil
}

// askRole asks a node for its role through one of its pools, and records the response.
func (s *nodes) askRole(ctx context.Context, n *node, p Pool) (Role, error) {
	s.mu.Lock()
	if n.asked.IsZero() {
		n.asked = time.Now()
	}
	s.mu.Unlock()
	role, err := p.Role(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil || ctx.Err() == nil {
		n.asked = time.Time{}
	}
	s.chooseHomeGroup(role)
	role = s.behindPrimary(n, s.inHomeGroup(role))
	switch {
	case p != n.requests && p != n.status: // the pool has been replaced, and may lead to another server
	case err != nil:
		trusted := !n.confirmed.IsZero() || !n.overdue.IsZero()
		n.forgetRole()
		if trusted && ctx.Err() != nil {
			n.overdue = time.Now()
		}
	default:
		n.overdue = time.Time{}
		n.role, n.confirmed = role, time.Now()
		if _, n.term = s.reigns.Says(n.Name, role.Writable); !role.Writable {
			n.term = 0
		}
	}
	return role, err
}

// behindPrimary returns a role as it applies while another server is still the primary. A former primary or a replica
// may come back from a restart as writable, so the primary changes only when it is demoted or stops responding.
// An elected primary takes over at once, because its partitioned predecessor may stay writable. The caller holds s.mu.
func (s *nodes) behindPrimary(n *node, role Role) Role {
	if !role.Writable || !role.Unelected {
		return role
	}
	for _, other := range s.byName {
		if other.term > n.term && other.role.Writable && !other.role.Peer && other.role.ServerID != role.ServerID && other.responds() {
			role.Writable, role.rival = false, true
		}
	}
	return role
}

// responds is false once a request for the node's role has failed, or has been waiting for long. A request that its
// sender has canceled says nothing. The caller holds nodes.mu.
func (n *node) responds() bool {
	return (!n.confirmed.IsZero() || !n.overdue.IsZero()) && (n.asked.IsZero() || time.Since(n.asked) < roleAge)
}

// roleAge is how long a primary's report of its role is trusted, unless it refuses a request.
const roleAge = time.Second

// forgetRole makes the next request ask for the node's role. The caller holds nodes.mu.
func (n *node) forgetRole() {
	n.confirmed = time.Time{}
	n.overdue = time.Time{}
}

// role returns a node's role. It asks every time unless the node is a primary, because a replica may just
// have been promoted, and because the sessions of a node must fail while that node is down.
func (s *nodes) role(ctx context.Context, n *node, p Pool, kind bench.Kind, via sender) (Role, error) {
	s.mu.Lock()
	role, confirmed := n.role, n.confirmed
	s.mu.Unlock()
	if role.Writable && time.Since(confirmed) < roleAge {
		return role, nil
	}
	return via.checkRole(ctx, n, p, kind)
}

// learn takes the outcome of an operation of a session at node n, which was sent to a pool.
func (s *nodes) learn(n *node, to Pool, kind bench.Kind, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if errors.Is(err, reconnect.ErrReadOnly) {
		n.forgetRole()
		for _, target := range s.byName {
			if target.requests == to {
				target.forgetRole()
			}
		}
	} else if err == nil && kind == bench.Write && to == n.requests && !n.overdue.IsZero() { // a slow primary
		n.confirmed = time.Now()
	}
}

// primary returns a copy of the responsive node that most recently became writable.
func (s *nodes) primary() (newest node, found bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range s.byName {
		if n.role.Writable && !n.confirmed.IsZero() && !n.foreign && n.term > newest.term {
			newest, found = *n, true
		}
	}
	return newest, found
}

// places returns the nodes that have been used so far.
func (s *nodes) places() (all []host.Place) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range s.byName {
		all = append(all, n.Place)
	}
	return all
}

// scan visits a digest of each row with the table's prefix that one node stores.
func (s *nodes) scan(ctx context.Context, at host.Place, t Table, visit func(key string, value []byte)) error {
	_, p, err := s.node(at)
	if err != nil {
		return err
	}
	return p.requests.Rows(ctx, t.Name, Digests(t.Prefix, visit))
}

// Digests returns a visitor of rows that passes on a digest of each row whose key has the prefix, which
// may follow the text of a shard.
func Digests(prefix string, visit func(key string, value []byte)) func(string, Row) bool {
	return func(key string, r Row) bool {
		if strings.Contains(key, prefix) {
			visit(key, fmt.Appendf(r.Data, " %d", r.ID))
		}
		return true
	}
}

// Supports implements wire.Client.
func (*nodes) Supports(kind bench.Kind) bool { return kind != bench.Receive }

// Ping implements wire.Client.
func (s *nodes) Ping(ctx context.Context, at host.Place) error {
	n, p, err := s.node(at)
	if err == nil {
		_, err = s.askRole(ctx, n, p.status)
	}
	return err
}

// Query implements wire.Client.
func (s *nodes) Query(ctx context.Context, at host.Place, query string) (string, error) {
	_, p, err := s.node(at)
	if err != nil {
		return "", err
	}
	return p.status.Query(ctx, query)
}

// Close closes all connections.
func (s *nodes) Close() error {
	s.mu.Lock()
	var all sync.WaitGroup
	for _, n := range s.byName {
		all.Go(n.pools.close)
		for _, p := range n.onward {
			all.Go(p.Close)
		}
	}
	s.byName = nil
	s.mu.Unlock()
	all.Wait()
	return nil
}
