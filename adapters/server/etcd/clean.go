package etcd

import (
	"context"
	"errors"
	"fmt"

	clientv3 "go.etcd.io/etcd/client/v3"

	"nines/adapters/host"
)

const (
	maxReported = 10   // how many remaining keys are reported
	deleteBatch = 1000 // keys per delete, which blocks other clients
)

// Clean implements [server.Cleaner].
func (s *Server) Clean(ctx context.Context, at host.Place, keys string) (left []string, err error) {
	if keys == "" {
		return nil, errors.New("remove keys: an empty prefix would delete all keys")
	}
	c, err := s.client(at)
	if err != nil {
		return nil, err
	}
	for {
		got, err := c.Get(ctx, keys, clientv3.WithPrefix(), clientv3.WithKeysOnly(), clientv3.WithLimit(deleteBatch))
		if err != nil {
			return left, fmt.Errorf("list keys through node %s: %w", at.Name, err)
		}
		if len(got.Kvs) == 0 {
			return nil, nil
		}
		left = nil
		for _, kv := range got.Kvs[:min(maxReported, len(got.Kvs))] {
			left = append(left, string(kv.Key))
		}
		first, last := got.Kvs[0].Key, got.Kvs[len(got.Kvs)-1].Key
		if _, err := c.Delete(ctx, string(first), clientv3.WithRange(string(last)+"\x00")); err != nil {
			return left, fmt.Errorf("remove keys through node %s: %w", at.Name, err)
		}
	}
}
