package etcd

import (
	"context"
	"fmt"
	"strconv"

	clientv3 "go.etcd.io/etcd/client/v3"

	"nines/adapters/existing/footprint"
	"nines/adapters/host"
)

// listBatch is the number of keys per range request.
const listBatch = 10_000

// Stored lists the data that any watch or trial has in the cluster.
func (s *Server) Stored(ctx context.Context, at host.Place) (all []footprint.Data, err error) {
	c, err := s.client(at)
	if err != nil {
		return nil, err
	}
	var keys []string
	revisions := make(map[string]int64) // latest revision under each key prefix
	for from, more := footprint.Root, true; more; {
		got, err := c.Get(ctx, from, clientv3.WithRange(clientv3.GetPrefixRangeEnd(footprint.Root)), clientv3.WithKeysOnly(), clientv3.WithLimit(listBatch))
		if err != nil {
			return nil, fmt.Errorf("list keys: %w", err)
		}
		for _, kv := range got.Kvs {
			key := string(kv.Key)
			if prefix, _, ok := footprint.Split(key); ok {
				keys, revisions[prefix] = append(keys, key), max(revisions[prefix], kv.ModRevision)
			}
			from = key + "\x00"
		}
		more = got.More
	}
	for prefix, own := range footprint.ByPrefix(keys) {
		all = append(all, footprint.Data{
			Prefix: prefix, Name: prefix, Keys: len(own), Version: strconv.FormatInt(revisions[prefix], 10),
			Remove: func(ctx context.Context) error { _, err := s.Clean(ctx, at, prefix); return err },
		})
	}
	return all, nil
}
