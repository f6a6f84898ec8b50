package natsclient

import (
	"context"
	"errors"

	"github.com/nats-io/nats.go/jetstream"
)

// description marks the streams and buckets that nines has created in an existing cluster.
const description = "Temporary data of nines. If no watch or run is using it, nines cleanup removes it."

// createContainer creates the bucket or the stream, or finds it. The caller holds s.creating.
func (s *There) createContainer(ctx context.Context, p *nodeConn, name string) (b jetstream.KeyValue, err error) {
	if !s.touched {
		if err := s.plan(ctx, p, name); err != nil {
			return nil, err
		}
		s.touched = true
	}
	err = p.denials.during(ctx, name, func(ctx context.Context) (err error) {
		if s.messages {
			return s.createWorkQueue(ctx, p, name)
		}
		c := jetstream.KeyValueConfig{Bucket: name, Description: description, Replicas: s.replicas, MaxBytes: s.size.bytes}
		b, err = create(ctx, p.js, c, s.Reads)
		return err
	})
	return b, err
}

// plan checks that the user may remove a bucket or stream and that there is room for one, and sets its size.
func (s *There) plan(ctx context.Context, p *nodeConn, name string) error {
	if err := p.deleteStream(ctx, streamFor(name, s.messages)); err != nil { // the name is new, so nothing is deleted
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

// createWorkQueue creates a stream that drops what was acknowledged, and refuses messages when it is full.
func (s *There) createWorkQueue(ctx context.Context, p *nodeConn, name string) error {
	c, err := createStream(ctx, p.js, jetstream.StreamConfig{
		Name: name, Description: description, Replicas: s.replicas,
		Retention: jetstream.WorkQueuePolicy, Discard: jetstream.DiscardNew, MaxMsgs: s.size.messages, MaxBytes: s.size.bytes,
	})
	if err == nil {
		s.maxBatch.Store(int64(c.CachedInfo().Config.MaxRequestBatch))
	}
	return err
}

// deleteStream also succeeds if there is no such stream.
func (p *nodeConn) deleteStream(ctx context.Context, stream string) error {
	err := p.denials.during(ctx, ".DELETE.", func(ctx context.Context) error { return p.js.DeleteStream(ctx, stream) })
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil
	}
	return err
}
