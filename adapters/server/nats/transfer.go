package nats

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/host"
)

// Transfer implements [nines/adapters/server.Transferrer]. It asks the leader of the bucket's stream to
// step down, as nats stream cluster step-down does.
func (s *Server) Transfer(ctx context.Context, from, _ host.Place) error {
	s.mu.Lock()
	conn := s.conns[from.Name]
	s.mu.Unlock()
	reply, err := conn.RequestWithContext(ctx, jetstream.DefaultAPIPrefix+"STREAM.LEADER.STEPDOWN."+streamFor(bucket, s.messages), nil)
	if err != nil {
		return err
	}
	var response struct{ Error *jetstream.APIError }
	if err := json.Unmarshal(reply.Data, &response); err != nil {
		return fmt.Errorf("parse the response to a step-down request: %w", err)
	}
	if response.Error != nil {
		return response.Error
	}
	return nil
}

// Switchover returns a timeout that allows for an election, and true because the old leader picks its
// successor.
func (*Server) Switchover() (timeout time.Duration, choosesSuccessor bool) {
	return 15 * time.Second, true
}
