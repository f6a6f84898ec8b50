package readback_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"nines/bench"
	"nines/internal/load/readback"
	"nines/results"
)

// The tests of package trial run the reader against started clusters that lag, diverge or lose writes.

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const keys = 100

// endpoints is an existing cluster, in which each node has the first of the keys.
type endpoints struct {
	leaders map[string]string // whom each node follows; a node that is not listed is down
	terms   map[string]uint64
	has     func(node string) uint64 // how many keys
}

func (e *endpoints) Status(node string) bench.Status {
	leader, up := e.leaders[node]
	return bench.Status{Up: up, Leader: leader, Term: e.terms[node]}
}

func (e *endpoints) Dial(_ context.Context, node string, _ uint64) (bench.Client, error) {
	return session{e, node}, nil
}

type session struct {
	*endpoints
	node string
}

func (session) Close() error { return nil }

func (s session) Do(_ context.Context, op *bench.Op) (r bench.Reply, err error) {
	if op.Key < s.has(s.node) {
		r.Value = 1 + op.Key
	}
	return r, nil
}

type source struct{ next, step uint64 }

func (s *source) Next(op *bench.Op) bool {
	*op = bench.Op{Kind: bench.Read, Key: s.next}
	s.next += s.step
	return op.Key < keys
}

func reader(e *endpoints, g results.Guarantees) *readback.Reader {
	return &readback.Reader{
		Facts:  &results.Facts{Host: results.Endpoints, Nodes: []string{"a", "b", "c"}, Guarantees: g},
		Status: e, Dialer: e, Sessions: new(atomic.Uint64), Clients: 8,
		Sources: func(n int) func(int) bench.Source {
			return func(i int) bench.Source { return &source{uint64(i), uint64(n)} }
		},
		Timeout: time.Second, Limit: time.Second, Settle: 10 * time.Second,
	}
}

func TestNodesOfAnExistingCluster(t *testing.T) {
	type names = map[string]string
	var (
		led        = results.Guarantees{Reads: "local"}
		routed     = results.Guarantees{Reads: "local", LeaderReads: true}
		leaderless = results.Guarantees{Reads: "local", Leaderless: true}
		noLeader   = names{"a": "", "b": "", "c": ""}
		external   = names{"a": "x", "b": "x", "c": "x"}
	)
	complete := func(string, time.Duration) uint64 { return keys }
	onlyB := func(node string, _ time.Duration) uint64 { return map[string]uint64{"a": 5, "b": keys, "c": 7}[node] }
	for name, c := range map[string]struct {
		guarantees results.Guarantees
		leaders    names
		has        func(node string, after time.Duration) uint64
		want       []int
		mayLag     bool
		differ     bool
	}{
		"a leader":                     {guarantees: led, leaders: names{"a": "b", "b": "b", "c": "b"}, want: []int{1}},
		"only the new primary is left": {guarantees: led, leaders: names{"b": "b"}, want: []int{1}},
		"the old primary is back":      {guarantees: led, leaders: names{"a": "a", "b": "b"}, want: []int{1}},
		"the leader is down":           {guarantees: led, leaders: names{"a": "b", "c": "b"}, want: []int{0, 2}, mayLag: true},
		"no leader":                    {guarantees: led, leaders: noLeader, want: []int{0, 1, 2}, mayLag: true},
		"all are down":                 {guarantees: leaderless, want: []int{0, 1, 2}, mayLag: true},
		"routed to another leader":     {guarantees: routed, leaders: names{"a": "x", "c": "x"}, want: []int{0, 2}},
		"followers of another leader":  {guarantees: led, leaders: external, has: onlyB, want: []int{1}, mayLag: true, differ: true},
		"replicas that agree":          {guarantees: leaderless, leaders: noLeader, has: complete, want: []int{0, 1, 2}},
		"replicas that differ":         {guarantees: leaderless, leaders: noLeader, has: onlyB, want: []int{1}, mayLag: true, differ: true},
		"a replica is down":            {guarantees: leaderless, leaders: names{"a": "", "c": ""}, has: complete, want: []int{0, 2}, mayLag: true},
		"replicas that all apply late": {
			guarantees: leaderless, leaders: noLeader, want: []int{0}, mayLag: true,
			has: func(_ string, after time.Duration) uint64 { return uint64(after / time.Second) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				e := &endpoints{c.leaders, map[string]uint64{"b": 2}, func(node string) uint64 { return c.has(node, time.Since(began)) }}
				r := reader(e, c.guarantees)
				var got []int
				_ = r.Read(t.Context(), func(nodes []int) error { got = nodes; return nil })
				if f := r.Facts; !slices.Equal(got, c.want) || f.MayLag != c.mayLag || (f.Replicas != nil) != c.differ {
					t.Errorf("read at %v, may lag: %t, replicas %+v", got, f.MayLag, f.Replicas)
				}
			})
		})
	}
}

func TestLeaderIsReplacedDuringTheReads(t *testing.T) {
	e := &endpoints{leaders: map[string]string{"a": "a"}}
	r := reader(e, results.Guarantees{Reads: "local"})
	_ = r.Read(t.Context(), func([]int) error {
		e.leaders = map[string]string{"b": "b"}
		return nil
	})
	if !r.Facts.MayLag {
		t.Error("the reads of a deposed leader count as evidence")
	}
}

// A shard whose old primary is still down is read from its successor. One without a leader may have more writes.
func TestEveryShardNeedsACurrentLeader(t *testing.T) {
	for name, c := range map[string]struct {
		leaders map[string]string
		mayLag  bool
	}{
		"healthy":     {map[string]string{"a": "a", "b": "a", "c": "d", "d": "d"}, false},
		"failed over": {map[string]string{"a": "a", "b": "a", "c": "c"}, false},
		"no leader":   {map[string]string{"a": "a", "b": "a", "c": "d"}, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := reader(&endpoints{leaders: c.leaders}, results.Guarantees{Partitioned: true, LeaderReads: true})
			r.Facts.Nodes = []string{"a", "b", "c", "d"}
			r.Facts.Shards = []results.Shard{{Nodes: []string{"a", "b"}}, {Nodes: []string{"c", "d"}}}
			var read []int
			err := r.Read(t.Context(), func(nodes []int) error {
				read = nodes
				return nil
			})
			if err != nil || r.Facts.MayLag != c.mayLag || len(read) != len(c.leaders) {
				t.Errorf("%s: %v, may lag %v, read at %v; want %v, at the nodes that are up", name, err, r.Facts.MayLag, read, c.mayLag)
			}
		})
	}
}
