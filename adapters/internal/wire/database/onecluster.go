package database

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"nines/adapters/internal/connpool"
	"nines/bench"
	"nines/internal/existing/refusal"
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

// checkOnePrimary returns an error if different servers accept writes. One of them may be a replica, and a
// row that nines writes there can stop its replication.
func (s *Existing) checkOnePrimary(ctx context.Context) error {
	if primary, _ := s.primary(); primary.role.ServerID == "" && !s.anyRole(Role.isDistributed) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	places := s.places()
	roles := make([]Role, len(places))
	var all sync.WaitGroup
	for i, at := range places {
		if n, p, err := s.node(at); err == nil {
			all.Go(func() { roles[i], _ = s.askRole(ctx, n, p.requests) }) // a node that is down gets no writes
		}
	}
	all.Wait()
	for i, a := range roles {
		for j, b := range roles {
			if a.Writable && b.Writable && a.ServerID != b.ServerID && places[i].Name < places[j].Name {
				return fmt.Errorf("%s and %s both accept writes, and writing to a replica can stop its replication: "+
					"set read_only on the replicas, list only the primary, or use --read-only", places[i].Name, places[j].Name)
			}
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
