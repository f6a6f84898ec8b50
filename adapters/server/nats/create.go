package nats

import (
	"context"
	"errors"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/existing/footprint"
)

// description marks the streams and buckets that nines has created in an existing cluster.
const description = "Temporary data of nines. If no watch or run is using it, nines cleanup removes it."

// usualReplicas is the number of replicas behind a load balancer. With one, the results would only show whether a
// fault has hit the server that NATS happened to choose.
const usualReplicas = 3

func (s *There) replicas() int {
	if s.balanced.Load() {
		return usualReplicas
	}
	return s.listed
}

// isBalancer reports whether new connections to an endpoint lead to another server.
func (s *There) isBalancer(ctx context.Context, p *nodeConn) bool {
	const samples = 8
	ctx, cancel := context.WithTimeout(ctx, time.Second/2)
	defer cancel()
	for i := 0; i < samples && ctx.Err() == nil; i++ {
		spare, err := s.NewConn(ctx, p.at, "")
		if err != nil {
			return false
		}
		id := spare.(*spareConn).conn.conn.ConnectedServerId()
		spare.Close()
		if id != "" && id != p.conn.ConnectedServerId() {
			return true
		}
	}
	return false
}

// createContainer creates the bucket or the stream, or finds it. The caller holds s.creating.
func (s *There) createContainer(ctx context.Context, p *nodeConn, name string) (jetstream.KeyValue, error) {
	if !s.touched {
		s.balanced.Store(s.listed < usualReplicas && p.conn.ConnectedClusterName() != "" && s.isBalancer(ctx, p))
		if err := s.plan(ctx, p); err != nil {
			return nil, err
		}
		s.touched = true
	}
	b, err := s.openContainer(ctx, p, name)
	if !lacksReplicas(err) || !s.balanced.Swap(false) {
		return b, err
	}
	s.promised.Store(nil) // it was read for another tier
	if err := s.plan(ctx, p); err != nil {
		return nil, err
	}
	return s.openContainer(ctx, p, name)
}

// lacksReplicas reports whether the cluster or the account does not allow a stream's number of replicas.
func lacksReplicas(err error) bool {
	const noPeers, noResources, noTier = 10005, 10023, 10120
	refused, ok := errors.AsType[*jetstream.APIError](err)
	return ok && (refused.ErrorCode == noPeers || refused.ErrorCode == noResources || refused.ErrorCode == noTier)
}

func (s *There) openContainer(ctx context.Context, p *nodeConn, name string) (b jetstream.KeyValue, err error) {
	if s.messages {
		return nil, s.createWorkQueue(ctx, p, name)
	}
	err = p.denials.during(ctx, name, func(ctx context.Context) (err error) {
		b, err = s.openBucket(ctx, p, name)
		return err
	})
	return b, err
}

// openBucket creates the bucket unless it exists. To create it again would reset its settings under the
// clients that use it.
func (s *There) openBucket(ctx context.Context, p *nodeConn, name string) (jetstream.KeyValue, error) {
	b, err := p.js.KeyValue(ctx, name)
	if errors.Is(err, jetstream.ErrBucketNotFound) {
		c := jetstream.KeyValueConfig{Bucket: name, Description: description, Replicas: s.replicas(), MaxBytes: s.size.bytes}
		return create(ctx, p.js, c, s.Reads)
	}
	if err != nil || s.Reads == OfAny {
		return b, err
	}
	return readFromLeader(ctx, p.js, name)
}

// plan finds out whether the user may remove a bucket or stream, checks that there is room for one, and sets its size.
func (s *There) plan(ctx context.Context, p *nodeConn) error {
	// The trial's own name may be in use already, because load agents share it. Nothing has a new name.
	unused := bucketFor(footprint.NewPrefix())
	if err := p.deleteStream(ctx, streamFor(unused, s.messages)); isDenied(err) && s.mayLeave {
		s.undeletable.Store(true)
	} else if err != nil {
		return err
	}
	return p.denials.during(ctx, "API.INFO", func(ctx context.Context) error {
		a, promised, err := s.account(ctx, p)
		if err != nil {
			return err
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.size, err = a.sizeFor(s.volume, s.messages, promised)
		return err
	})
}

// AllowLeftovers lets the client create a stream or a bucket that the user may not delete.
func (s *There) AllowLeftovers() { s.mayLeave = true }

// LeavesData reports whether the first requests have shown that the user may not delete.
func (s *There) LeavesData() bool { return s.undeletable.Load() }

// deleteStream also succeeds if there is no such stream.
func (p *nodeConn) deleteStream(ctx context.Context, stream string) error {
	err := p.denials.during(ctx, ".DELETE.", func(ctx context.Context) error { return p.js.DeleteStream(ctx, stream) })
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil
	}
	return err
}
