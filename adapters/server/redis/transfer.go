package redis

import (
	"context"
	"strings"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/host"
)

// Transfer implements [nines/adapters/server.Transferrer] with SENTINEL FAILOVER. Valkey 9 can coordinate
// that with the master, which then accepts no write that its successor lacks.
func (s *Server) Transfer(ctx context.Context, from, _ host.Place) error {
	sentinel := s.node(from).sentinel
	if s.Valkey {
		err := sentinel.Process(ctx, goredis.NewStatusCmd(ctx, "sentinel", "failover", Master, "coordinated"))
		if err == nil || !strings.Contains(strings.ToLower(err.Error()), "wrong number of arguments") {
			return err
		}
	}
	return sentinel.Failover(ctx, Master).Err()
}

// Switchover returns the timeout of a transfer, and true because the Sentinel selects the replica.
func (*Server) Switchover() (timeout time.Duration, choosesSuccessor bool) {
	return 15 * time.Second, true
}
