package database_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/host"
	"nines/adapters/server/wire/database"
	"nines/bench"
)

// A laggingPrimary has the value 7 from some time on.
type laggingPrimary struct {
	multiPrimaryPool
	from time.Time
}

func (laggingPrimary) Create(context.Context, string) error { return nil }

func (p laggingPrimary) Do(context.Context, database.Table, *bench.Op) (r bench.Reply, err error) {
	if !time.Now().Before(p.from) {
		r.Value = 7
	}
	return r, nil
}

// A nominal leader that lags must not report a key as absent.
func TestFinalReadOfSeveralPrimaries(t *testing.T) {
	for lag, fails := range map[time.Duration]bool{0: false, time.Second: false, time.Hour: true} {
		synctest.Test(t, func(t *testing.T) {
			from := map[string]time.Time{"n1": time.Now().Add(lag)}
			down := "n3"
			s := database.NewExisting(func(at host.Place, _ database.DialFunc, _ int) (database.Pool, error) {
				return laggingPrimary{multiPrimaryPool{name: at.Name, down: &down}, from[at.Name]}, nil
			}, database.Access{})
			defer s.Close()
			for _, name := range []string{"n1", "n2", "n3"} {
				_, _ = s.Status(t.Context(), host.Place{Name: name})
			}
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			defer cancel()
			c, err := s.DialLeader(ctx, host.Place{Name: "n1"}, "nines/test/")
			if err != nil {
				t.Fatal(err)
			}
			if r, err := c.Do(ctx, &bench.Op{Kind: bench.Read}); (err != nil) != fails || err == nil && r.Value != 7 {
				t.Errorf("with a lag of %v: read %d, %v", lag, r.Value, err)
			}
		})
	}
}
