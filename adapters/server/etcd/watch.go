package etcd

import (
	"context"
	"fmt"
	"math"
	"strconv"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"nines/adapters/existing/messaging"
	"nines/adapters/server/internal/stored"
)

// Watch implements [messaging.Watchable]. It uses the library's gRPC stream instead of its Watcher, which hides a
// broken stream and chooses by itself where to resume. It requires a leader, as the library's documentation advises:
// otherwise an isolated member keeps the stream open for ever.
func (s *session) Watch(ctx context.Context, keys, after uint64, to messaging.Stream) error {
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(ctx))
	defer cancel()
	first, end := s.key(0), s.key(keys)
	var listed uint64
	if after == 0 {
		state, err := s.client.Get(ctx, first, clientv3.WithRange(end), clientv3.WithCountOnly())
		if err != nil {
			return err
		}
		listed = uint64(state.Header.Revision)
		after = listed
	}
	stream, err := pb.NewWatchClient(s.client.ActiveConnection()).Watch(ctx, grpc.MaxCallRecvMsgSize(math.MaxInt32))
	if err != nil {
		return err
	}
	create := &pb.WatchCreateRequest{Key: []byte(first), RangeEnd: []byte(end), StartRevision: int64(after) + 1}
	if err := stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}); err != nil {
		return err
	}
	for {
		r, err := stream.Recv()
		switch {
		case err != nil:
			return err
		case r.CompactRevision != 0:
			return &messaging.CompactedError{Revision: uint64(r.CompactRevision)}
		case r.Canceled:
			return fmt.Errorf("etcd canceled the watch: %s", r.CancelReason)
		case r.Created:
			to.Started(listed)
		}
		for _, e := range r.Events {
			revision := uint64(e.Kv.ModRevision) // no write changes several keys, so the revision has no other event
			to.Changed(messaging.Change{Key: s.keyOf(e.Kv.Key), Value: stored.ID(e.Kv.Value), Revision: revision, Through: revision})
		}
	}
}

// keyOf reverses [session.key]. Any other name gives a key that no workload has.
func (s *session) keyOf(name []byte) uint64 {
	key, err := strconv.ParseUint(strings.TrimPrefix(string(name), s.keys), 16, 64)
	if err != nil {
		return math.MaxUint64
	}
	return key
}
