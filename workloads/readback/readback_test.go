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
	"nines/internal/sleep"
	"nines/results"
	"nines/workloads/readback"
)

// The tests of package trial run the reader against started clusters that lag, diverge or lose writes.

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const keys = 100

// endpoints is an existing cluster, in which each node has the first of the keys.
type endpoints struct {
	leaders map[string]string // whom each node follows; a node that is not listed is down
	terms   map[string]uint64
	has     func(node string) uint64    // how many keys
	applied uint64                      // of the one entry that every node has committed
	onRead  func(context.Context) error // may be nil

	readAt []int // the nodes of the recorded reads, in order
	read   int   // how many of those succeeded
}

func (*endpoints) Nodes() []string { return []string{"a", "b", "c", "d"} }
func (*endpoints) Close() error    { return nil }

func (e *endpoints) Record(batch []bench.Sample) error {
	for _, s := range batch {
		e.readAt = append(e.readAt, int(s.Node))
		if s.Outcome == bench.OK {
			e.read++
		}
	}
	slices.Sort(e.readAt)
	e.readAt = slices.Compact(e.readAt)
	return nil
}

func (e *endpoints) Status(node string) bench.Status {
	leader, up := e.leaders[node]
	return bench.Status{Up: up, Leader: leader, Term: e.terms[node], Committed: 1, Applied: e.applied}
}

func (e *endpoints) Dial(_ context.Context, node string, _ uint64) (bench.Client, error) {
	return session{e, node}, nil
}

type session struct {
	*endpoints
	node string
}

func (session) Close() error { return nil }

func (s session) Do(ctx context.Context, op *bench.Op) (r bench.Reply, err error) {
	if s.onRead != nil {
		err = s.onRead(ctx)
	}
	if s.has == nil || op.Key < s.has(s.node) {
		r.Value = 1 + op.Key
	}
	return r, err
}

type source struct{ next, step uint64 }

func (s *source) Next(op *bench.Op) bool {
	*op = bench.Op{Kind: bench.Read, Key: s.next}
	s.next += s.step
	return op.Key < keys
}

func reader(e *endpoints, g results.Guarantees) *readback.Reader {
	return &readback.Reader{
		Facts:   &results.Facts{Host: results.Endpoints, Nodes: []string{"a", "b", "c"}, Guarantees: g},
		Cluster: e, Status: e, Dialer: e, Servers: true, Retry: true,
		Base: time.Now(), Recorder: e, Sessions: new(atomic.Uint64), Clients: 8,
		Sources: func(n int) func(int) bench.Source {
			return func(i int) bench.Source { return &source{uint64(i), uint64(n)} }
		},
		Timeout: time.Second, Limit: 2 * time.Second, Settle: 10 * time.Second,
	}
}

func read(t *testing.T, r *readback.Reader) {
	t.Helper()
	if err := r.Read(t.Context()); err != nil {
		t.Fatal(err)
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
				e := &endpoints{leaders: c.leaders, terms: map[string]uint64{"b": 2}}
				if c.has != nil {
					e.has = func(node string) uint64 { return c.has(node, time.Since(began)) }
				}
				r := reader(e, c.guarantees)
				read(t, r)
				got := e.readAt
				if f := r.Facts; !slices.Equal(got, c.want) || f.MayLag != c.mayLag || (f.Replicas != nil) != c.differ {
					t.Errorf("read at %v, may lag: %t, replicas %+v", got, f.MayLag, f.Replicas)
				}
			})
		})
	}
}

// A leader that only a minority follows may have been deposed, and may lack the writes of its successor.
func TestLeaderOfAStartedClusterMustBeCurrent(t *testing.T) {
	for name, c := range map[string]struct {
		leaders map[string]string
		applied uint64
		mayLag  bool
	}{
		"a majority":     {map[string]string{"a": "a", "b": "a", "c": "a"}, 1, false},
		"half":           {map[string]string{"a": "a", "b": "a", "c": "", "d": ""}, 1, true},
		"alone":          {map[string]string{"a": "a"}, 1, true},
		"still applying": {map[string]string{"a": "a", "b": "a", "c": "a"}, 0, true},
	} {
		for _, servers := range []bool{true, false} {
			synctest.Test(t, func(t *testing.T) {
				e := &endpoints{leaders: c.leaders, applied: c.applied}
				r := reader(e, results.Guarantees{Replicated: true})
				r.Servers = servers
				r.Facts.Host = "sandbox"
				r.Facts.Nodes = e.Nodes()
				read(t, r)
				if r.Facts.MayLag != c.mayLag {
					t.Errorf("%s, real servers %t: may lag %t, want %t", name, servers, r.Facts.MayLag, c.mayLag)
				}
			})
		}
	}
}

// The polls have not yet seen a failover that happened before the reads, or during them.
func TestStatusesAreRefreshed(t *testing.T) {
	for _, during := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			e := &endpoints{leaders: map[string]string{"a": "a"}}
			r := reader(e, results.Guarantees{Reads: "local"})
			r.Status = struct {
				*endpoints
				readback.Refresh
			}{e, func(_ context.Context, node string) {
				if node == "b" && (!during || e.read > 0) {
					e.leaders = map[string]string{"b": "b"}
				}
			}}
			read(t, r)
			if r.Facts.MayLag != during || slices.Contains(e.readAt, 0) != during {
				t.Errorf("failover during the reads %t: read at %v, may lag %t", during, e.readAt, r.Facts.MayLag)
			}
		})
	}
}

func TestRefusedReadsAreRepeatedAtThePace(t *testing.T) {
	for _, leaderless := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			var reads, turns atomic.Int64
			e := &endpoints{leaders: map[string]string{"a": "a", "b": "a", "c": "a"}}
			e.onRead = func(context.Context) error {
				if reads.Add(1)%50 == 0 {
					return bench.ErrRejected
				}
				return nil
			}
			r := reader(e, results.Guarantees{Reads: "local", Leaderless: leaderless})
			r.Pace = func(context.Context) error {
				turns.Add(1)
				return nil
			}
			read(t, r)
			if e.read != keys || r.Facts.MayLag || turns.Load() != reads.Load() {
				t.Errorf("leaderless %t: %d keys with %d reads in %d turns, may lag %t",
					leaderless, e.read, reads.Load(), turns.Load(), r.Facts.MayLag)
			}
		})
	}
}

// After a long watch, a slow service has the time to serve every key, but one that hangs is given up soon.
func TestOnlyFailedReadsUseUpTheLimit(t *testing.T) {
	for latency, want := range map[time.Duration]int{500 * time.Millisecond: keys, time.Hour: 0} {
		synctest.Test(t, func(t *testing.T) {
			e := &endpoints{leaders: map[string]string{"a": "a"}}
			e.onRead = func(ctx context.Context) error {
				sleep.For(ctx, latency)
				return ctx.Err()
			}
			r := reader(e, results.Guarantees{Reads: "local"})
			r.Facts.Duration = time.Hour
			read(t, r)
			if took := time.Since(r.Base); e.read != want || want == 0 && took > r.Limit+r.Timeout {
				t.Errorf("latency %v: read %d keys in %v, want %d", latency, e.read, took, want)
			}
		})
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
			e := &endpoints{leaders: c.leaders}
			r := reader(e, results.Guarantees{Partitioned: true, LeaderReads: true})
			r.Facts.Nodes = []string{"a", "b", "c", "d"}
			r.Facts.Shards = []results.Shard{{Nodes: []string{"a", "b"}}, {Nodes: []string{"c", "d"}}}
			err := r.Read(t.Context())
			if err != nil || r.Facts.MayLag != c.mayLag || len(e.readAt) != len(c.leaders) {
				t.Errorf("%s: %v, may lag %v, read at %v; want %v, at the nodes that are up", name, err, r.Facts.MayLag, e.readAt, c.mayLag)
			}
		})
	}
}
