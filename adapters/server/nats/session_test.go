package nats

import (
	"context"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/server/internal/stored"
	"nines/bench"
)

// racedBucket is a replicated bucket in which another client's write of the value 2 wins every race.
type racedBucket struct {
	jetstream.KeyValue
	current uint64
}

type entry struct {
	jetstream.KeyValueEntry
	id uint64
}

func (e entry) Value() []byte    { return stored.Value(e.id, 0) }
func (e entry) Revision() uint64 { return e.id }

func (b *racedBucket) Get(context.Context, string) (jetstream.KeyValueEntry, error) {
	return entry{id: b.current}, nil
}

func (b *racedBucket) Update(context.Context, string, []byte, uint64) (uint64, error) {
	b.current = 2
	return 0, jetstream.ErrKeyRevisionMismatch
}

func TestLostRaceIsAnOrdinaryResponse(t *testing.T) {
	got, err := swap(t.Context(), &racedBucket{current: 1}, "key", &bench.Op{Kind: bench.CAS, Expect: 1, Arg: 3})
	if err != nil || got.Value != 2 {
		t.Errorf("found %d, %v; want the winner's value 2", got.Value, err)
	}
}
