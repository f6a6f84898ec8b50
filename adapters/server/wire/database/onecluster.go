package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"nines/adapters/existing/reconnect"
	"nines/adapters/existing/refusal"
	"nines/adapters/server/internal/connpool"
	"nines/bench"
)

// surveyTimeout limits a request to all nodes, some of which may be down.
const surveyTimeout = 2 * dialTimeout

// anyRole reports whether the latest role of any node meets a condition, which is evaluated while s.mu is held.
func (s *nodes) anyRole(holds func(Role) bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range s.byName {
		if holds(n.role) {
			return true
		}
	}
	return false
}

// writableNodes returns copies of the responsive nodes that accept writes, sorted by name.
func (s *nodes) writableNodes() (all []node) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range s.byName {
		if n.role.Writable && !n.confirmed.IsZero() {
			all = append(all, *n)
		}
	}
	slices.SortFunc(all, func(a, b node) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// survey asks all nodes whose latest role meets a condition for their roles. A node that is down has the zero role.
func (s *Existing) survey(ctx context.Context, only func(Role) bool) map[string]Role {
	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	for _, at := range s.Endpoints {
		_, _, _ = s.node(at) // its own requests report the error
	}
	roles := make(map[string]Role)
	var all sync.WaitGroup
	s.mu.Lock()
	for _, n := range s.byName {
		if p := n.requests; only(n.role) {
			all.Go(func() {
				role, err := s.askRole(ctx, n, p)
				s.mu.Lock()
				defer s.mu.Unlock()
				if err == nil {
					roles[n.Name] = role
				}
			})
		}
	}
	s.mu.Unlock()
	all.Wait()
	return roles
}

func everyRole(Role) bool { return true }

func (r Role) isUnknown() bool { return r.Unknown != nil }

// resolveUnknown asks again for unknown roles once all nodes have been asked, because it may take the other nodes to
// explain what one shows. It does nothing once the table exists.
func (s *Existing) resolveUnknown(ctx context.Context) {
	if done, _ := s.created(false); !done && s.anyRole(Role.isUnknown) {
		s.survey(ctx, everyRole)
		s.survey(ctx, Role.isUnknown)
	}
}

// errNoPrimary says why a session at a node with this role has no primary. If a server may have been promoted, it
// stops the measurement, which would otherwise count the refusal of nines as an outage.
func (s *Existing) errNoPrimary(role Role) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range s.byName {
		switch {
		case !n.role.isUnknown() || n.confirmed.IsZero():
		case s.table == tableMissing:
			return n.role.Unknown
		default:
			return reconnect.Mark(fmt.Errorf("%s accepts writes, but %w", n.Name, n.role.Unknown), bench.ErrFatal)
		}
	}
	why := cmp.Or(role.Why, "it is a "+s.Replica+" or read-only")
	return reconnect.Mark(errors.New(why+", and no other endpoint is the primary"), reconnect.ErrReadOnly)
}

// checkOnePrimary returns an error if different servers accept writes, and neither is known to be a replica. One of
// them may be, and a row that nines writes there can stop its replication.
func (s *Existing) checkOnePrimary(ctx context.Context) error {
	if primary, _ := s.primary(); primary.role.ServerID == "" && s.Endpoints == nil && !s.anyRole(Role.isDistributed) {
		return nil
	}
	roles := s.survey(ctx, everyRole)
	names := slices.Sorted(maps.Keys(roles))
	names = slices.DeleteFunc(names, func(name string) bool { return !roles[name].Writable && !roles[name].rival })
	for _, name := range names {
		if roles[name].ServerID != roles[names[0]].ServerID {
			return fmt.Errorf("%s and %s both accept writes, and writing to a replica can stop its replication: "+
				"set read_only on the replicas, list only the primary, or use --read-only", names[0], name)
		}
	}
	return nil
}

// checkSharedTable returns an error unless the writable nodes of a distributed database all see the table that
// has just been created. Those products show an ordinary user no cluster ID that would tell two clusters apart.
func (s *Existing) checkSharedTable(ctx context.Context, table string) error {
	nodes := s.writableNodes()
	if len(nodes) < 2 || !s.anyRole(Role.isDistributed) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	errs := make([]error, len(nodes))
	var all sync.WaitGroup
	for i, n := range nodes {
		all.Go(func() { _, errs[i] = n.requests.Do(ctx, Table{Name: table}, &bench.Op{Kind: bench.Read}) })
	}
	all.Wait()
	has := slices.Index(errs, nil)
	lacks := slices.IndexFunc(errs, func(err error) bool { return errors.Is(err, ErrNoTable) })
	if has < 0 || lacks < 0 {
		return nil
	}
	return errUnshared(&nodes[has], &nodes[lacks])
}

func errUnshared(has, lacks *node) error {
	fix := "list the nodes of only one cluster"
	if has.role.Group == UnknownGroup {
		fix = "connect to the database that has the extension citus, or list only one primary and its standbys"
	}
	return refusal.Unsuitable(fmt.Errorf("%s and %s both accept writes, but %[2]s does not see the table that nines has on %[1]s: %[3]s",
		has.Name, lacks.Name, fix))
}

// refuse drops the table, and makes all later operations fail for the given reason.
func (s *Existing) refuse(ctx context.Context, on Pool, table string, why error) error {
	const dropTimeout = 10 * time.Second
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), dropTimeout)
	defer cancel()
	if err := on.Drop(ctx, table); err != nil {
		why = fmt.Errorf("%w; the %s %s remains, and nines cleanup removes it: %w", why, s.Noun, table, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refused = why
	return why
}

// admitCreation returns an error if the table must not be created through a pool. Otherwise it records that the
// table may exist from now on.
func (s *Existing) admitCreation(on Pool, again bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.table == tableRemoved {
		return connpool.ErrClosed
	}
	for _, n := range s.byName {
		switch {
		case n.requests != on:
		case s.isRemote(n.role):
			return errors.New("another group of nodes stores the table")
		case !again:
			s.creator = n
		case s.creator != nil && s.creator != n && (s.creator.role.Peer || n.role.Peer): // peers would share the table
			n.foreign = true
			return errUnshared(s.creator, n)
		}
	}
	s.touched = true
	return nil
}
