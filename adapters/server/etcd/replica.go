package etcd

import (
	"context"

	clientv3 "go.etcd.io/etcd/client/v3"

	"nines/adapters/host"
)

// ScanReplica reads the keys that one member stores, with serializable reads.
func (s *Server) ScanReplica(ctx context.Context, at host.Place, keys string, visit func(key string, value []byte)) error {
	const pageSize = 1000
	c, err := s.client(at)
	if err != nil {
		return err
	}
	end := clientv3.WithRange(clientv3.GetPrefixRangeEnd(keys))
	for from := keys; ; {
		page, err := c.Get(ctx, from, end, clientv3.WithSerializable(), clientv3.WithLimit(pageSize))
		if err != nil {
			return err
		}
		for _, kv := range page.Kvs {
			visit(string(kv.Key), kv.Value)
			from = string(kv.Key) + "\x00"
		}
		if !page.More {
			return nil
		}
	}
}
