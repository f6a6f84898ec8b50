//go:build unix

package sysfile_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/adapters/host"
	"nines/adapters/server/patroni"
	"nines/adapters/server/sysfile"
	"nines/adapters/server/wire"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

func TestInvalidPostgresOptions(t *testing.T) {
	for name, want := range map[string]string{"isolation": "repeatable-read", "reads": "primary", "sslmode": "verify-full", "isolaton": `"isolation"`} {
		if _, err := sysfile.NewPostgresClient(wire.Config{Options: map[string]string{name: "x"}}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want an error with %s", name, err, want)
		}
	}
}

// servePostgres starts a PostgreSQL server after a shell command has created its directory, data.
func servePostgres(t *testing.T, name, create string) host.Place {
	t.Helper()
	settings, err := patroni.Config{}.Find()
	testenv.Require(t, err)
	at := host.Place{Name: name, Client: nodetest.Free(t)}
	script := fmt.Sprintf(`set -e; cd %s; PATH=%s:$PATH; %s; exec postgres -D data -h 127.0.0.1 -p %s -k '' -F`,
		t.TempDir(), filepath.Clean(settings.Postgres), create, port(at))
	nodetest.Serve(t, at.Client, host.AsUser("sh", "-c", script)...)
	return at
}

func port(at host.Place) string { return at.Client[strings.LastIndex(at.Client, ":")+1:] }

// With plain streaming replication, the sessions of both nodes follow the primary, also after a promotion
// that nothing tells the client about.
func TestStreamingReplication(t *testing.T) {
	t.Setenv("PGUSER", "another")
	t.Setenv("PGPASSWORD", "wrong")
	c, err := sysfile.NewPostgresClient(wire.Config{User: "app", Password: "secret"})
	if err != nil {
		t.Fatal(err)
	}
	nodes := map[string]host.Place{"n1": servePostgres(t, "n1", "echo secret > pw; initdb -D data -U app -A password --pwfile=pw -E UTF8 --locale=C -N")}
	defer c.Close()
	livetest.Await(t, "the primary", func() error { return c.Ping(t.Context(), nodes["n1"]) })
	nodes["n2"] = servePostgres(t, "n2", "PGPASSWORD=secret pg_basebackup -D data -R -N -c fast -h 127.0.0.1 -U app -p "+port(nodes["n1"]))
	livetest.Await(t, "the standby", func() error { return c.Ping(t.Context(), nodes["n2"]) })
	if err := c.Setup(t.Context(), []host.Place{nodes["n2"], nodes["n1"]}); err != nil {
		t.Fatal(err)
	}
	ask := livetest.Definite(t, func(node string, op bench.Op) (bench.Reply, error) {
		s, err := c.Dial(t.Context(), nodes[node], "nines/db,fault=crash(leader)-1/", 1)
		if err != nil {
			return bench.Reply{}, err
		}
		return s.Do(t.Context(), &op)
	})
	nodetest.Registers(t, []string{"n2", "n1"}, ask)
	nodetest.Transactions(t, []string{"n2", "n1"}, ask)
	livetest.Await(t, "replication", func() error {
		keys := 0
		if err := c.ScanReplica(t.Context(), nodes["n2"], "nines/db,fault=crash(leader)-1/", func(string, []byte) { keys++ }); err != nil || keys != 5 {
			return fmt.Errorf("the standby has %d keys, want 5: %w", keys, err)
		}
		return nil
	})
	if got, err := c.Query(t.Context(), nodes["n2"], "select pg_is_in_recovery(), 1.50; select pg_promote()"); got != "t\t1.50\nt" {
		t.Fatalf("%q: %v", got, err)
	}
	if _, err := ask("n2", bench.Op{Kind: bench.Write, Key: 9, Arg: 9}); err != nil {
		t.Fatal(err)
	}
	if r, err := ask("n1", bench.Op{Kind: bench.Read, Key: 9}); err != nil || r.Value != bench.IdleValue {
		t.Errorf("the old primary read %d, but its sessions must stay with it to expose a split brain: %v", r.Value, err)
	}
	t.Run("whole values", func(t *testing.T) { checkWholeValues(t, c, nodes["n2"], ask) })
}

// checkWholeValues checks that a large value takes its size on the server, and that every kind of read sees its end.
func checkWholeValues(t *testing.T, c *sysfile.PostgresClient, at host.Place, ask nodetest.Ask) {
	query := func(sql string) string {
		got, err := c.Query(t.Context(), at, sql)
		if err != nil {
			t.Fatal(err)
		}
		return got
	}
	if _, err := ask(at.Name, bench.Op{Kind: bench.Write, Key: 10, Arg: 10, Size: 64 << 10}); err != nil {
		t.Fatal(err)
	}
	table := query("select relid::regclass from pg_stat_user_tables")
	if got := query("select pg_column_size(padding) + 8 from " + table + " where id = 10"); got != "65536" {
		t.Errorf("a value of 64 KiB takes %s bytes", got)
	}
	query("update " + table + " set padding = padding || 'damage'::bytea where id = 10")
	if r, err := ask(at.Name, bench.Op{Kind: bench.Read, Key: 10}); err != nil || r.Value != bench.CorruptValue {
		t.Errorf("a damaged value reads as %d, %v", r.Value, err)
	}
	for _, kind := range []bench.Kind{bench.Read, bench.Scan} {
		r, err := ask(at.Name, bench.Op{Kind: bench.Transact, Arg: 11, Txn: &bench.Txn{Micros: []bench.Micro{{Kind: kind, Key: 10, Arg: 1}}}})
		if err != nil {
			t.Fatal(err)
		}
		if found := r.Txn.Found[0]; found.Value != bench.CorruptValue && !slices.Contains(found.List, bench.CorruptValue) {
			t.Errorf("a %v in a transaction finds %v for a damaged value", kind, found)
		}
	}
}

// A plain server stands in for a Citus coordinator, and for the router of declared shards.
func TestPostgresShards(t *testing.T) {
	at := servePostgres(t, "n1", "initdb -D data -U postgres -A trust -E UTF8 --locale=C -N")
	connect := func() *sysfile.PostgresClient {
		c, err := sysfile.NewPostgresClient(wire.Config{})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		return c
	}
	admin := connect()
	livetest.Await(t, "the server", func() error { return admin.Ping(t.Context(), at) })
	for _, step := range []struct {
		statement string
		partial   bool
	}{
		{"create table public.pg_dist_node as select 1 groupid", false},
		{"set allow_system_table_mods = on; create table pg_catalog.pg_dist_node as select 0 groupid", false},
		{"insert into pg_catalog.pg_dist_node values (1)", true},
		{"set allow_system_table_mods = on; create table pg_catalog.pg_dist_local_group as select 0 groupid; " +
			"create table pg_catalog.pg_dist_placement as select 0 groupid", false},
		{"insert into pg_catalog.pg_dist_placement values (1)", true},
	} {
		if _, err := admin.Query(t.Context(), at, step.statement); err != nil {
			t.Fatal(err)
		}
		c := connect()
		if err := c.Ping(t.Context(), at); err != nil || (c.ShardMap() != nil) != step.partial {
			t.Errorf("after %s: the map %+v (%v), want a partial view: %v", step.statement, c.ShardMap(), err, step.partial)
		}
	}

	c := connect()
	c.NameKeys(func(key uint64) string { return []string{"a/", "b/"}[key%2] })
	s, err := c.Dial(t.Context(), at, "nines/X/", 1)
	if err != nil {
		t.Fatal(err)
	}
	micros := []bench.Micro{{Kind: bench.Write, Key: 1, Arg: 1}, {Kind: bench.Write, Key: 2, Arg: 2}}
	if _, err := s.Do(t.Context(), &bench.Op{Kind: bench.Transact, Key: 1, Arg: 3, Size: 8, Txn: &bench.Txn{Micros: micros}}); err != nil {
		t.Fatal(err)
	}
	var names []string
	err = c.ScanReplica(t.Context(), at, "nines/X/", func(key string, _ []byte) { names = append(names, key) })
	if slices.Sort(names); err != nil || !slices.Equal(names, []string{"a/nines/X/0000000000000002", "b/nines/X/0000000000000001"}) {
		t.Errorf("keys %q (%v), want one of each shard", names, err)
	}
}
