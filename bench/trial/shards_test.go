package trial_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/bench/trial"
	"nines/results"
	"nines/results/measure/shard"
	"nines/workloads"
)

// shardedServers has two shards of two nodes, each with its own leader, term, log and data, and a router.
type shardedServers struct {
	fakeServers
	statuses map[string]bench.Status
	stored   map[string]map[uint64]string
	current  atomic.Pointer[shard.Map]
}

func newShardedServers() *shardedServers {
	first := bench.Status{Up: true, Leader: "n1", Term: 1, Applied: 7, Committed: 7}
	second := bench.Status{Up: true, Leader: "n4", Term: 5, Applied: 90, Committed: 90}
	s := &shardedServers{
		statuses: map[string]bench.Status{"n1": first, "n2": first, "n3": second, "n4": second, "n5": {Up: true}},
		stored:   map[string]map[uint64]string{"n1": {1: "a"}, "n2": {1: "a"}, "n3": {2: "b"}, "n4": {2: "b"}},
	}
	s.fake = &fake{closed: new(atomic.Int32), status: func(node string) bench.Status { return s.statuses[node] }}
	s.data = func(_ context.Context, node string) (map[uint64]string, error) { return s.stored[node], nil }
	s.assign(0)
	return s
}

func (s *shardedServers) Nodes() []string { return []string{"n1", "n2", "n3", "n4", "n5"} }

func (s *shardedServers) ShardMap() *shard.Map { return s.current.Load() }

// assign gives each key an owner. Another shift moves every key.
func (s *shardedServers) assign(shift uint64) {
	s.current.Store(&shard.Map{
		Shards: []results.Shard{{Name: "s1", Nodes: []string{"n1", "n2"}}, {Name: "s2", Nodes: []string{"n3", "n4"}}},
		Owner:  func(key uint64) int { return int((key>>32 + shift) % 2) },
		Routed: true,
	})
}

func (s *shardedServers) run(t *testing.T, got *samples) results.Facts {
	t.Helper()
	w, err := workloads.New("ycsb-a", workloads.Config{Keys: 10, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	w.FollowShards(s.ShardMap)
	cfg := small(t, s.fake, got)
	cfg.Facts.Guarantees = results.Guarantees{Replicated: true, LeaderReads: true}
	cfg.Sources.Probe = w.Probe
	cfg.Sources.Final = func(n int) func(int) bench.Source { return w.Final(n, len(s.Nodes())) }
	cfg.Start = func(context.Context, func(time.Time, bench.Event)) (bench.Cluster, error) { return s, nil }
	r, err := trial.Run(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	return r.Facts
}

func TestReplicasAreComparedWithinTheirShard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShardedServers()
		s.stored["n3"] = nil
		f := s.run(t, new(samples))
		want := []results.Replica{
			{Node: "n1", Keys: 1, Reference: "n1"},
			{Node: "n2", Keys: 1, Reference: "n1"},
			{Node: "n3", Missing: 1, Example: 2, Reference: "n4"},
			{Node: "n4", Keys: 1, Reference: "n4"},
		}
		if f.Failure != "" || f.MayLag || len(f.Shards) != 2 || !slices.Equal(f.Replicas.Nodes, want) {
			t.Errorf("failure %q, may lag %v, shards %v, replicas %+v; want %+v", f.Failure, f.MayLag, f.Shards, f.Replicas, want)
		}
	})
}

func TestEveryShardNeedsALeaderAtTheStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShardedServers()
		s.statuses["n3"] = bench.Status{Up: true}
		if f := s.run(t, new(samples)); f.Failure == "" {
			t.Error("the trial began although a node of the second shard knew no leader")
		}
	})
}

func TestProbesCoverEveryShardWhileKeysMove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShardedServers()
		var misdirected atomic.Int32
		const moveAfter = 500
		var probes atomic.Int32
		s.do = func(_ context.Context, _ string, op *bench.Op) (bench.Reply, error) {
			if op.Kind == bench.Write && op.Key >= shard.ProbeKey(0) {
				if s.ShardMap().Owner(op.Key) != shard.OfProbe(op.Key) {
					misdirected.Add(1)
				}
				if probes.Add(1) == moveAfter {
					s.assign(1)
				}
			}
			return bench.Reply{}, nil
		}
		got := new(samples)
		s.run(t, got)
		if probes.Load() != 750 || misdirected.Load() > 1 { // the next probe may already have its key
			t.Errorf("%d of %d probe writes went to another shard, want 750 writes", misdirected.Load(), probes.Load())
		}
		unread := map[uint64]bool{}
		for _, sample := range *got {
			if sample.Class == bench.Probe {
				unread[sample.Key] = true
			} else if sample.Class == bench.Final {
				delete(unread, sample.Key)
			}
		}
		if len(unread) > 0 {
			t.Errorf("the final reads missed the probe keys %v", unread)
		}
	})
}
