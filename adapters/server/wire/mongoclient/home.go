package mongoclient

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"nines/adapters/existing/refusal"
)

// A home says where a table is kept. It is immutable.
type home struct {
	database string
	sharded  bool // the table is to be spread over all shards
	// temporary means that the database did not exist before the table.
	temporary bool
}

const grantRoles = "grant readWrite and the action enableSharding on the database nines, and read on config"

// databaseOf returns the database of a table that has been created or listed.
func (p *pool) databaseOf(table string) string {
	if h, ok := p.cluster.homes.Load(table); ok {
		return h.(*home).database
	}
	return p.database
}

// homeOf returns the home of a table, which it chooses at the first call.
func (p *pool) homeOf(ctx context.Context, c *mongo.Client, table string) (*home, error) {
	if h, ok := p.cluster.homes.Load(table); ok {
		return h.(*home), nil
	}
	if !p.cluster.identified.Load() { // a read from any node can come before the first request for a role
		if _, err := p.Role(ctx); err != nil {
			return nil, err
		}
	}
	chosen, err := p.chooseHome(ctx, c, table)
	if err != nil {
		return nil, err
	}
	h, _ := p.cluster.homes.LoadOrStore(table, chosen)
	return h.(*home), nil
}

// chooseHome changes nothing on the server. In an existing cluster, it never chooses to shard in a database of the
// user's, or to write to one behind the back of mongos.
func (p *pool) chooseHome(ctx context.Context, c *mongo.Client, table string) (*home, error) {
	const useRouters = ": give the addresses of mongos, or use --read-only"
	switch kind := p.cluster.kind(); {
	case kind == unsharded || !p.cluster.existing:
		return &home{database: p.database, sharded: kind == router}, nil
	case kind == configServer:
		return nil, refusal.Unsuitable(errors.New("it is a config server, to which nines does not write" + useRouters))
	}
	r, err := p.cluster.rightsOf(ctx, c)
	if err != nil {
		return nil, err
	}
	if p.cluster.kind() == router {
		return p.homeBehindRouter(ctx, c, r, table)
	}
	if db := r.ownDatabase(table); db != "" {
		return &home{database: db}, nil
	}
	return nil, refusal.Unsuitable(errors.New("it is a member of a shard, and a collection that bypasses mongos " +
		"would make the metadata of your database inconsistent" + useRouters))
}

func (p *pool) homeBehindRouter(ctx context.Context, c *mongo.Client, r *rights, table string) (*home, error) {
	// This reaches every shard. While one is down, a new database could neither be completed nor be removed.
	only := options.ListDatabases().SetAuthorizedDatabases(true)
	databases, err := c.ListDatabaseNames(ctx, bson.M{"name": Database}, only)
	if err != nil {
		return nil, fmt.Errorf("list the databases of all shards, which must be up: %w", err)
	}
	h := &home{database: r.ownDatabase(table, "enableSharding"), sharded: true}
	if h.database == "" {
		p.cluster.limitUnlessOneShard(ctx, c, "the user may not shard a collection, so the probes reach only one shard: "+grantRoles)
		h = &home{database: p.database}
	} else if _, err := listShards(ctx, c); isRefusal(err) {
		p.cluster.limitUnlessOneShard(ctx, c, "the user may not read which shards there are, so the probes reach only one: "+grantRoles)
		h.sharded = false
	} else if err != nil {
		return nil, err
	}
	h.temporary = h.database == Database && !slices.Contains(databases, Database) && r.onDatabase(Database, "dropDatabase")
	return h, nil
}

// Create implements [database.Pool].
func (p *pool) Create(ctx context.Context, table string) error {
	return p.with(ctx, func(ctx context.Context, c *mongo.Client) error {
		h, err := p.homeOf(ctx, c, table)
		if err != nil {
			return err
		}
		if h.sharded {
			err := p.createSharded(ctx, c, h.database, table)
			if !isRefusal(err) {
				return err
			}
			p.cluster.limitUnlessOneShard(ctx, c, fmt.Sprintf("the cluster refused to shard a collection, so the probes may reach only one shard (%v): %s",
				shorten(err), grantRoles))
		}
		if err := c.Database(h.database).CreateCollection(ctx, table); !hasCode(err, codeNamespaceExists) {
			return classify(err)
		}
		return nil
	})
}

// createSharded creates a collection with a hashed shard key, for which the server gives every shard a chunk. That
// needs no migration, no zone and no setting of the balancer.
func (p *pool) createSharded(ctx context.Context, c *mongo.Client, db, table string) error {
	if err := run(ctx, c, "admin", "enableSharding", db).Err(); err != nil {
		return err
	}
	key := bson.E{Key: "key", Value: bson.M{"_id": "hashed"}}
	if err := run(ctx, c, "admin", "shardCollection", db+"."+table, key).Err(); err != nil {
		return err
	}
	return p.cluster.refresh(ctx, c, db, table)
}

// Drop implements [database.Pool]. It drops the database too if that exists only for the table.
func (p *pool) Drop(ctx context.Context, table string) error {
	stored, ok := p.cluster.homes.Load(table)
	if !ok { // it has been neither created nor listed
		return nil
	}
	h := stored.(*home)
	return p.with(ctx, func(ctx context.Context, c *mongo.Client) error {
		db := c.Database(h.database)
		if h.temporary || h.database == table {
			others, err := db.ListCollectionNames(ctx, bson.M{"name": bson.M{"$ne": table}})
			if err != nil {
				return err
			}
			if len(others) == 0 {
				return db.Drop(ctx)
			}
		}
		return db.Collection(table).Drop(ctx)
	})
}
