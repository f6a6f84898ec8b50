package mongoclient

import (
	"context"
	"crypto/md5"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"sort"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readconcern"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"

	"nines/adapters/server/wire/database"
	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
)

// HashedKey returns the value that a hashed shard key has for a string, as $toHashedIndexKey does.
func HashedKey(id string) int64 {
	const seed, stringType = 0, 15
	data := make([]byte, 0, 64)
	for _, n := range []int{seed, stringType, len(id) + 1} {
		data = binary.LittleEndian.AppendUint32(data, uint32(n))
	}
	sum := md5.Sum(append(append(data, id...), 0))
	return int64(binary.LittleEndian.Uint64(sum[:]))
}

// A chunk holds the hashed keys from min up to the next chunk.
type chunk struct {
	min   int64
	shard string
}

// metadata decodes documents of the config database.
func metadata(ctx context.Context, c *mongo.Client, name string, filter bson.M, order string, into any) error {
	o := options.Collection().SetReadConcern(readconcern.Majority()).SetReadPreference(readpref.Primary())
	cursor, err := c.Database("config").Collection(name, o).Find(ctx, filter, options.Find().SetSort(bson.M{order: 1}))
	if err != nil {
		return err
	}
	return cursor.All(ctx, into)
}

// listShards returns the sorted names of the shards.
func listShards(ctx context.Context, c *mongo.Client) (names []string, err error) {
	var all []struct {
		Name string `bson:"_id"`
	}
	err = metadata(ctx, c, "shards", bson.M{}, "_id", &all)
	for _, s := range all {
		names = append(names, s.Name)
	}
	return names, err
}

var errNotHashed = errors.New("the collection of nines is not sharded by its hashed _id")

// listChunks returns the sorted chunks of a collection.
func listChunks(ctx context.Context, c *mongo.Client, namespace string) (chunks []chunk, err error) {
	var collections []struct {
		UUID bson.Binary `bson:"uuid"`
	}
	err = metadata(ctx, c, "collections", bson.M{"_id": namespace, "key": bson.M{"_id": "hashed"}}, "_id", &collections)
	if err != nil || len(collections) == 0 {
		return nil, err
	}
	var all []struct {
		Min   bson.Raw `bson:"min"`
		Shard string   `bson:"shard"`
	}
	// Before version 5.0, a chunk has the name of its collection instead of the UUID.
	if err = metadata(ctx, c, "chunks", bson.M{"uuid": collections[0].UUID}, "min", &all); err == nil && len(all) == 0 {
		err = metadata(ctx, c, "chunks", bson.M{"ns": namespace}, "min", &all)
	}
	for _, found := range all {
		from, ok := found.Min.Lookup("_id").AsInt64OK()
		if !ok { // MinKey
			from = math.MinInt64
		}
		chunks = append(chunks, chunk{from, found.Shard})
	}
	return chunks, err
}

// refresh reads which shard owns each key of a table.
func (s *cluster) refresh(ctx context.Context, c *mongo.Client, db, table string) error {
	shards, err := listShards(ctx, c)
	if err != nil {
		return err
	}
	chunks, err := listChunks(ctx, c, db+"."+table)
	if err != nil {
		return err
	}
	if len(chunks) == 0 {
		return errNotHashed
	}
	s.update(shards, chunks)
	return nil
}

// update publishes a new map if anything has changed. The first call decides which shards are probed.
func (s *cluster) update(shards []string, chunks []chunk) {
	owns := func(name string) bool {
		return slices.ContainsFunc(chunks, func(c chunk) bool { return c.shard == name })
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	next := shard.Map{Routed: s.nodes == 1, SeparatePools: true}
	last := s.current.Load()
	if last != nil {
		next = *last
	} else {
		for _, name := range shards {
			if owns(name) {
				next.Shards = append(next.Shards, results.Shard{Name: name})
			}
		}
	}
	indexOf := func(name string) int {
		return slices.IndexFunc(next.Shards, func(s results.Shard) bool { return s.Name == name })
	}
	for _, name := range shards {
		switch {
		case next.PartialView != "":
		case indexOf(name) < 0 && last != nil:
			next.PartialView = fmt.Sprintf("shard %s was added, and is not probed: start nines again to include it", name)
		case !owns(name):
			next.PartialView = fmt.Sprintf("shard %s holds no chunk of the collection of nines, as when it is being removed, "+
				"so no probe reaches it: start nines again when the shards have stopped changing", name)
		}
	}
	if last != nil && next.PartialView == last.PartialView && slices.Equal(chunks, s.chunks) {
		return
	}
	owners := make([]int, len(chunks))
	for i, c := range chunks {
		owners[i] = indexOf(c.shard)
	}
	table := database.Table{Prefix: s.keys}
	next.Owner = func(key uint64) int {
		hash := HashedKey(table.Key(key))
		return owners[max(0, sort.Search(len(chunks), func(i int) bool { return chunks[i].min > hash })-1)]
	}
	s.chunks = chunks
	s.current.Store(&next)
}

// refreshInterval is how long the probes may keep a key that has moved to another shard.
const refreshInterval = time.Second

// refreshDue reports whether the caller is to refresh the map.
func (s *cluster) refreshDue() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.refreshed) < refreshInterval {
		return false
	}
	s.refreshed = time.Now()
	return true
}

// follow keeps the map up to date. While the config servers are down no chunk moves, so the last map stays valid.
func (p *pool) follow(table string) {
	stored, ok := p.cluster.homes.Load(table)
	if !ok || !stored.(*home).sharded || p.cluster.only.Load() != nil || !p.cluster.refreshDue() {
		return
	}
	p.background(refreshInterval, func(ctx context.Context) {
		mapped := p.cluster.current.Load() != nil
		err := p.with(ctx, func(ctx context.Context, c *mongo.Client) error {
			return p.cluster.refresh(ctx, c, p.databaseOf(table), table)
		})
		if mapped && (isRefusal(err) || errors.Is(err, errNotHashed)) {
			p.cluster.limit(fmt.Sprintf("nines no longer knows which shards its probes reach (%v): start it again", err))
		}
	})
}

// A lane is a set of requests that share connections to a router.
type lane struct {
	shard int // -1 for several shards
	// transactions can also wait for the locks of a transaction whose other shard is down.
	transactions bool
}

// laneFor returns the lane of an operation.
func laneFor(m *shard.Map, op *bench.Op) lane {
	if op.Kind != bench.Transact || op.Txn == nil || len(op.Txn.Micros) == 0 {
		return lane{shard: m.Owner(op.Key)}
	}
	l := lane{shard: m.Owner(op.Txn.Micros[0].Key), transactions: true}
	for _, micro := range op.Txn.Micros {
		if micro.Kind == bench.Scan || m.Owner(micro.Key) != l.shard {
			l.shard = -1
		}
	}
	return l
}

// Lane implements [database.Router].
func (p *pool) Lane(t database.Table, op *bench.Op) database.Pool {
	if p.cluster.kind() != router {
		return p
	}
	p.follow(t.Name)
	l := laneFor(p.cluster.ShardMap(), op)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stopped.Err() != nil {
		return p
	}
	if p.lanes[l] == nil {
		p.lanes[l] = newPool(p.config, p.address, p.dial, p.size)
	}
	return p.lanes[l]
}
