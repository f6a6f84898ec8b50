package shard_test

import (
	"reflect"
	"testing"

	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
)

const slots = 16384

// slotMap returns a map of n shards, in which keys are hashed to slots.
func slotMap(n int, ownerOfSlot func(slot int) int) *shard.Map {
	return &shard.Map{
		Shards: make([]results.Shard, n),
		Owner:  func(key uint64) int { return ownerOfSlot(int(key * 0x9e3779b97f4a7c15 >> 50)) },
	}
}

func TestProbesFollowTheOwners(t *testing.T) {
	m := slotMap(3, func(slot int) int { return slot % 3 })
	probes := shard.ReadProbes(shard.NewProbeKeys(4, func() *shard.Map { return m }))
	for name, owner := range map[string]func(int) int{
		"even":                 func(slot int) int { return slot % 3 },
		"all slots moved":      func(slot int) int { return (slot + 1) % 3 },
		"shards with one slot": func(slot int) int { return min(slot, 2) },
	} {
		m = slotMap(3, owner)
		probed := map[int]bool{}
		for range 3 {
			var op bench.Op
			probes.Next(&op)
			if got, want := m.Owner(op.Key), shard.OfProbe(op.Key); got != want {
				t.Errorf("%s: the probe of shard %d went to shard %d", name, want, got)
			}
			probed[m.Owner(op.Key)] = true
		}
		if len(probed) != 3 {
			t.Errorf("%s: probed %v, want every shard", name, probed)
		}
	}
}

func TestAnEmptyShardIsSearchedOncePerMap(t *testing.T) {
	lookups := 0
	m := slotMap(2, func(int) int {
		lookups++
		return 0
	})
	keys := shard.NewProbeKeys(0, func() *shard.Map { return m })
	first := keys.Key(1)
	lookups = 0
	if again := keys.Key(1); again != first || lookups > 1 {
		t.Errorf("key %x after %d lookups, want %x without a search", again, lookups, first)
	}
	if a, b := keys.NewKey(1), keys.NewKey(1); a == first || a == b {
		t.Errorf("new keys %x and %x after %x, want all to differ", a, b, first)
	}
	m = slotMap(2, func(slot int) int { return slot / (slots / 2) })
	if got := m.Owner(keys.Key(1)); got != 1 {
		t.Errorf("once the shard has slots, its probe goes to shard %d", got)
	}
}

func TestReplicaSets(t *testing.T) {
	nodes := []string{"a", "b", "c", "router"}
	groups := &shard.Map{Shards: []results.Shard{{Nodes: nodes[:2]}, {Nodes: nodes[2:3]}, {}}}
	for name, c := range map[string]struct {
		guarantees results.Guarantees
		detected   *shard.Map
		shards     int
		sets       [][]string
	}{
		"replicated":         {results.Guarantees{Replicated: true}, nil, 0, [][]string{nodes}},
		"one node per shard": {results.Guarantees{Partitioned: true}, nil, 4, nil},
		"groups":             {results.Guarantees{Replicated: true}, groups, 3, [][]string{{"a", "b"}}},
	} {
		f := &results.Facts{Nodes: nodes, Guarantees: c.guarantees}
		shard.Record(f, c.detected)
		if got := shard.ReplicaSets(f); !reflect.DeepEqual(got, c.sets) || len(shard.Of(f)) != c.shards {
			t.Errorf("%s: replica sets %v and shards %v, want %v and %d shards", name, got, shard.Of(f), c.sets, c.shards)
		}
		if got := shard.Replicates(f); got != (c.sets != nil) {
			t.Errorf("%s: Replicates = %v", name, got)
		}
	}
}

func TestShardsThatAreFoundLateAreAPartialView(t *testing.T) {
	m := slotMap(2, nil)
	known, late := new(results.Facts), new(results.Facts)
	shard.Record(known, m)
	shard.RecordLater(known, m)
	shard.RecordLater(late, m)
	if known.PartialView != "" || late.PartialView == "" || late.Shards != nil {
		t.Errorf("known at the start: %q; found late: %q with shards %v", known.PartialView, late.PartialView, late.Shards)
	}
}

func TestOnlyShardIsProbedEvenIfFoundLate(t *testing.T) {
	f := new(results.Facts)
	if shard.RecordLater(f, slotMap(1, nil)); f.PartialView != "" {
		t.Errorf("partial view: %s", f.PartialView)
	}
}
