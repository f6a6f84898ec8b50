package raft

import "nines/adapters/replica/step"

// CommitsOldTerms returns machines with a deliberate bug, to calibrate the checkers: a leader commits
// entries of earlier terms as soon as a majority has them. An acknowledged write can then be overwritten
// by a later leader that never had it, as in figure 8 of the paper.
func CommitsOldTerms(cfg Config) step.New {
	return func(env step.Config) (step.Machine, error) {
		n, err := newNode(cfg, env)
		return commitsOldTerms{n}, err
	}
}

type commitsOldTerms struct{ *node }

// Step also commits the entries that the correct machine refuses to commit by counting replicas.
func (h commitsOldTerms) Step(in step.Input, out *step.Output) {
	h.node.Step(in, out)
	if !h.isLeader() {
		return
	}
	h.committed = max(h.committed, h.majority(matchOf))
	h.out = out
	h.apply()
	h.out = nil
}
