package redisclient

import (
	"context"
	"strconv"

	"nines/adapters/host"
	"nines/internal/existing/footprint"
)

// connectionMemory is about how much memory Redis uses for the buffers of one connection.
const connectionMemory = 48 << 10

// Meter returns a meter for a node's memory. At maxmemory, Redis rejects writes or evicts keys.
func (s *There) Meter(at host.Place) footprint.Meter {
	denied := false // a denied command is not retried, because each attempt would appear in the ACL log
	return func(ctx context.Context) (u footprint.Usage, err error) {
		if denied {
			return u, nil
		}
		text, err := s.client(at).Info(ctx, "memory").Result()
		if err != nil {
			denied = isUnavailable(err)
			return u, err
		}
		info := parseInfo(text)
		u.Quota, u.Reserve = "maxmemory", connections*connectionMemory
		u.Limit, _ = strconv.ParseInt(info["maxmemory"], 10, 64) // a proxy may omit maxmemory, which leaves the limit at 0
		u.Used, err = strconv.ParseInt(info["used_memory"], 10, 64)
		return u, err
	}
}
