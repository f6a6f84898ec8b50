package mongoclient

import (
	"context"
	"slices"
	"strings"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"nines/results"
	"nines/results/measure/shard"
)

// An onlyShard is the shard of a cluster that has no other. Probes need no sharded collection to cover it.
type onlyShard struct {
	name     string // of its replica set
	database string // one that the user may read
	empty    bool   // that database has no collections
}

// countTimeout limits the request that counts the shards, which hangs while one of them is down.
const countTimeout = 2 * time.Second

// limitUnlessOneShard makes the view through a router partial, unless the cluster is known to have one shard.
func (s *cluster) limitUnlessOneShard(ctx context.Context, c *mongo.Client, reason string) {
	s.counting.Do(func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), countTimeout)
		defer cancel()
		only := s.findOnlyShard(ctx, c)
		if only == nil {
			s.limit(reason)
			return
		}
		s.only.Store(only)
		s.current.CompareAndSwap(nil, &shard.Map{
			Shards: []results.Shard{{Name: only.name}}, Owner: func(uint64) int { return 0 },
			Routed: s.nodes == 1, SeparatePools: true,
		})
	})
}

// findOnlyShard returns nil if there are several shards, or if it cannot tell. It uses dbStats, which the role read
// allows, and which mongos sends to every shard.
func (s *cluster) findOnlyShard(ctx context.Context, c *mongo.Client) *onlyShard {
	r, err := s.rightsOf(ctx, c)
	if err != nil {
		return nil
	}
	var stats struct {
		ByShard map[string]struct {
			Collections int `bson:"collections"`
		} `bson:"raw"` // each key is REPLICASET/HOSTS
	}
	db := r.readableDatabase()
	if db == "" || run(ctx, c, db, "dbStats", 1).Decode(&stats) != nil || len(stats.ByShard) != 1 {
		return nil
	}
	only := &onlyShard{database: db}
	for hosts, own := range stats.ByShard {
		only.name, _, _ = strings.Cut(hosts, "/")
		only.empty = own.Collections == 0
	}
	return only
}

// readableDatabase returns a database on the shards whose statistics and collections the user may read, or "".
func (r *rights) readableDatabase() string {
	names := []string{Database}
	for _, p := range r.Privileges {
		if db := p.Resource.Database; db != nil && !slices.Contains([]string{"", "admin", "config", "local"}, *db) {
			names = append(names, *db)
		}
	}
	for _, db := range names {
		if r.onDatabase(db, "dbStats", "find") {
			return db
		}
	}
	return ""
}

// ReachShard implements [database.Router].
func (p *pool) ReachShard(ctx context.Context, table string) (reached bool, err error) {
	only := p.cluster.only.Load()
	if only == nil {
		return false, nil
	}
	command := bson.M{"find": table}
	if only.empty { // mongos itself responds to a query of a database that does not exist
		command = bson.M{"dbStats": 1}
	}
	return true, p.with(ctx, func(ctx context.Context, c *mongo.Client) error {
		return c.Database(only.database).RunCommand(ctx, command).Err() // on the primary
	})
}

// isOnlyShard reports whether a member of the named shard knows that its cluster has no other.
func (s *cluster) isOnlyShard(ctx context.Context, c *mongo.Client, name string) bool {
	var known struct {
		Hosts map[string]string `bson:"map"`
	}
	r, err := s.rightsOf(ctx, c)
	if err != nil || !r.onCluster("getShardMap") || run(ctx, c, "admin", "getShardMap", 1).Decode(&known) != nil {
		return false
	}
	delete(known.Hosts, "config")
	return len(known.Hosts) == 1 && known.Hosts[name] != ""
}
