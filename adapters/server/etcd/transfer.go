package etcd

import (
	"context"
	"fmt"

	"nines/adapters/host"
)

// Transfer implements [server.Transferrer].
func (s *Server) Transfer(ctx context.Context, from, to host.Place) error {
	c, err := s.client(from)
	if err != nil {
		return err
	}
	s.mu.Lock()
	var id uint64
	for member, name := range s.names {
		if name == to.Name {
			id = member
		}
	}
	s.mu.Unlock()
	if id == 0 {
		return fmt.Errorf("the member ID of node %s is not known yet", to.Name)
	}
	_, err = c.MoveLeader(ctx, id)
	return err
}
