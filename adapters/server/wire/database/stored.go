package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"strings"

	"nines/adapters/existing/footprint"
	"nines/adapters/host"
)

// Clean implements server.Cleaner.
func (s *Existing) Clean(ctx context.Context, at host.Place, keys string) (left []string, err error) {
	s.mu.Lock()
	touched := s.touched
	s.table = tableRemoved
	s.mu.Unlock()
	if !touched {
		return nil, nil
	}
	p, role, err := s.writable(ctx, at)
	if role.remotePrimary {
		err = errNotPrimary
	}
	if err == nil {
		err = p.Drop(ctx, tableOf(keys))
	}
	if err != nil {
		return []string{"the " + s.Noun + " " + tableOf(keys)}, fmt.Errorf("remove it through node %s: %w", at.Name, err)
	}
	return nil, nil
}

// writable returns the pool and the role of a node if it is a primary. A replica may not refuse a privileged user.
func (s *Existing) writable(ctx context.Context, at host.Place) (Pool, Role, error) {
	n, p, err := s.node(at)
	if err != nil {
		return nil, Role{}, err
	}
	role, err := s.askRole(ctx, n, p.requests)
	if role.isUnknown() {
		s.resolveUnknown(ctx)
		role, err = s.askRole(ctx, n, p.requests)
	}
	if err = cmp.Or(err, role.Unknown); err != nil {
		return nil, role, err
	}
	primary, _ := s.primary()
	s.mu.Lock()
	defer s.mu.Unlock()
	isPrimary := role.Writable && role.ServerID == primary.role.ServerID && !n.foreign
	if !isPrimary && !role.remotePrimary {
		return nil, role, errNotPrimary
	}
	return p.requests, role, nil
}

var errNotPrimary = errors.New("it is not the primary")

// Stored lists the tables that any watch or trial has in the database. It leaves out a table with a key
// that nines cannot have written.
func (s *Existing) Stored(ctx context.Context, at host.Place) (all []footprint.Data, err error) {
	p, role, err := s.writable(ctx, at)
	if err == nil && !role.isDistributed() {
		err = s.checkOnePrimary(ctx)
	}
	if err != nil {
		return nil, err
	}
	names, err := p.Tables(ctx)
	if err != nil {
		return nil, fmt.Errorf("list %ss: %w", s.Noun, err)
	}
	for _, name := range names {
		prefix, ok := footprint.PrefixOf("nines_" + strings.ToUpper(strings.TrimPrefix(name, "nines_")))
		if !ok || tableOf(prefix) != name {
			continue
		}
		d := footprint.Data{Prefix: prefix, Name: s.Noun + " " + name, Remove: func(ctx context.Context) error { return p.Drop(ctx, name) }}
		ours, err := summarize(ctx, p, Table{Name: name, Prefix: prefix}, &d)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", d.Name, err)
		}
		if ours {
			all = append(all, d)
		}
	}
	return all, nil
}

// StoresPerNode reports whether the nodes that have responded belong to groups with tables of their own.
func (s *Existing) StoresPerNode() bool {
	return s.anyRole(func(r Role) bool { return r.Group != "" })
}

// A Summarizer is a [Pool] that can describe a table without transferring its rows.
type Summarizer interface {
	// Summarize sets the Keys and the Version of d, and reports whether nines can have written all keys.
	// It returns [errors.ErrUnsupported] if the server cannot.
	Summarize(ctx context.Context, t Table, d *footprint.Data) (ours bool, err error)
}

func summarize(ctx context.Context, p Pool, t Table, d *footprint.Data) (ours bool, err error) {
	if s, ok := p.(Summarizer); ok {
		if ours, err = s.Summarize(ctx, t, d); !errors.Is(err, errors.ErrUnsupported) {
			return ours, err
		}
	}
	var sum uint64 // of checksums, because a transfer between two rows keeps the sum of their numbers
	ours = true
	err = p.Rows(ctx, t.Name, func(key string, r Row) bool {
		rest, found := strings.CutPrefix(key, t.Prefix)
		ours = found && footprint.AreKeys([]string{rest})
		d.Keys++
		sum += uint64(crc32.ChecksumIEEE(append(fmt.Append(nil, key, r.ID), r.Data...)))
		return ours
	})
	d.Version = fmt.Sprint(sum)
	return ours, err
}
