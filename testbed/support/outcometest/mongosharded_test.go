//go:build linux

package outcometest_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server"
	"nines/adapters/server/mongosharded"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/database"
	"nines/adapters/server/wire/mongoclient"
	"nines/analysis"
	"nines/bench"
	"nines/bench/run/registry"
	"nines/internal/testenv"
	"nines/results/measure/shard"
	"nines/testbed/support/dbtest"
	"nines/testbed/support/servertest"
)

// TestShardedMongoDB tests package mongosharded with real servers. It is here because it needs the registry, which this
// test binary links anyway. The cluster takes long to start, so one serves the clients of a watch and then a trial.
func TestShardedMongoDB(t *testing.T) {
	mongod := testenv.Program(t, "mongod")
	testenv.Program(t, "mongos")
	const scenario = `{systems: [{system: mongodb-sharded, election_timeout_ms: 4000}], duration: 16s, warmup: 0s,
		load: {rate: 5, deadline: 1s}, probes: {rate: 2}, workload: {name: bank, accounts: 20, reads: 10%},
		faults: [{at: 2s, for: 7s, fault: "at(voted, crash(coordinator))"}]}`
	s := servertest.Trial(t, scenario, func(w host.World) (bench.Cluster, error) {
		system, err := registry.Lookup("mongodb-sharded")
		if err != nil {
			return nil, err
		}
		settings := system.Effective(map[string]string{"election_timeout_ms": "4000"})
		product, err := system.Launch(registry.Launch{Settings: settings, Binary: mongod})
		if err != nil {
			return nil, err
		}
		c, err := server.Start(product)(w)
		if err == nil {
			places := w.Site.Places()
			router := places[mongosharded.Nodes-1].ClientAt("27017")
			t.Run("zones", func(t *testing.T) { testZones(t, router) })
			t.Run("watch", func(t *testing.T) { testWatch(t, router) })
			t.Run("partial views", func(t *testing.T) { testPartialViews(t, router, places[0].ClientAt("27018")) })
		}
		return c, err
	})
	if s.Facts.Failure != "" {
		t.Fatal(s.Facts.Failure)
	}
	if s.Verdict != analysis.VerdictOK || len(s.Facts.Shards) != 2 || s.Counts.OK == 0 {
		t.Errorf("verdict %s with shards %v and %+v: %+v", s.Verdict, s.Facts.Shards, s.Counts, s.Checks)
	}
	// The last heartbeat is at most 2 s before the crash, so no successor is elected in the 2 s after it.
	if s.InDoubt.Max < 1500 || s.InDoubt.Censored || s.InDoubt.Locks == 0 {
		t.Errorf("in doubt: %+v, want at least the wait for an election, with locks", s.InDoubt)
	}
}

// wantOwners checks that mongos sends some keys to the shards that owner names.
func wantOwners(t *testing.T, q dbtest.Query, db string, table database.Table, owner func(uint64) int) {
	t.Helper()
	for key := range uint64(8) {
		plan := q.Must(t, fmt.Sprintf(`{"explain": {"find": %q, "filter": {"_id": %q}}, "$db": %q}`, table.Name, table.Key(key), db))
		if want := fmt.Sprintf(`"shardName":%q`, shard.Name(owner(key))); !strings.Contains(plan, want) {
			t.Errorf("key %d: want %s in %s", key, want, plan)
		}
	}
}

func testZones(t *testing.T, router string) {
	wantOwners(t, dbtest.MongoDBClient(t, router), mongoclient.Database, database.Table{Name: database.ClientTable}, mongosharded.Owner)
}

const (
	watchPrefix = "nines/ABCDEFGHIJKL/"
	watchTable  = "nines_abcdefghijkl"
)

// joinMongoDB returns a client that has had its first contact.
func joinMongoDB(t *testing.T, address string, readOnly bool) (*database.Existing, host.Place) {
	t.Helper()
	site, err := endpoints.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	s, err := mongoclient.Join(wire.Config{Existing: &wire.Existing{ReadOnly: readOnly, Getenv: func(string) string { return "" }}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	at := site.Places()[0]
	if err := s.Attach(&host.World{Keys: watchPrefix, Nodes: site.Names()}); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Status(t.Context(), at); err != nil {
		t.Fatal(err)
	}
	return s, at
}

func testWatch(t *testing.T, router string) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	q := dbtest.MongoDBClient(t, router)
	metadata := func() (text string) {
		for _, name := range []string{"databases", "collections", "tags", "settings"} {
			text += q.Must(t, fmt.Sprintf(`{"distinct": %q, "key": "_id", "query": {"_id": {"$ne": "config.system.sessions"}}, "$db": "config"}`, name))
		}
		return text
	}
	before := metadata()
	s, at := joinMongoDB(t, "mongodb://"+router+"/shop", false)
	if err := s.Prepare(ctx, at, watchPrefix); err != nil {
		t.Fatal(err)
	}
	first := s.ShardMap()
	if len(first.Shards) != 2 || first.PartialView != "" || strings.Contains(metadata(), "shop") {
		t.Fatalf("the map is %+v, and the metadata %s", first, metadata())
	}
	wantOwners(t, q, watchTable, database.Table{Name: watchTable, Prefix: watchPrefix}, first.Owner)

	// The new owner of key 0 then has both chunks.
	to := 1 - first.Owner(0)
	q.Must(t, fmt.Sprintf(`{"moveChunk": "%s.%[1]s", "find": {"_id": "%s%016x"}, "to": %q}`, watchTable, watchPrefix, 0, shard.Name(to)))
	session, err := s.Dial(ctx, at, watchPrefix, 0)
	for written := false; err == nil && (!written || s.ShardMap().Owner(0) != to); written = true {
		_, err = session.Do(ctx, &bench.Op{Kind: bench.Write, Arg: 1})
	}
	if err != nil {
		t.Fatal(err)
	}

	cleaner, _ := joinMongoDB(t, router, false)
	stored, err := cleaner.Stored(ctx, at)
	if err != nil || len(stored) != 1 || stored[0].Prefix != watchPrefix {
		t.Fatalf("cleanup finds %+v: %v", stored, err)
	}
	if err := stored[0].Remove(ctx); err != nil || metadata() != before {
		t.Errorf("after cleanup, the metadata is %s, want %s: %v", metadata(), before, err)
	}
	if left, err := s.Clean(ctx, at, watchPrefix); len(left) > 0 || err != nil {
		t.Errorf("%v is left: %v", left, err)
	}
}

func testPartialViews(t *testing.T, router, member string) {
	for address, want := range map[string]string{router: "--read-only", member: "shard s1"} {
		s, _ := joinMongoDB(t, address, address == router)
		if m := s.ShardMap(); m == nil || !strings.Contains(m.PartialView, want) {
			t.Errorf("%s: the map is %+v, want a partial view because of %s", address, m, want)
		}
	}
}
