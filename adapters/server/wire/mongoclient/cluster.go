package mongoclient

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"go.mongodb.org/mongo-driver/v2/mongo"

	"nines/adapters/host"
	"nines/adapters/server/wire"
	"nines/results/measure/shard"
)

// A kind says what part the nodes have in a sharded cluster.
type kind int32

const (
	unsharded kind = iota // or not known yet
	router
	shardMember
	configServer
)

// A cluster is what all pools know about the sharding of their nodes. It implements database.Sharding.
type cluster struct {
	existing          bool
	readOnly          bool
	acceptUnknownRole bool

	// unprepared is the map of a router until the collection has been sharded, or that has been given up.
	unprepared *shard.Map

	// Set by Attach.
	keys  string
	nodes int

	identified  atomic.Bool
	nodeKind    atomic.Int32
	rights      atomic.Pointer[rights]
	replicated  atomic.Bool // a node has been a member of a replica set
	standalones sync.Map    // whether a standalone server has the data of such a member, by the ID of its process
	homes       sync.Map    // *home by table
	current     atomic.Pointer[shard.Map]
	counting    sync.Once
	only        atomic.Pointer[onlyShard] // nil unless it takes the place of a sharded collection

	mu        sync.Mutex // orders the changes of current, and guards the rest
	chunks    []chunk
	refreshed time.Time // when the latest refresh began
}

func newCluster(access *wire.Existing) *cluster {
	return &cluster{
		existing:          access != nil,
		readOnly:          access != nil && access.ReadOnly,
		acceptUnknownRole: access != nil && access.AcceptUnknownRole,
		unprepared:        partialMap("nines could not yet spread a collection over the shards: start it while all shards are up"),
	}
}

// Attach implements database.Sharding.
func (s *cluster) Attach(w *host.World) error {
	s.keys = w.Keys
	s.nodes = len(w.Nodes)
	return nil
}

func (s *cluster) kind() kind { return kind(s.nodeKind.Load()) }

// ShardMap implements [shard.Mapper].
func (s *cluster) ShardMap() *shard.Map {
	if m := s.current.Load(); m != nil || s.kind() != router {
		return m
	}
	return s.unprepared
}

// identify finds out what kind of node has responded to hello. The first node stands for all.
func (s *cluster) identify(ctx context.Context, c *mongo.Client, isRouter, isConfigServer bool) error {
	switch {
	case isRouter:
		if s.readOnly {
			s.limitUnlessOneShard(ctx, c, "with --read-only, the probes reach mongos and no shard: leave it out to probe every shard")
		}
		s.nodeKind.Store(int32(router))
	case s.identified.Load() || !s.existing:
	case isConfigServer:
		s.limit("the endpoints are the config servers of a sharded cluster: give the addresses of mongos instead")
		s.nodeKind.Store(int32(configServer))
	default:
		name, err := s.shardOf(ctx, c)
		if err != nil {
			return err
		}
		if name != "" && !s.isOnlyShard(ctx, c, name) {
			s.limit(fmt.Sprintf("the endpoints are the members of shard %s, and no other shard is probed: "+
				"give the addresses of mongos instead", name))
		}
		if name != "" {
			s.nodeKind.Store(int32(shardMember))
		}
	}
	s.identified.Store(true)
	return nil
}

// shardOf returns the name of the shard that a mongod belongs to. It is "" if there is none, or if the user may not
// ask. No unprivileged command tells it.
func (s *cluster) shardOf(ctx context.Context, c *mongo.Client) (string, error) {
	var state struct {
		Name string `bson:"shardName"`
	}
	r, err := s.rightsOf(ctx, c)
	if err == nil && r.onCluster("shardingState") {
		err = run(ctx, c, "admin", "shardingState", 1).Decode(&state)
	}
	if refused, ok := errors.AsType[mongo.CommandError](err); ok && refused.Code != 0 && ctx.Err() == nil {
		return "", nil // other products that speak the protocol lack these commands
	}
	return state.Name, err
}

// limit makes the view partial from now on. The first reason stays.
func (s *cluster) limit(reason string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := partialMap(reason)
	if m := s.current.Load(); m != nil {
		if m.PartialView != "" {
			return
		}
		*next = *m
		next.PartialView = reason
	}
	s.current.Store(next)
}

// partialMap returns the map of a cluster whose shards are unknown.
func partialMap(reason string) *shard.Map {
	return &shard.Map{Owner: func(uint64) int { return -1 }, PartialView: reason}
}
