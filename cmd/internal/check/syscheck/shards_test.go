package syscheck

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
)

// A shardedCluster has the fake cluster as its first shard, and a second one on n4 that owns few keys.
type shardedCluster struct {
	*fakeCluster
	shards  shard.Map
	refuses bool // the second shard accepts no requests
}

func (*shardedCluster) Nodes() []string        { return []string{"n1", "n2", "n3", "n4"} }
func (c *shardedCluster) ShardMap() *shard.Map { return &c.shards }

func (c *shardedCluster) Status(node string) bench.Status {
	if node == "n4" {
		return bench.Status{Up: true, Leader: node, Applied: 3}
	}
	return c.fakeCluster.Status(node)
}

func (c *shardedCluster) Dial(_ context.Context, node string, _ uint64) (bench.Client, error) {
	return shardedSession{fakeSession{c.fakeCluster, node}, c}, nil
}

type shardedSession struct {
	fakeSession
	cluster *shardedCluster
}

func (s shardedSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	if s.cluster.refuses && s.cluster.shards.Owner(op.Key) == 1 {
		return bench.Reply{}, errors.New("status 421")
	}
	return s.fakeSession.Do(ctx, op)
}

func TestEveryShardIsChecked(t *testing.T) {
	for name, c := range map[string]struct {
		refuses             bool
		partial, failedStep string
	}{
		"healthy":         {},
		"a partial view":  {partial: "the reason"},
		"a shard refuses": {refuses: true, failedStep: "write"},
	} {
		synctest.Test(t, func(t *testing.T) {
			cluster := &shardedCluster{fakeCluster: &fakeCluster{data: make(map[uint64]uint64), leader: "n1"}, refuses: c.refuses}
			cluster.shards = shard.Map{
				Shards:      []results.Shard{{Name: "a", Nodes: []string{"n1", "n2", "n3"}}, {Name: "b", Nodes: []string{"n4"}}},
				Owner:       func(key uint64) int { return int(key % 1000 / 999) },
				PartialView: c.partial,
			}
			var out strings.Builder
			check := Check{
				Start:    func(context.Context) (bench.Cluster, error) { return cluster, nil },
				Supports: func(k bench.Kind) bool { return k <= bench.Write },
				Describe: func(node string) string { return "log of " + node },
				Leader:   true, Timeout: time.Minute, Out: &out,
			}
			var failedStep string
			if failure, ok := errors.AsType[*Failure](check.Run(t.Context())); ok {
				failedStep = failure.Step
			}
			if failedStep != c.failedStep || strings.Contains(out.String(), "warning") != (c.partial != "") {
				t.Errorf("%s: the step %q failed, want %q, and a warning only for a partial view:\n%s", name, failedStep, c.failedStep, &out)
			}
		})
	}
}
