package nats

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/host"
	"nines/adapters/server/internal/stored"
	"nines/bench"
)

func (s *Server) connTo(at host.Place) (*natsgo.Conn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c := s.conns[at.Name]; c != nil {
		return c, nil
	}
	return nil, fmt.Errorf("node %s has no connection", at.Name)
}

// ScanReplica reads the keys that one server stores. A read of a key cannot be directed at a replica,
// but an unreplicated consumer delivers the messages of the server that it runs on.
func (s *Server) ScanReplica(ctx context.Context, at host.Place, _ string, visit func(key string, value []byte)) error {
	conn, err := s.connTo(at)
	if err != nil {
		return err
	}
	js, err := newJetStream(conn)
	if err != nil {
		return err
	}
	return scanBucket(ctx, js, bucket, func(server string) bool { return server == at.Name }, visit)
}

// ListReplicas returns the servers that hold the bucket, which need not be among the endpoints.
func (s *There) ListReplicas(ctx context.Context, at host.Place, keys string) ([]string, error) {
	p, err := s.conn(at)
	if err != nil {
		return nil, err
	}
	stream, err := p.js.Stream(ctx, streamOf(bucketFor(keys)))
	if err != nil {
		return nil, err
	}
	cluster := stream.CachedInfo().Cluster
	if cluster == nil {
		return []string{at.Name}, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	names := []string{s.nodeName(cluster.Leader)}
	for _, r := range cluster.Replicas {
		names = append(names, s.nodeName(r.Name))
	}
	return names, nil
}

// ScanReplica is like [Server.ScanReplica], for a name from [There.ListReplicas]. It reads through any
// endpoint that is connected.
func (s *There) ScanReplica(ctx context.Context, at host.Place, keys string, visit func(key string, value []byte)) error {
	if s.ReadOnly {
		return errors.ErrUnsupported
	}
	s.mu.Lock()
	conns := slices.Collect(maps.Values(s.conns))
	s.mu.Unlock()
	i := slices.IndexFunc(conns, func(p *nodeConn) bool { return p.conn.IsConnected() })
	if i < 0 {
		return errors.New("there is no connection")
	}
	return scanBucket(ctx, conns[i].js, bucketFor(keys), func(server string) bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.nodeName(server) == at.Name
	}, visit)
}

// scanBucket visits the messages that one server has stored for a bucket. It succeeds only if it has reached
// that server's last sequence number, because a key that it missed would look like divergence.
func scanBucket(ctx context.Context, js jetstream.JetStream, bucket string, isWanted func(server string) bool, visit func(key string, value []byte)) error {
	// Only the leader reports the state of a stream, but a consumer of new messages starts at its own server's end.
	end, err := consumerOn(ctx, js, streamOf(bucket), jetstream.DeliverNewPolicy, isWanted)
	if err != nil {
		return err
	}
	last := end.CachedInfo().Delivered.Stream
	c, err := consumerOn(ctx, js, streamOf(bucket), jetstream.DeliverAllPolicy, isWanted)
	if err != nil {
		return err
	}
	for info, received := c.CachedInfo(), uint64(0); info.Delivered.Stream < last; {
		const pageSize = 50 // the server disconnects a client that has 64 MB outstanding, and a value can have 1 MB
		// The count of pending messages only saves the wait for a full page. It is unreliable: NATS 2.9 reports
		// too many if large values have been overwritten.
		size := cmp.Or(min(info.NumPending, pageSize), pageSize)
		page, err := c.Fetch(int(size), jetstream.FetchMaxWait(time.Second))
		if err != nil {
			return err
		}
		for m := range page.Messages() {
			received++
			visit(m.Subject(), m.Data())
		}
		if err := page.Error(); err != nil {
			return err
		}
		if info, err = c.Info(ctx); err != nil {
			return err
		}
		if info.Delivered.Consumer != received {
			return fmt.Errorf("the server sent %d messages, but %d arrived", info.Delivered.Consumer, received)
		}
	}
	return nil
}

// consumerOn returns a consumer of a stream that runs on the wanted server. NATS places each
// consumer on a random replica, and removes an unused one after some seconds.
func consumerOn(ctx context.Context, js jetstream.JetStream, stream string, from jetstream.DeliverPolicy, isWanted func(server string) bool) (jetstream.Consumer, error) {
	const attempts = 100 // with five replicas, the chance that no attempt lands on the server is 2e-10
	err := errors.New("NATS places no consumer on this server, so it is not an active replica of the bucket")
	for range attempts {
		attempt, cancel := context.WithTimeout(ctx, time.Second) // a consumer on a broken replica never responds
		c, failed := js.CreateConsumer(attempt, stream, jetstream.ConsumerConfig{
			DeliverPolicy: from, AckPolicy: jetstream.AckNonePolicy,
			Replicas: 1, MemoryStorage: true, InactiveThreshold: 5 * time.Second,
		})
		cancel()
		switch {
		case failed == nil && c.CachedInfo().Cluster != nil && isWanted(c.CachedInfo().Cluster.Leader):
			return c, nil
		case failed != nil && (ctx.Err() != nil || !errors.Is(failed, context.DeadlineExceeded)):
			return nil, fmt.Errorf("create a consumer: %w", failed)
		case failed == nil: // meanwhile it would count against the account's limit of consumers
			attempt, cancel := context.WithTimeout(ctx, time.Second)
			_ = js.DeleteConsumer(attempt, stream, c.CachedInfo().Name)
			cancel()
		}
	}
	return nil, err
}

// DialLeader opens a session that reads through the stream's leader. Any replica may serve an ordinary
// read, whichever server the client is connected to.
func (s *Server) DialLeader(_ context.Context, at host.Place, _ string) (bench.Client, error) {
	conn, err := s.connTo(at)
	if err != nil {
		return nil, err
	}
	return newLeaderSession(conn, bucket)
}

// DialLeader is like [Server.DialLeader].
func (s *There) DialLeader(ctx context.Context, at host.Place, keys string) (bench.Client, error) {
	if s.ReadOnly { // a read-only client creates no bucket
		return s.Dial(ctx, at, keys, 0)
	}
	p, err := s.conn(at)
	if err != nil {
		return nil, err
	}
	return newLeaderSession(p.conn, bucketFor(keys))
}

// A leaderSession can only read.
type leaderSession struct {
	js     natsgo.JetStreamContext
	bucket string
}

func newLeaderSession(conn *natsgo.Conn, bucket string) (bench.Client, error) {
	js, err := conn.JetStream() // only this older API can bypass direct gets
	return leaderSession{js, bucket}, err
}

// Close implements [bench.Client]. The shared connection stays open.
func (leaderSession) Close() error { return nil }

// Do implements [bench.Client].
func (s leaderSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	if op.Kind != bench.Read {
		return bench.Reply{}, fmt.Errorf("this session does not support %v: %w", op.Kind, bench.ErrRejected)
	}
	m, err := s.js.GetLastMsg(streamOf(s.bucket), fmt.Sprintf("$KV.%s.%016x", s.bucket, op.Key), natsgo.Context(ctx))
	switch {
	case errors.Is(err, natsgo.ErrMsgNotFound):
		return bench.Reply{Value: bench.IdleValue}, nil
	case err != nil:
		return bench.Reply{}, classify(err)
	}
	return bench.Reply{Value: stored.ID(m.Data)}, nil
}
