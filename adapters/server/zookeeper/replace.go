package zookeeper

import (
	"context"

	"nines/adapters/host"
)

// RemoveMember does nothing. The membership is static, and the new node has the same myid.
func (*Server) RemoveMember(context.Context, host.Place, []host.Place) error { return nil }

// AddMember returns the usual processes. The leader synchronizes an empty node before it serves.
func (*Server) AddMember(_ context.Context, _ host.Place, _ []host.Place, usual []host.Process) ([]host.Process, error) {
	return usual, nil
}

// PromoteMember does nothing. The new node votes from its start.
func (*Server) PromoteMember(context.Context, host.Place, []host.Place) error { return nil }
