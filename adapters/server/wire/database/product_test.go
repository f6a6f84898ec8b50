package database_test

import (
	"context"
	"errors"
	"testing"

	"nines/adapters/server/wire/database"
)

func TestDetectionEndsWithAnAnswerOrAFewFailures(t *testing.T) {
	for _, c := range []struct {
		failures, queries int
		partial           bool
	}{{0, 1, true}, {2, 3, true}, {100, 5, false}} {
		queries := 0
		v := &database.Products{Detect: func(database.Query) (database.Product, error) {
			if queries++; queries <= c.failures {
				return database.Product{}, errors.New("no")
			}
			return database.Product{PartialView: "sharded"}, nil
		}}
		for range 20 {
			if _, err := v.Inspect(t.Context(), "n1", nil); err != nil {
				t.Fatal(err)
			}
		}
		if queries != c.queries || (v.ShardMap() != nil) != c.partial {
			t.Errorf("%d failures: %d queries and the map %v, want %d, %v", c.failures, queries, v.ShardMap(), c.queries, c.partial)
		}
	}
}

func TestTimeoutsDoNotEndTheDetection(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	v := &database.Products{Detect: func(database.Query) (database.Product, error) {
		return database.Product{Peer: ctx.Err() == nil}, ctx.Err()
	}}
	for range 20 {
		if _, err := v.Inspect(ctx, "n1", nil); err == nil {
			t.Fatal("a node that did not respond passed for an ordinary server")
		}
	}
	ctx = t.Context()
	if got, err := v.Inspect(ctx, "n1", nil); !got.Peer {
		t.Errorf("%+v (%v), want a peer", got, err)
	}
}
