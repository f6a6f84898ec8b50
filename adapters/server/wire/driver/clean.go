package driver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"nines/adapters/host"
	"nines/adapters/server/internal/jsonlines"
	"nines/bench"
)

// A keySet holds the keys that may exist in an existing cluster.
type keySet struct{ keys sync.Map }

func (s *keySet) add(key uint64) { s.keys.LoadOrStore(key, nil) }

func (s *keySet) list() (keys []uint64) {
	for key := range s.keys.Range {
		keys = append(keys, key.(uint64))
	}
	return keys
}

// A trackedSession records the keys that it writes, and those that it finds, which a load agent wrote.
type trackedSession struct {
	bench.Client
	stored *keySet
}

// Do implements [bench.Client].
func (s trackedSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	r, err := s.Client.Do(ctx, op)
	if op.Txn == nil {
		if op.Kind != bench.Read || r.Value != bench.IdleValue {
			s.stored.add(op.Key)
		}
		return r, err
	}
	for i, m := range op.Txn.Micros {
		if m.Kind == bench.Append || err == nil && r.Txn.Found[i].List != nil {
			s.stored.add(m.Key)
		}
	}
	return r, err
}

// Clean deletes the keys of the sessions from an existing cluster, one by one, or deletes their queue.
func (c *Client) Clean(ctx context.Context, at host.Place, prefix string) (left []string, err error) {
	c.cleaning.Store(true)
	keys := c.stored.list()
	if len(keys) == 0 && !c.published.Load() {
		return nil, nil
	}
	p, err := c.driver(ctx, at)
	if errors.Is(err, bench.ErrFatal) { // the driver has failed, but a new process may still delete the keys
		p = c.start(at.Name, c.initFields(at), jsonlines.NewCalls())
		defer p.stop()
		err = p.awaitInit(ctx)
	}
	if err != nil {
		return nil, err
	}
	if !slices.Contains(p.supports, "delete") {
		return nil, fmt.Errorf("the driver's init_ok does not list delete under supports: %w", errors.ErrUnsupported)
	}
	if c.messages {
		s := c.brokerSession(p, prefix, 0)
		_, err := s.Send(ctx, "delete", s.queueField())
		return nil, err
	}
	deletes, ctx := errgroup.WithContext(ctx)
	deletes.SetLimit(16)
	for _, key := range keys {
		deletes.Go(func() error {
			err := ctx.Err()
			if err == nil {
				err = p.session(prefix, 0).Delete(ctx, key)
			}
			if err == nil {
				c.stored.keys.Delete(key) // the next attempt continues with the others
			}
			return err
		})
	}
	return nil, deletes.Wait()
}
