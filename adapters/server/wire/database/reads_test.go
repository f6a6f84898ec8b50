//go:build unix

package database_test

import (
	"errors"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/database"
	"nines/bench"
	"nines/testbed/support/livetest"
)

// checkDemotion demotes a node that the clients have just seen as the primary. It must then serve no read,
// unless the client reads from replicas. Each operation has its own client, because the first refusal makes
// a client ask for the role again.
func checkDemotion(t *testing.T, at host.Place, newClient func(wire.Config) (wire.Client, error), cfg wire.Config, demote func()) {
	t.Helper()
	txn := func(kind bench.Kind) bench.Op {
		return bench.Op{Kind: bench.Transact, Txn: &bench.Txn{Micros: []bench.Micro{{Kind: kind, Key: 1, Arg: 1}}}}
	}
	read := bench.Op{Kind: bench.Read, Key: 1}
	type attempt struct {
		wire.Client
		reads string
		op    bench.Op
	}
	var attempts []attempt
	for _, cfg.Existing = range []*wire.Existing{nil, {Getenv: func(string) string { return "" }}} {
		for _, a := range []attempt{{nil, "primary", read}, {nil, "primary", txn(bench.Read)}, {nil, "primary", txn(bench.Scan)}, {nil, "any", read}} {
			cfg.Options = options{"reads": a.reads}
			var err error
			if a.Client, err = newClient(cfg); err != nil {
				t.Fatal(err)
			}
			defer a.Close()
			if _, err := do(t.Context(), a, at, write(7)); err != nil {
				t.Fatal(err)
			}
			attempts = append(attempts, a)
		}
	}
	for _, a := range attempts {
		if err := a.Ping(t.Context(), at); err != nil {
			t.Fatal(err)
		}
	}
	demote()
	for i, a := range attempts {
		_, existing := a.Client.(*database.Existing)
		began := time.Now()
		switch r, err := do(t.Context(), a, at, a.op); {
		case time.Since(began) >= livetest.Timeout:
			t.Errorf("existing: %t: operation %d was retried until its deadline", existing, i)
		case a.reads == "any" && (err != nil || r.Value != 7):
			t.Errorf("existing: %t: a replica read %d (%v), want 7", existing, r.Value, err)
		case a.reads == "primary" && !errors.Is(err, bench.ErrRejected):
			t.Errorf("existing: %t: operation %d on a demoted node: %v, want a rejection", existing, i, err)
		}
	}
}
