package server

import (
	"errors"

	"nines/adapters/host"
	"nines/workloads/election"
)

// NewCandidate implements [election.Server]. It is an implementation detail of nines.
func (c *Cluster) NewCandidate(set election.Settings) (election.Candidate, error) {
	return newCandidate(c.funcs, &c.world, set)
}

// NewCandidate is like [Cluster.NewCandidate].
func (c *Hosted) NewCandidate(set election.Settings) (election.Candidate, error) {
	return newCandidate(c.funcs, &c.world, set)
}

func newCandidate(funcs ClientFuncs, w *host.World, set election.Settings) (election.Candidate, error) {
	if funcs.NewCandidate == nil {
		return nil, errors.ErrUnsupported
	}
	return funcs.NewCandidate(w.Site.Places(), w.Keys, set)
}
