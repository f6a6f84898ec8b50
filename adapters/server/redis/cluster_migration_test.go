//go:build unix

package redis_test

import (
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"nines/testbed/support/livetest"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/redis"
	"nines/adapters/server/redis/internal/topology"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/nodetest"
)

// An open slot is finished with the value that clients last wrote, although both nodes have a copy of its key and
// one of its shards has a new primary.
func TestMigrationSurvivesFailovers(t *testing.T) {
	t.Parallel()
	nodes := []string{"n1", "n2", "n3", "n4", "n5", "n6"}
	config := redis.Cluster{NodeTimeout: time.Minute, FullCoverage: true,
		Binary: testenv.Program(t, "redis-server"), AppendOnly: redis.Never}
	site := nodetest.New(t, nodes...)
	started, err := server.Start(redis.NewCluster(config))(host.World{Nodes: nodes, Site: site, Keys: "k/"})
	if err != nil {
		t.Fatal(err)
	}
	defer started.Close()
	c := started.(*server.Cluster)
	do := livetest.Definite(t, livetest.Once(t, c))
	var key uint64
	for c.ShardMap().Owner(key) != 0 {
		key++
	}
	write := func(value uint64) {
		if _, err := do("n1", bench.Op{Kind: bench.Write, Key: key, Arg: value}); err != nil {
			t.Fatal(err)
		}
	}
	write(1)

	for i, move := range []struct {
		from, to            int
		source, destination int // the primaries at the start
		successor           string
	}{
		{from: 0, to: 1, source: 0, destination: 2, successor: "n2"},
		{from: 1, to: 2, source: 2, destination: 4, successor: "n6"},
	} {
		m := c.NewMigration()
		livetest.Await(t, "an open slot", func() error {
			if _, _, err := m.Finish(t.Context()); err != nil {
				return err
			}
			return m.Open(t.Context(), move.from, move.to)
		})
		source := goredis.NewClient(&goredis.Options{Addr: site.Places()[move.source].ClientAt(redis.Port)})
		defer source.Close()
		ip, port, _ := net.SplitHostPort(site.Places()[move.destination].ClientAt(redis.Port))
		if err := source.Do(t.Context(), "migrate", ip, port, fmt.Sprintf("k/%016x", key), 0, 10_000, "copy").Err(); err != nil {
			t.Fatal(err)
		}
		value := uint64(i + 2)
		write(value)
		livetest.Await(t, "the switchover", func() error {
			if c.Status(move.successor).Leader == move.successor {
				return nil
			}
			return errors.Join(errors.New("the replica does not lead"), c.TransferLeader(t.Context(), move.successor))
		})
		moved := 0
		livetest.Await(t, "the migration", func() error {
			_, keys, err := m.Finish(t.Context())
			moved += keys
			return err
		})
		// The client learns the new owner from the polls of Ready, whose last result may predate the migration.
		livetest.Await(t, "the cluster", func() error {
			err := c.Ready()
			if owner := c.ShardMap().Owner(key); owner != move.to {
				return fmt.Errorf("the client has the key in shard %d, want %d", owner, move.to)
			}
			return err
		})
		got, err := do("n1", bench.Op{Kind: bench.Read, Key: key})
		if owner := c.ShardMap().Owner(key); err != nil || got.Value != value || owner != move.to || moved != 1 {
			t.Fatalf("%+v: moved %d keys; shard %d has %+v, want %d: %v", move, moved, owner, got, value, err)
		}
	}

	// A node that rejoins the wrong shard is returned to its own.
	stray := goredis.NewClient(&goredis.Options{Addr: site.Places()[0].ClientAt(redis.Port)})
	defer stray.Close()
	other := goredis.NewClient(&goredis.Options{Addr: site.Places()[2].ClientAt(redis.Port)})
	defer other.Close()
	wrong := other.ClusterMyID(t.Context()).Val()
	if err := stray.ClusterReplicate(t.Context(), wrong).Err(); err != nil {
		t.Fatal(err)
	}
	livetest.Await(t, "n1 to rejoin its shard", func() error {
		view, err := topology.Parse(stray.ClusterNodes(t.Context()).Val())
		if err == nil && view.Self().Primary == wrong {
			return errors.New("it replicates n3")
		}
		return err
	})
}
