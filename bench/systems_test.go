package bench_test

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"nines/adapters/host/inproc"
	"nines/adapters/link"
	"nines/adapters/replica"
	"nines/bench"
	"nines/bench/run/protocols"
	"nines/bench/run/setup"
	"nines/workloads"
)

var sessionCounts = []int{1, 64, 1024}

// BenchmarkAdapter calls the leader's sessions directly, without the engine. Together with
// BenchmarkBare… and BenchmarkEngine, it separates the costs of the library, the adapter and the
// engine.
func BenchmarkAdapter(b *testing.B) {
	systems := protocols.All()
	for _, name := range []string{"single", "etcdraft", "hashiraft", "paxos"} {
		sys := systems[slices.Index(systems.Names(), name)]
		for _, sessions := range sessionCounts {
			b.Run(fmt.Sprintf("system=%s/sessions=%d/value=16", name, sessions), func(b *testing.B) {
				c := startSystem(b, sys)
				w := workload(b, "ycsb-a", workloads.Config{Reads: new(float64), ValueSize: 16})
				b.ReportAllocs()
				b.ResetTimer()
				eachSession(b, sessions, func(i int) func() error {
					cl, err := c.Dial(b.Context(), c.leader, uint64(i+1))
					if err != nil {
						b.Error(err)
					}
					src, op := w.Source(), new(bench.Op)
					return func() error {
						src.Next(op)
						_, err := cl.Do(b.Context(), op)
						return err
					}
				})
			})
		}
	}
}

// leaderCluster is a cluster that has a leader.
type leaderCluster struct {
	bench.Cluster
	leader string
}

func startSystem(b *testing.B, sys setup.System) leaderCluster {
	b.Helper()
	ready, err := sys.Prepare(setup.WithDefaults(sys.Settings, nil))
	if err != nil {
		b.Fatal(err)
	}
	cfg := inproc.Config{
		Nodes:  []string{"n1", "n2", "n3"},
		Links:  link.Config{Precise: true},
		Timing: replica.Timing{Heartbeat: 100 * time.Millisecond, Election: time.Second},
		Batch:  replica.Batch{MaxBytes: 1 << 20, MaxEntries: 1024, SnapshotEvery: 10_000, Trailing: 5_000},
		Seed:   1,
	}
	if sys.Nodes > 0 {
		cfg.Nodes = cfg.Nodes[:sys.Nodes]
	}
	c, err := ready.Start(cfg)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() {
		if err := c.Close(); err != nil {
			b.Error(err)
		}
	})
	l := leaderCluster{Cluster: c}
	l.findLeader(b)
	return l
}

// findLeader waits for a leader. For a leaderless system it uses the first node.
func (l *leaderCluster) findLeader(b *testing.B) {
	l.leader = l.Nodes()[0]
	in, ok := l.Cluster.(bench.Inspector)
	for deadline := time.Now().Add(20 * time.Second); ok; time.Sleep(time.Millisecond) {
		if i := bench.Leads(in, l.Nodes()); i >= 0 {
			l.leader = l.Nodes()[i]
			return
		}
		if time.Now().After(deadline) {
			b.Fatal("no leader after 20 s")
		}
	}
}

// eachSession performs b.N operations in total. Session i repeatedly calls the function that do(i)
// returns.
func eachSession(b *testing.B, sessions int, do func(i int) func() error) {
	var running sync.WaitGroup
	cpu := cpuTime()
	for i := range sessions {
		running.Go(func() {
			op := do(i)
			for range (b.N + i) / sessions {
				if err := op(); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	running.Wait()
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "ops/s")
	b.ReportMetric(float64((cpuTime()-cpu).Nanoseconds())/1000/float64(b.N), "cpu-us/op")
}
