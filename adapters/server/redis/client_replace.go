package redis

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"slices"

	"nines/adapters/host"
)

// RemoveMember does nothing. Sentinels cannot remove a node, and its replacement has the same addresses.
func (*Server) RemoveMember(context.Context, host.Place, []host.Place) error { return nil }

// AddMember returns the processes of a replica of the current master. If the node was the master, it fails until the
// Sentinels have promoted another one, because the replicas would copy an empty master.
func (s *Server) AddMember(ctx context.Context, at host.Place, all []host.Place, usual []host.Process) ([]host.Process, error) {
	views := s.sentinelViews(ctx, all)
	if slices.ContainsFunc(views, func(v sentinelView) bool { return v.master.address() == at.ClientAt(Port) }) {
		return nil, fmt.Errorf("the Sentinels have not completed a failover from %s", at.Name)
	}
	current, err := agreedMaster(views, all)
	if err != nil {
		return nil, err
	}
	var random [20]byte
	rand.Read(random[:])
	id := hex.EncodeToString(random[:])
	n := s.node(at)
	s.mu.Lock()
	defer s.mu.Unlock()
	n.sentinelID = id
	return AsReplacement(usual, current, all, id), nil
}

// PromoteMember returns nil once the other Sentinels count a node's new Sentinel instead of its old one. Older
// versions keep both, which raises the majority, until SENTINEL RESET makes them discover all nodes again.
func (s *Server) PromoteMember(ctx context.Context, at host.Place, all []host.Place) error {
	n := s.node(at)
	s.mu.Lock()
	id := n.sentinelID
	s.mu.Unlock()
	views, others := s.sentinelViews(ctx, all), len(all)-1
	if _, err := agreedMaster(views, all); err != nil {
		return err
	}
	for _, v := range views { // in order, so that each Sentinel has recovered from its reset before the next
		switch {
		case len(v.sentinels) < others || len(v.replicas) < others:
			return fmt.Errorf("the Sentinel of %s has not discovered all nodes", v.node.Name)
		case v.node.Name != at.Name && instanceAt(v.sentinels, at.ClientAt(SentinelPort))["runid"] != id:
			return fmt.Errorf("the Sentinel of %s has not discovered the new Sentinel of %s", v.node.Name, at.Name)
		case len(v.sentinels) > others:
			if err := s.node(v.node).sentinel.Reset(ctx, Master).Err(); err != nil {
				return fmt.Errorf("reset the Sentinel of %s: %w", v.node.Name, err)
			}
			return fmt.Errorf("the Sentinel of %s has just been reset", v.node.Name)
		}
	}
	return nil
}
