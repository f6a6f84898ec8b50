//go:build unix

package outcometest_test

import (
	"context"
	"math/rand/v2"
	"sync"
	"testing"

	"nines/adapters/host"
	"nines/bench"
	"nines/testbed/support/outcometest"
)

// asStore makes a broker look like a store, whose keys are messages. A write publishes its key, and a read
// returns how often the key has been delivered.
func asStore(open opener) opener {
	return func(t *testing.T, at host.Place) outcometest.Instance {
		return &brokerStore{Instance: open(t, at), deliveries: make(map[uint64]uint64)}
	}
}

type brokerStore struct {
	outcometest.Instance

	mu         sync.Mutex
	consumer   bench.Client
	deliveries map[uint64]uint64
}

func (b *brokerStore) Dial(ctx context.Context, node string, id uint64) (bench.Client, error) {
	c, err := b.Instance.Dial(ctx, node, id)
	return brokerSession{c, b}, err
}

type brokerSession struct {
	bench.Client
	store *brokerStore
}

func (s brokerSession) Do(ctx context.Context, op *bench.Op) (r bench.Reply, err error) {
	if op.Kind == bench.Write {
		return s.Client.Do(ctx, &bench.Op{Kind: bench.Write, Arg: op.Key})
	}
	b, marker := s.store, 1<<61|rand.Uint64()>>3
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, err = s.Client.Do(ctx, &bench.Op{Kind: bench.Write, Arg: marker}); err == nil && b.consumer == nil {
		b.consumer, err = b.Instance.Dial(ctx, outcometest.Node, 2)
	}
	for err == nil && b.deliveries[marker] == 0 {
		r, err = b.consumer.Do(ctx, &bench.Op{Kind: bench.Receive})
		b.deliveries[r.Value]++
	}
	return bench.Reply{Value: b.deliveries[op.Key]}, err
}
