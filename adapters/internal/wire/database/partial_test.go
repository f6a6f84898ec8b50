package database_test

import (
	"errors"
	"testing"

	"nines/adapters/internal/wire/database"
)

func TestDetectionEndsWithAnAnswerOrAFewFailures(t *testing.T) {
	for _, c := range []struct {
		failures, queries int
		partial           bool
	}{{0, 1, true}, {2, 3, true}, {100, 5, false}} {
		queries := 0
		v := &database.PartialView{Detect: func(database.Query) (string, error) {
			if queries++; queries <= c.failures {
				return "", errors.New("no")
			}
			return "sharded", nil
		}}
		for range 20 {
			v.Inspect(t.Context(), nil)
		}
		if queries != c.queries || (v.ShardMap() != nil) != c.partial {
			t.Errorf("%d failures: %d queries and the map %v, want %d, %v", c.failures, queries, v.ShardMap(), c.queries, c.partial)
		}
	}
}
