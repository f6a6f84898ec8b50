package server

import (
	"errors"

	"nines/adapters/host"
	"nines/internal/load/election"
)

// An elector is a [Server] that has leases, or sessions that can serve as leases.
type elector interface {
	NewCandidate(all []host.Place, keys string, set election.Settings) (election.Candidate, error)
}

// NewCandidate implements [election.Server]. It is an implementation detail of nines.
func (c *Cluster) NewCandidate(set election.Settings) (election.Candidate, error) {
	return newCandidate(c.server, &c.world, set)
}

// NewCandidate is like [Cluster.NewCandidate].
func (c *Hosted) NewCandidate(set election.Settings) (election.Candidate, error) {
	return newCandidate(c.server, &c.world, set)
}

func newCandidate(s Server, w *host.World, set election.Settings) (election.Candidate, error) {
	e, ok := s.(elector)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	return e.NewCandidate(w.Site.Places(), w.Keys, set)
}
