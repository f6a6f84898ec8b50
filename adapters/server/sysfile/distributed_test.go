//go:build unix

package sysfile_test

import (
	"testing"

	"nines/adapters/host"
	"nines/adapters/server/sysfile"
	"nines/adapters/server/wire"
	"nines/bench"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

// A plain server stands in for other products, through functions that hide those of pg_catalog. The user has only
// the documented privileges.
func TestOtherProducts(t *testing.T) {
	at := servePostgres(t, "n1", "initdb -D data -U postgres -A trust -E UTF8 --locale=C -N")
	connect := func(user string) *sysfile.PostgresClient {
		c, err := sysfile.NewPostgresClient(wire.Config{User: user})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		return c
	}
	admin := connect("postgres")
	livetest.Await(t, "the server", func() error { return admin.Ping(t.Context(), at) })
	change := func(statement string) {
		if _, err := admin.Query(t.Context(), at, statement); err != nil {
			t.Fatal(err)
		}
	}
	change("create user app; grant create on schema public to app; alter user app set search_path = public, pg_catalog")
	checkLeftover(t, connect("app"), at)

	// Summarize casts xmin and sums it up, so this makes it fail as on a server without that column.
	change(`create function no_xmin(bigint, bigint) returns bigint language plpgsql as 'begin raise undefined_column; end';
		create aggregate sum(bigint) (sfunc = no_xmin, stype = bigint)`)
	checkLeftover(t, connect("app"), at)

	change(`create function version() returns text language sql as $$select 'CockroachDB OSS 19.2.7'::text$$;
		create function pg_has_role(oid, text) returns bool language plpgsql as 'begin raise undefined_function; end'`)
	c := connect("app")
	for _, name := range []string{"n1", "n2"} {
		if got, err := c.Status(t.Context(), host.Place{Name: name, Client: at.Client}); got.Leader != "n1" {
			t.Errorf("%s reports %+v (%v), but a trial starts only if all nodes name the same leader", name, got, err)
		}
	}
	checkLeftover(t, c, at)
}

// checkLeftover checks that nines cleanup finds a table, notices an append to it, and removes it.
func checkLeftover(t *testing.T, c *sysfile.PostgresClient, at host.Place) {
	t.Helper()
	s, err := c.Dial(t.Context(), at, "nines/ABCDEFGHIJKL/", 1)
	if err != nil {
		t.Fatal(err)
	}
	ask := livetest.Definite(t, livetest.Through(t, s))
	nodetest.Transactions(t, []string{"n1", "n1"}, ask)
	before, err := c.Stored(t.Context(), at)
	if len(before) != 1 {
		t.Fatalf("found %v: %v", before, err)
	}
	for arg := range uint64(2) {
		micros := []bench.Micro{{Kind: bench.Append, Key: 999, Arg: arg + 1}}
		if _, err := ask("n1", bench.Op{Kind: bench.Transact, Arg: arg + 1, Txn: &bench.Txn{Micros: micros}}); err != nil {
			t.Fatal(err)
		}
		after, err := c.Stored(t.Context(), at)
		if len(after) != 1 || after[0].Version == before[0].Version {
			t.Fatalf("an append changed %v to %v: %v", before, after, err)
		}
		before = after
	}
	if err := before[0].Remove(t.Context()); err != nil {
		t.Fatal(err)
	}
}
