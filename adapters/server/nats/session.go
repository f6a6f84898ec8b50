package nats

import (
	"context"
	"errors"
	"fmt"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/existing/reconnect"
	"nines/adapters/server/internal/stored"
	"nines/bench"
)

// A session is a client session with one node.
type session struct {
	bucket func(context.Context) (jetstream.KeyValue, error)
}

// Close implements [bench.Client]. The shared connection stays open.
func (*session) Close() error { return nil }

// Do implements [bench.Client].
func (s *session) Do(ctx context.Context, op *bench.Op) (r bench.Reply, err error) {
	b, err := s.bucket(ctx)
	if err != nil {
		return r, fmt.Errorf("%w: %w", err, bench.ErrRejected)
	}
	key := fmt.Sprintf("%016x", op.Key)
	switch op.Kind {
	case bench.Read:
		r, _, err = read(ctx, b, key)
	case bench.Write:
		_, err = b.Put(ctx, key, stored.Value(op.Arg, op.Size))
	case bench.CAS:
		r, err = swap(ctx, b, key, op)
	default:
		return r, fmt.Errorf("the nats adapter does not support %v: %w", op.Kind, bench.ErrRejected)
	}
	if err != nil {
		return bench.Reply{}, classify(err)
	}
	return r, nil
}

// read returns the value and revision of a key. The revision is 0 if the key does not exist.
func read(ctx context.Context, b jetstream.KeyValue, key string) (bench.Reply, uint64, error) {
	e, err := b.Get(ctx, key)
	switch {
	case errors.Is(err, jetstream.ErrKeyNotFound):
		return bench.Reply{Value: bench.IdleValue}, 0, nil
	case err != nil:
		return bench.Reply{}, 0, err
	}
	return bench.Reply{Value: stored.ID(e.Value())}, e.Revision(), nil
}

// swap writes only if the key still has the revision that was read. After a stale read or a conflict it
// reads again.
func swap(ctx context.Context, b jetstream.KeyValue, key string, op *bench.Op) (bench.Reply, error) {
	for {
		found, revision, err := read(ctx, b, key)
		if err != nil || found.Value != op.Expect {
			return found, err
		}
		_, err = b.Update(ctx, key, stored.Value(op.Arg, op.Size), revision)
		if !errors.Is(err, jetstream.ErrKeyRevisionMismatch) { // a lost race has no effect
			return found, err
		}
	}
}

// classify wraps [bench.ErrRejected] around errors that guarantee that the operation had no effect: it
// was never sent, or had no responder. After any other error the outcome is unknown.
func classify(err error) error {
	if errors.Is(err, natsgo.ErrReconnectBufExceeded) { // the reconnect buffer is turned off, so the request was never sent
		err = reconnect.Mark(errors.New("there is no connection"), errors.Join(err, reconnect.ErrBackingOff))
	}
	for _, none := range []error{natsgo.ErrNoResponders, jetstream.ErrNoStreamResponse, natsgo.ErrReconnectBufExceeded} {
		if errors.Is(err, none) {
			return fmt.Errorf("%w: %w", err, bench.ErrRejected)
		}
	}
	return err
}
