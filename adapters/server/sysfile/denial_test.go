package sysfile

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"nines/adapters/existing/refusal"
	"nines/adapters/host"
	"nines/adapters/server/wire"
)

// A denyingClient denies every query.
type denyingClient struct {
	wire.Client
	queries int
}

func (c *denyingClient) Query(context.Context, host.Place, string) (string, error) {
	c.queries++
	return "", errors.New("NOPERM this user has no permissions to run the 'role' command")
}

func TestDeniedLeaderCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := new(denyingClient)
		s := &Server{client: client, config: wire.Config{Existing: new(wire.Existing)}}
		check, n := &probe{Check: new(Check)}, new(node)
		for range 10 {
			if _, err := s.leaderStatus(t.Context(), check, n); !refusal.LacksPrivilege(err) || client.queries != 1 {
				t.Fatalf("%v after %d queries", err, client.queries)
			}
		}
		s.leaderCheckPassed.Store(true)
		if _, err := s.leaderStatus(t.Context(), check, n); err != nil || client.queries != 2 {
			t.Errorf("once another node has passed: %v after %d queries", err, client.queries)
		}
	})
}
