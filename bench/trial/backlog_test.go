package trial_test

import (
	"context"
	"math/rand/v2"
	"testing"
	"time"

	"nines/adapters/disk"
	"nines/adapters/host/inproc"
	"nines/adapters/link"
	"nines/adapters/replica"
	"nines/analysis"
	"nines/bench"
	"nines/bench/trial"
	"nines/workloads"
)

// A node comes back with thousands of queued operations, more than the disks can write within an
// election timeout. The other nodes must not get duplicates of them, or the traffic and the
// retransmission buffers grow for as long as the load lasts.
func TestBacklogOnSlowDisks(t *testing.T) {
	if testing.Short() {
		t.Skip("adds no coverage for the race detector")
	}
	const rate, size, seed = 960, 1024, 7
	f := run(t, func(t *testing.T) trial.Config {
		cfg := ready(t, "paxos", three, nil, step(t, "isolate(leader)", time.Second, 11*time.Second))
		cfg.Start = onSlowDisks(t, "paxos", seed)
		w, err := workloads.New("ycsb-a", workloads.Config{Keys: 100, ValueSize: size, Seed: seed})
		if err != nil {
			t.Fatal(err)
		}
		cfg.Sources = trial.Sources{
			Main: func(int) bench.Source { return w.Source() }, Probe: w.Probe, Preload: w.Preload,
			Final: func(n int) func(int) bench.Source { return w.Final(n, len(three)) },
		}
		cfg.Facts.Rate, cfg.Facts.Duration, cfg.Facts.Abandon, cfg.Load.MaxInFlight = rate, 22*time.Second, 10*time.Second, 10*rate
		cfg.Load.Arrivals = func(from, until time.Duration) bench.Arrivals {
			return bench.Poisson(rate, from, until, rand.New(rand.NewPCG(seed, 1)))
		}
		return cfg
	})
	if f.Result.Facts.Failure != "" || f.Verdict != analysis.VerdictOK {
		t.Fatalf("%s; verdict %s", f.Result.Facts.Failure, f.Verdict)
	}
	writes := 0
	for _, s := range f.samples {
		if s.Kind != bench.Read {
			writes++
		}
	}
	if each := float64(f.Result.Facts.Cost.Bytes) / float64(writes); each > 20*size {
		t.Errorf("%.0f bytes were sent for each write of %d", each, size)
	}
}

// onSlowDisks starts a system whose nodes fsync 2 MB per second.
func onSlowDisks(t *testing.T, system string, seed uint64) func(context.Context, func(time.Time, bench.Event)) (bench.Cluster, error) {
	t.Helper()
	prepared := prepareSystem(t, system, nil)
	lan, err := link.ParseProfile("lan")
	if err != nil {
		t.Fatal(err)
	}
	return func(_ context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
		return prepared.Start(inproc.Config{
			Nodes: three, Links: link.Config{Profile: lan}, Disk: disk.Config{SyncLatency: time.Millisecond, Bandwidth: 2e6},
			Timing: replica.Timing{Heartbeat: 100 * time.Millisecond, Election: time.Second},
			Batch:  replica.Batch{MaxBytes: 1 << 20, MaxEntries: 1024}, Seed: seed, Events: report,
		})
	}
}
