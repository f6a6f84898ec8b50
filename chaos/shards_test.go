package chaos

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"nines/bench"
	"nines/results"
	"nines/results/measure/faultrecord"
	"nines/results/measure/shard"
	"nines/testbed/support/golden"
)

// sharded is a fake of 7 nodes. n7 is in no shard, and the terms and log positions of the shards differ widely.
type sharded struct {
	*fake
	shards     []results.Shard
	leaders    []string // by shard
	leaderless bool
	migration  *fakeMigration
}

func newSharded() *sharded {
	c := &sharded{fake: newFake(7), leaders: []string{"n1", "n4", "n5"}}
	c.shards = []results.Shard{
		{Name: "s1", Nodes: []string{"n1", "n2"}},
		{Name: "s2", Nodes: []string{"n3", "n4"}},
		{Name: "eu-3.b", Nodes: []string{"n5", "n6"}},
	}
	c.caps |= CanMoveSlots | CanRun
	c.migration = &fakeMigration{cluster: c, owned: []int{1000, 1000, 1000}}
	return c
}

func (c *sharded) ShardMap() *shard.Map          { return &shard.Map{Shards: c.shards} }
func (c *sharded) Leaderless() bool              { return c.leaderless }
func (c *sharded) NewMigration() shard.Migration { return c.migration }

func (c *sharded) Status(node string) bench.Status {
	c.mu.Lock()
	defer c.mu.Unlock()
	status := bench.Status{Up: c.up[node]}
	if i := shard.OfNode(c.shards, node); i >= 0 {
		status.Leader = c.leaders[i]
		status.Term = uint64(10 * (i + 1))
		status.Committed = uint64(1000 * (i + 1))
		status.Applied = status.Committed - c.applied[node]
	}
	return status
}

func (c *sharded) TransferLeader(_ context.Context, to string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.leaders[shard.OfNode(c.shards, to)] = to
	return nil
}

func (c *sharded) run(t *testing.T, seed uint64, steps ...Step) []bench.Interval {
	t.Helper()
	list, err := Run(t.Context(), Config{Cluster: c, Base: c.base, Steps: steps, Duration: 60 * s, Seed: seed})
	if err != nil {
		t.Error(err)
	}
	return list
}

func TestShardTargets(t *testing.T) {
	for _, c := range []struct {
		fault string
		seed  uint64
		want  string
	}{
		{"kill(leader(s2))", 1, "leader(s2) n4"},
		{"kill(follower(s2))", 1, "follower(s2) n3"},
		{"kill(shard(eu-3.b))", 1, "shard(eu-3.b) n5 n6"},
		{"kill(leader(s1)) + kill(leader(s2))", 3, "leader(s1) n1, leader(s2) n4"},
		{"partition(shard(s1) | rest)", 1, "shard(s1) n1 n2, rest n3 n4 n5 n6 n7"},
		{"kill(leader) + slow-sync(follower, 1ms)", 1, "leader n1, follower n2"},
		{"kill(leader) + slow-sync(follower, 1ms)", 2, "leader n4, follower n3"},
		{"isolate(leader), isolate(follower)", 3, "leader n5, follower n6"},
		{"kill(shard)", 2, "shard n3 n4"},
		{"kill(with-leader(2))", 2, "with-leader(2) n3 n4"},
		{"kill(without-leader(1))", 3, "without-leader(1) n6"},
		{"kill(majority)", 3, "majority n5 n6"},
		{"kill(lagging)", 2, "lagging n3"},
		{"partition(leader | shard(s1))", 1, "leader n4, shard(s1) n1 n2"},
		{"chained(follower(s2))", 1, "follower(s2) n3, leader(s2) n4"},
		{"chained(n6)", 1, "n6, leader n5"},
		{"transfer-leader(follower(s1))", 3, "follower(s1) n2"},
	} {
		synctest.Test(t, func(t *testing.T) {
			cluster := newSharded()
			cluster.applied = map[string]uint64{"n3": 1}
			v := cluster.run(t, c.seed, Step{At: s, For: 2 * s, Fault: must(t, c.fault)})[0]
			if got := faultrecord.DescribeNodes(&v); got != c.want || v.Error != "" || v.Failed {
				t.Errorf("%s, seed %d: got %q, want %q: %+v", c.fault, c.seed, got, c.want, v)
			}
			if !slices.Equal(v.Behind, []string{"n3"}) {
				t.Errorf("%s: %v are behind, want only n3", c.fault, v.Behind)
			}
		})
	}
}

func TestInjectionsVisitEveryShard(t *testing.T) {
	for leaderless, want := range map[bool]string{false: "[n1 n4 n5 n1 n4 n5]", true: "[n1 n3 n5 n2 n4 n6]"} {
		synctest.Test(t, func(t *testing.T) {
			cluster := newSharded()
			cluster.leaderless = leaderless
			var hit []string
			for _, v := range cluster.run(t, 1, Step{Every: 10 * s, For: s, Fault: must(t, "kill(leader)")}) {
				hit = append(hit, v.Nodes...)
			}
			if fmt.Sprint(hit) != want {
				t.Errorf("leaderless %t: killed %v, want %s", leaderless, hit, want)
			}
		})
	}
}

func TestTransferStaysInItsShard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newSharded().run(t, 3, Step{For: s, Fault: must(t, "transfer-leader(n2)")})[0]
		if !strings.HasPrefix(v.Evidence, "n1 transferred leadership to n2") {
			t.Errorf("%+v", v)
		}
	})
}

func TestShardInCommand(t *testing.T) {
	f := must(t, `run("echo {leader(eu-3.b)} {shard(s1)}")`).(*fault)
	got, err := argv(f.script.text, f, [][]int{{4}, {0, 1}}, newSharded())
	if err != nil || fmt.Sprint(got) != "[echo n5 n1 n2]" {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestCheckSharded(t *testing.T) {
	messages := golden.Open(t)
	c := newSharded()
	layouts := map[string][]results.Shard{
		"groups":  c.shards,
		"none":    nil,
		"single":  shard.OnePerNode(c.names[:1]),
		"unknown": {{Name: "s1"}, {Name: "s2"}},
	}
	for _, test := range []struct {
		text, layout string
		refused      bool
	}{
		{"kill(leader(s2))", "groups", false},
		{"kill(leader(s4))", "groups", true},
		{"kill(leader(s2))", "none", true},
		{"kill(shard)", "none", true},
		{"kill(shard)", "unknown", true},
		{"kill(shard(s2))", "unknown", true},
		{"kill(leader)", "unknown", false},
		{"kill(with-leader(3))", "groups", true},
		{"kill(minority)", "groups", true},
		{"kill(random(7))", "groups", false},
		{"kill(follower)", "single", true},
		{"partition(follower(s1) | shard(s1))", "groups", true},
		{"transfer-leader(n7)", "groups", true},
		{"transfer-leader(n1)", "single", true},
		{"move-slots()", "groups", false},
		{"move-slots(s1, eu-3.b, 5)", "groups", false},
		{"move-slots(s1, s4)", "groups", true},
		{"move-slots()", "single", true},
		{"move-slots()", "none", true},
	} {
		err := CheckSharded(must(t, test.text), c.names, layouts[test.layout])
		golden.ErrorIf(t, messages, test.text+", "+test.layout, err, test.refused)
	}
}

func TestParseShards(t *testing.T) {
	messages := golden.Open(t)
	for text, want := range map[string]string{
		"kill( leader( s2 ) )":    "kill(leader(s2))",
		"kill(shard(0-5460))":     "kill(shard(0-5460))",
		"move-slots( 7 )":         "move-slots(7)",
		"move-slots(1,2,3)":       "move-slots(1, 2, 3)",
		"kill(leader())":          "",
		"kill(any(s2))":           "",
		"move-slots(s1)":          "",
		"move-slots(s1, s1)":      "",
		"move-slots(s1, s2, 0)":   "",
		"move-slots(s1, s2, 10%)": "",
	} {
		f, err := Parse(text)
		golden.ErrorIf(t, messages, text, err, want == "")
		if err == nil && f.String() != want {
			t.Errorf("%s prints as %s, want %s", text, f, want)
		}
	}
}
