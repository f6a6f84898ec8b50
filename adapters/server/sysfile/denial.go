package sysfile

import (
	"context"

	"nines/adapters/existing/refusal"
)

// runLeaderCheck runs the leader check on a node. On an existing cluster, it backs off if the user may not run it.
func (s *Server) runLeaderCheck(ctx context.Context, check *probe, n *node) (output string, err error) {
	send := func() (err error) {
		if output, err = s.run(ctx, check, n.place); err == nil {
			s.leaderCheckPassed.Store(true)
		}
		return err
	}
	if s.mayLackPrivilege(check) {
		err = n.leaderBackoff.Do(send)
	} else {
		err = send()
	}
	return output, err
}

// mayLackPrivilege reports whether a denial of the leader check is about the user. If the check asks for the node's
// own role, and has passed somewhere, a denial can be how a follower responds.
func (s *Server) mayLackPrivilege(check *probe) bool {
	return s.config.Existing != nil && (check.Address != nil || !s.leaderCheckPassed.Load())
}

// denial returns the error of a leader check if the user may not run it, and otherwise nil.
func (s *Server) denial(check *probe, err error) error {
	if s.mayLackPrivilege(check) && refusal.LacksPrivilege(err) {
		return err
	}
	return nil
}
