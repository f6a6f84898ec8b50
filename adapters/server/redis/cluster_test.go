//go:build unix

package redis_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/redis"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

// A second client finds a Redis Cluster from one replica, follows a switchover, and removes its keys from all shards.
func TestExistingRedisCluster(t *testing.T) {
	t.Parallel()
	const password, prefix, keys = "secret", "nines/ABCDEFGHIJKL/", 30
	nodes := []string{"n1", "n2", "n3", "n4", "n5", "n6"}
	config := redis.Cluster{NodeTimeout: time.Minute,
		Binary: testenv.Program(t, "redis-server"), AppendOnly: redis.Never, Password: password}
	site := nodetest.New(t, nodes...)
	started, err := server.Start(redis.NewCluster(config))(host.World{Nodes: nodes, Site: site, Keys: "theirs/"})
	if err != nil {
		t.Fatal(err)
	}
	defer started.Close()
	theirs := started.(*server.Cluster)
	writeAll := func(c bench.Dialer) {
		for key := range uint64(keys) {
			if _, err := livetest.Definite(t, livetest.Once(t, c))("n1", bench.Op{Kind: bench.Write, Key: key, Arg: 1}); err != nil {
				t.Fatal(err)
			}
		}
	}
	writeAll(theirs)

	access := redis.Access{Password: password}
	client := redis.NewThere(redis.Config{Wait: 1}, access)
	all := nodetest.There(t, site, redis.Port)
	members, err := client.Members(t.Context(), all.Places()[3:4])
	if err != nil || fmt.Sprint(members) != fmt.Sprint(all.Places()) {
		t.Fatalf("got the members %v, %v", members, err)
	}
	joined, err := server.Join(client, 50*time.Millisecond)(host.World{Nodes: nodes, Site: all, Keys: prefix})
	if err != nil {
		t.Fatal(err)
	}
	ours := joined.(*server.Running)
	if got, want := fmt.Sprint(ours.ShardMap().Shards), fmt.Sprint(config.Shards(nodes)); got != want {
		t.Errorf("got the shards %s, want %s", got, want)
	}
	nodetest.Registers(t, nodes, livetest.Definite(t, livetest.Once(t, ours)))
	livetest.Await(t, "the switchover", func() error {
		if s := ours.Status("n3"); s.Leader == "n4" && s.Term > 3 {
			return nil
		}
		_, err := client.Command(t.Context(), all.Places()[3], []string{"cluster", "failover"})
		return errors.Join(errors.New("n4 does not lead"), err)
	})
	livetest.Await(t, "the replicas", theirs.Ready)
	writeAll(ours)
	for i, s := range ours.ShardMap().Shards {
		var want []string
		for key := range uint64(keys) {
			if ours.ShardMap().Owner(key) == i {
				want = append(want, fmt.Sprintf("%s%016x", prefix, key))
			}
		}
		var got []string
		err := ours.ScanReplica(t.Context(), s.Nodes[1], func(key string, _ []byte) { got = append(got, key) })
		if slices.Sort(got); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s stores %v, want %v: %v", s.Nodes[1], got, want, err)
		}
	}

	cleaner := redis.NewThere(redis.Config{}, access)
	defer cleaner.Close()
	if found, err := cleaner.Stored(t.Context(), all.Places()[1]); err != nil || len(found) != 1 || found[0].Keys != keys {
		t.Errorf("found %+v, %v; want %d keys", found, err, keys)
	}
	if err := ours.Close(); err != nil {
		t.Error(err)
	}
	if found, err := cleaner.Stored(t.Context(), all.Places()[1]); err != nil || len(found) != 0 {
		t.Errorf("found %+v, %v after the cleanup", found, err)
	}
	left := 0
	for _, node := range []string{"n1", "n4", "n5"} {
		if err := theirs.ScanReplica(t.Context(), node, func(string, []byte) { left++ }); err != nil {
			t.Error(err)
		}
	}
	if left != keys {
		t.Errorf("%d of the other client's %d keys are left", left, keys)
	}
}
