package mongoclient

import (
	"math"
	"strings"
	"testing"

	"nines/adapters/server/wire"
	"nines/adapters/server/wire/database"
	"nines/bench"
)

// The values are those of $toHashedIndexKey in MongoDB 8.3.
func TestHashedKey(t *testing.T) {
	for id, want := range map[string]int64{
		"0000000000000000":                    -6089904380500308309,
		"nines/ABCDEFGHIJKL/0000000000000001": -7418596378810797656,
	} {
		if got := HashedKey(id); got != want {
			t.Errorf("%s: %d, want %d", id, got, want)
		}
	}
}

// halves returns the chunks in which one shard has the negative hashes, and another the rest.
func halves(low, high string) []chunk { return []chunk{{math.MinInt64, low}, {0, high}} }

// routerOf returns a cluster behind mongos with the shards a and b, and a key of each.
func routerOf() (s *cluster, keys [2]uint64) {
	s = newCluster(new(wire.Existing))
	s.nodeKind.Store(int32(router))
	s.update([]string{"a", "b"}, halves("a", "b"))
	for HashedKey(database.Table{}.Key(keys[1])) < 0 { // key 0 has a negative hash
		keys[1]++
	}
	return s, keys
}

func TestMapFollowsChunks(t *testing.T) {
	for name, c := range map[string]struct {
		shards  []string
		chunks  []chunk
		owners  [2]int
		partial string
	}{
		"unchanged":     {[]string{"a", "b"}, halves("a", "b"), [2]int{0, 1}, ""},
		"swapped":       {[]string{"a", "b"}, halves("b", "a"), [2]int{1, 0}, ""},
		"drained":       {[]string{"a", "b"}, halves("a", "a"), [2]int{0, 0}, "shard b holds no chunk"},
		"added":         {[]string{"0", "a", "b"}, halves("a", "b"), [2]int{0, 1}, "shard 0 was added"},
		"added, in use": {[]string{"0", "a", "b"}, halves("0", "b"), [2]int{-1, 1}, "shard 0 was added"},
	} {
		s, keys := routerOf()
		before := s.ShardMap()
		s.update(c.shards, c.chunks)
		m := s.ShardMap()
		if got := [2]int{m.Owner(keys[0]), m.Owner(keys[1])}; got != c.owners || len(m.Shards) != 2 {
			t.Errorf("%s: owners %v of %v, want %v", name, got, m.Shards, c.owners)
		}
		if (m.PartialView == "") != (c.partial == "") || !strings.Contains(m.PartialView, c.partial) {
			t.Errorf("%s: partial view %q, want %q", name, m.PartialView, c.partial)
		}
		if (m == before) != (name == "unchanged") {
			t.Errorf("%s: the map was kept: %v", name, m == before)
		}
		if s.update([]string{"a", "b"}, halves("a", "b")); s.ShardMap().PartialView != m.PartialView {
			t.Errorf("%s: the reason for the partial view did not stay", name)
		}
	}
}

func TestRouterWithoutMapIsPartial(t *testing.T) {
	s := newCluster(new(wire.Existing))
	if s.ShardMap() != nil {
		t.Error("a cluster has a map before any contact")
	}
	if err := s.identify(t.Context(), nil, true, false); err != nil || s.ShardMap().PartialView == "" {
		t.Errorf("the view through mongos is complete without a sharded collection: %v", err)
	}
}

func TestShardsShareNoConnections(t *testing.T) {
	s, keys := routerOf()
	p := newPool(&config{cluster: s}, "", nil, 1)
	defer p.Close()
	transaction := func(keys ...uint64) *bench.Op {
		op := &bench.Op{Kind: bench.Transact, Txn: new(bench.Txn)}
		for _, key := range keys {
			op.Txn.Micros = append(op.Txn.Micros, bench.Micro{Key: key})
		}
		return op
	}
	ops := []*bench.Op{{Key: keys[0]}, {Key: keys[1]}, transaction(keys[0]), transaction(keys[1]), transaction(keys[:]...)}
	pools := map[database.Pool]bool{p: true}
	for range 2 {
		for _, op := range ops {
			pools[p.Lane(database.Table{}, op)] = true
		}
	}
	if len(pools) != len(ops)+1 {
		t.Errorf("%d kinds of request use %d pools", len(ops), len(pools)-1)
	}
}
