package redis

import (
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"strings"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/host"
)

// scanPageSize is the number of keys per request when a replica is read.
const scanPageSize = 500

// ScanReplica reads the keys that one server stores, whether it is the master or a replica.
func (s *Server) ScanReplica(ctx context.Context, at host.Place, keys string, visit func(key string, value []byte)) error {
	c, err := s.connections(s.node(at), at.ClientAt(Port))
	if err != nil {
		return err
	}
	names, err := scanKeys(ctx, c, keys)
	if err != nil {
		return err
	}
	return readKeys(ctx, c, names, visit)
}

// scanKeys returns the keys with a prefix on one server.
func scanKeys(ctx context.Context, c *goredis.Client, prefix string) (keys []string, err error) {
	const scanBatch = 1000 // keys examined per SCAN, which blocks other clients
	literal := strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`).Replace(prefix)
	scan := c.Scan(ctx, 0, literal+"*", scanBatch).Iterator()
	keys = slices.Collect(scan.Vals(ctx))
	return keys, scan.Err()
}

// ScanReplica is like [Server.ScanReplica], but asks only for the keys that were written, because the
// database holds other data too. Behind Sentinels, the name of the place is an address from
// [There.ListReplicas].
func (s *There) ScanReplica(ctx context.Context, at host.Place, _ string, visit func(key string, value []byte)) error {
	s.mu.Lock()
	names := slices.Collect(maps.Keys(s.wrote))
	s.mu.Unlock()
	sentinels := s.sentinels.Load()
	switch {
	case len(names) == 0, sentinels != nil && at.Client != "": // a Sentinel itself stores no keys
		return errors.ErrUnsupported
	case s.cluster.Load() != nil:
		return s.cluster.Load().readOwn(ctx, at, names, visit)
	case sentinels == nil:
		return readKeys(ctx, s.client(at), names, visit)
	}
	o := options(at.Name, 1)
	s.configure(o, sentinels.first)
	o.Dialer = nil // the configured dialer would connect to the master, not to this replica
	c := newClient(o)
	defer c.Close()
	return readKeys(ctx, c, names, visit)
}

// ListReplicas returns the addresses of the master and the replicas that a Sentinel knows, or nil if the
// nodes are not Sentinels. It leaves out the replicas that are down, because a Sentinel also remembers
// those that were removed long ago.
func (s *There) ListReplicas(ctx context.Context, at host.Place, _ string) ([]string, error) {
	sentinels := s.sentinels.Load()
	if sentinels == nil {
		return nil, nil
	}
	status, err := sentinels.status(ctx, at.Name)
	if err != nil {
		return nil, err
	}
	replicas, err := sentinels.clients[at.Name].Replicas(ctx, sentinels.name).Result()
	if err != nil {
		return nil, err
	}
	addresses := []string{status.Leader}
	for _, r := range replicas {
		address := net.JoinHostPort(r["ip"], r["port"])
		if address != status.Leader && !strings.Contains(r["flags"], "_down") && !strings.Contains(r["flags"], "disconnected") {
			addresses = append(addresses, address)
		}
	}
	return addresses, nil
}

// readKeys visits those of the keys that exist. It sends GET, the only read command that the workload
// needs permission for. It skips the keys of other shards.
func readKeys(ctx context.Context, c *goredis.Client, names []string, visit func(key string, value []byte)) error {
	for page := range slices.Chunk(names, scanPageSize) {
		pipe, values := c.Pipeline(), make([]*goredis.StringCmd, len(page))
		for i, name := range page {
			values[i] = pipe.Get(ctx, name)
		}
		if _, err := pipe.Exec(ctx); err != nil && !errors.Is(err, goredis.Nil) && !isRedirection(err) {
			return err
		}
		for i, v := range values {
			if value, err := v.Bytes(); err == nil {
				visit(page[i], value)
			} else if !errors.Is(err, goredis.Nil) && !isRedirection(err) {
				return err
			}
		}
	}
	return nil
}
