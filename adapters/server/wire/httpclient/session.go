package httpclient

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"nines/adapters/server/wire"
	"nines/bench"
)

// A session sends operations to one node. It implements [bench.Client].
type session struct {
	client *Client
	route  route
	prefix string
}

// Close implements [bench.Client]. The shared connections stay open.
func (*session) Close() error { return nil }

// Do implements [bench.Client].
func (s *session) Do(ctx context.Context, op *bench.Op) (r bench.Reply, err error) {
	c := s.client
	if !c.Supports(op.Kind) {
		return r, fmt.Errorf("the system file has no request for %v: %w", op.Kind, bench.ErrRejected)
	}
	if c.config.Existing != nil {
		release, err := c.limiter.Acquire(ctx, s.route.pool, op.Kind, maxInFlight/2)
		if err != nil {
			return r, err
		}
		defer release()
		defer func() {
			if op.Kind != bench.Read && !errors.Is(err, bench.ErrRejected) || r.Value != bench.IdleValue { // a load agent may have written the key
				c.remember(s.prefix, op.Key)
			}
		}()
	}
	switch op.Kind {
	case bench.Read:
		r.Value, err = s.read(ctx, op.Key)
	case bench.Write:
		_, err = s.exchange(ctx, c.write, op)
	default:
		r.Value, err = s.compareAndSwap(ctx, op)
	}
	return r, err
}

func (s *session) read(ctx context.Context, key uint64) (uint64, error) {
	q := s.client.read
	r, err := s.exchange(ctx, q, &bench.Op{Kind: bench.Read, Key: key})
	switch {
	case errors.Is(err, errAbsent):
		return bench.IdleValue, nil
	case err != nil || !s.client.keyed:
		return bench.IdleValue, err
	}
	return q.value(r)
}

// compareAndSwap returns the value that the key had. After a conflict, it reads that value: the operation
// is then equivalent to a comparison that failed at the time of the read.
func (s *session) compareAndSwap(ctx context.Context, op *bench.Op) (uint64, error) {
	_, conflict := s.exchange(ctx, s.client.cas, op)
	switch {
	case conflict == nil:
		return op.Expect, nil
	case !errors.Is(conflict, errConflict) && !errors.Is(conflict, errAbsent):
		return 0, conflict
	}
	found, err := s.read(ctx, op.Key)
	switch {
	case err != nil:
		return 0, fmt.Errorf("read after a conflict: %v: %w", err, bench.ErrRejected)
	case found == op.Expect:
		return 0, fmt.Errorf("%v, but a read then found the expected value: %w", conflict, bench.ErrRejected)
	}
	return found, nil
}

var (
	errAbsent   = errors.New("the key does not exist")
	errConflict = errors.New("the comparison failed")
)

// exchange sends the request for an operation, and returns the response if it means success.
func (s *session) exchange(ctx context.Context, q *request, op *bench.Op) (*response, error) {
	prefix := s.prefixOf(op.Key)
	m, err := q.render(wire.Operation{
		Prefix: prefix, Key: keyName(prefix, op.Key), Value: encodeValue(op.Arg, op.Size), Expected: encodeValue(op.Expect, op.Size),
		Settings: s.client.config.Settings, Secret: s.client.config.Secret, Vars: *s.client.vars.Load(),
	})
	if err != nil {
		return nil, fmt.Errorf("%w: %w", err, bench.ErrRejected)
	}
	r, err := s.client.send(ctx, s.route, m, op.Kind == bench.Read)
	if err != nil {
		return nil, err
	}
	maskValues(r.body)
	switch {
	case slices.ContainsFunc(s.client.rejected, func(rejected *selector) bool { return rejected.selects(r) }):
		return nil, r.refuse(fmt.Errorf("%s: %w", r, bench.ErrRejected))
	case q.absent.selects(r):
		return nil, errAbsent
	case q.conflict.selects(r):
		return nil, errConflict
	}
	return r, q.check(r)
}
