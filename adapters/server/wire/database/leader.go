package database

import (
	"context"
	"errors"
	"fmt"
	"time"

	"nines/adapters/host"
	"nines/bench"
	"nines/internal/sleep"
)

// DialLeader opens a session for the final reads. If several nodes accept writes, the leader is only nominal and
// may lag. A read then returns a value once all of them have it.
func (s *Existing) DialLeader(ctx context.Context, at host.Place, keys string) (bench.Client, error) {
	own, err := s.Dial(ctx, at, keys, 0)
	if err != nil {
		return nil, err
	}
	var peers []bench.Client
	for _, place := range s.peersOf(at) {
		peer, err := s.Dial(ctx, place, keys, 0)
		if err != nil {
			return nil, err
		}
		peers = append(peers, peer)
	}
	return session(func(ctx context.Context, op *bench.Op) (bench.Reply, error) {
		const pause = 100 * time.Millisecond
		for {
			r, err := own.Do(ctx, op)
			if err == nil && op.Kind == bench.Read {
				err = confirm(ctx, peers, op, r.Value)
			}
			if !errors.Is(err, errPrimariesDiffer) || !sleep.For(ctx, pause) {
				return r, err
			}
		}
	}), nil
}

var errPrimariesDiffer = errors.New("the nodes that accept writes have different values")

// confirm returns an error unless all sessions read the same value.
func confirm(ctx context.Context, sessions []bench.Client, read *bench.Op, value uint64) error {
	for _, s := range sessions {
		r, err := s.Do(ctx, read)
		if err != nil {
			return err
		}
		if r.Value != value {
			return fmt.Errorf("key %016x: %w", read.Key, errPrimariesDiffer)
		}
	}
	return nil
}

// peersOf returns the other nodes that are up and accept writes by design.
func (s *Existing) peersOf(at host.Place) (peers []host.Place) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range s.byName {
		if n.Name != at.Name && n.role.isOneOfMany() && !n.confirmed.IsZero() {
			peers = append(peers, n.Place)
		}
	}
	return peers
}
