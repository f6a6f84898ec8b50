package redis

import (
	"context"
	"errors"
	"strconv"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
)

// connectionMemory is about how much memory Redis uses for the buffers of one connection.
const connectionMemory = 48 << 10

// Meter returns a meter for a node's memory. At maxmemory, Redis rejects writes or evicts keys.
func (s *There) Meter(at host.Place) footprint.Meter {
	return func(ctx context.Context) (u footprint.Usage, err error) {
		const fix = "give the user the ACL rule +info"
		text, err := s.client(at).Info(ctx).Result() // before Redis 7, only one section can be named
		if isUnavailable(err) {
			return u, &footprint.UnknownQuotaError{Cause: reconnect.Reason(ctx, err), Fix: fix}
		} else if err != nil {
			return u, err
		}
		info := parseInfo(text)
		if info["redis_mode"] == sentinelMode || info["server_mode"] == sentinelMode {
			return u, errors.New("the master is not known yet")
		}
		limit, noLimit := strconv.ParseInt(info["maxmemory"], 10, 64)
		used, noUsage := strconv.ParseInt(info["used_memory"], 10, 64)
		if noLimit != nil || noUsage != nil {
			return u, &footprint.UnknownQuotaError{Cause: "INFO lacks maxmemory or used_memory", Fix: "connect to the servers without a proxy"}
		}
		evicted, _ := strconv.ParseInt(info["evicted_keys"], 10, 64) // a server that does not count them has none
		return footprint.Usage{Used: used, Limit: limit, Reserve: connections * connectionMemory, Evicted: evicted, Quota: "maxmemory"}, nil
	}
}
