package topology

import (
	"fmt"
	"slices"
	"strconv"
	"testing"

	"nines/results/measure/shard"
)

func TestEverySlotIsInAShard(t *testing.T) {
	const low = "1 - 1 0-8191"
	for name, c := range map[string]struct {
		lines  []string
		shards string
	}{
		"unassigned":   {[]string{low}, "[{s1 [n1]} {unassigned []}]"},
		"a dead owner": {[]string{low, "3,fail - 3 8192-16383"}, "[{s1 [n1]} {s2 []}]"},
		"no address":   {[]string{low, "3,noaddr - 3 8192-16383"}, "[{s1 [n1]} {s2 []}]"},
	} {
		for owner, later := range [][]string{{"1 - 1 0-16383"}, {low, "5 - 0 8192-16383"}} {
			top := fixed(t, c.lines, "1")
			if m := top.Map(); fmt.Sprint(m.Shards) != c.shards || m.Owner(1) != 1 || slices.Contains(top.Members(nil), "") {
				t.Errorf("%s: the shards %v, the key in shard %d, and the members %q", name, m.Shards, m.Owner(1), top.Members(nil))
			}
			// An operator assigns the slots to an old or a new node, whose epoch is lower than that of their last owner.
			id := []string{"1", "5"}[owner]
			top.Merge(at("1"), view(t, "1", later...))
			top.Merge(at(id), view(t, id, later...))
			if m := top.Map(); top.Owner(highSlot) != at(id) || m.Owner(1) != owner || len(m.Vacant) != 1-owner || m.PartialView != "" {
				t.Errorf("%s, then %q: the routes %v, and the partial view %q", name, later, top.Routes(), m.PartialView)
			}
		}
	}
}

func TestReplicaSucceedsAnOwnerWithoutAnAddress(t *testing.T) {
	top := fixed(t, []string{"1 - 1 0-8191", "3,noaddr - 3 8192-16383", "4 3 3"}, "1", "4")
	top.Merge(at("4"), view(t, "4", "1 - 1 0-8191", "3,noaddr - 3", "4 - 4 8192-16383"))
	if m := top.Map(); fmt.Sprint(m.Shards) != "[{s1 [n1]} {s2 [n4]}]" || m.PartialView != "" || top.Owner(highSlot) != at("4") {
		t.Errorf("got the map %+v and the routes %v", m, top.Routes())
	}
}

func TestNodeThatRestartedEmptyIsNoShard(t *testing.T) {
	var top Topology
	top.Merge(at("3"), view(t, "9", "9 - 0"))
	top.Merge(at("1"), view(t, "1", "1 - 1 0-8191", "3,noaddr - 3 8192-16383"))
	top.Fix(nil, key, true)
	if m := top.Map(); len(m.Shards) != 2 || m.PartialView != "" {
		t.Errorf("got the map %+v", m)
	}
}

// After CLUSTER DELSLOTS, the other nodes still name the old owner.
func TestProbesMoveToSlotsThatLoseTheirOwner(t *testing.T) {
	var top Topology
	name := func(k uint64) string { return strconv.FormatUint(k, 10) }
	top.Merge(at("1"), view(t, "1", healthy()...))
	top.Fix(nil, name, false)
	keys := shard.NewProbeKeys(0, top.Map)
	other := keys.Key(1)
	top.Merge(at("1"), view(t, "1", "1 - 1 10-8191", "3 - 3 8192-16383"))
	top.Merge(at("3"), view(t, "3", healthy()...))
	if slot := Slot(name(keys.Key(0))); slot >= 10 || keys.Key(1) != other {
		t.Errorf("the probes use the slots %d and %d", slot, Slot(name(keys.Key(1))))
	}
	if top.Merge(at("1"), view(t, "1", healthy()...)); top.Map().Spared != nil {
		t.Error("the slots have an owner again, but the probes still avoid the others")
	}
}

func TestIndirectEndpoints(t *testing.T) {
	top := fixed(t, healthy(), "1")
	for indirect, all := range map[bool][]Endpoint{
		false: {{Address: at("2")}, {Address: "one:6379", Aliases: []string{at("2"), "[fd00::2]:6379"}}},
		true:  {{Address: at("9")}, {Address: "all:6379", Aliases: []string{at("1"), at("2")}}},
	} {
		for _, e := range all {
			if top.Indirect(e) != indirect {
				t.Errorf("%v: want indirect to be %t", e, indirect)
			}
		}
	}
}
