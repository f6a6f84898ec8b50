package dragonboat

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/disk"
	"nines/adapters/host/inproc"
	"nines/adapters/link"
	"nines/adapters/replica"
	"nines/bench"
)

// The round trip is so long that the CPU time of a request is far below the tolerance.
const (
	roundTrip = 200 * time.Millisecond
	tolerance = 0.05
	noSample  = time.Minute
)

// A load is a short schedule of requests to the leader.
type load struct {
	kind     bench.Kind
	requests int
	interval time.Duration // 0 sends each request when the previous one has completed
	fsync    time.Duration
}

type operation func(context.Context, bench.Kind) error

func TestLatencyEqualsThatOverTCP(t *testing.T) {
	timing := replica.Timing{Heartbeat: 100 * time.Millisecond, Election: 2 * time.Second}
	library := startTCPCluster(t, timing, roundTrip/2)
	awaitLeader(t, library.do)
	for name, l := range map[string]load{
		"overlapping writes": {kind: bench.Write, requests: 20, interval: 13 * time.Millisecond},
		"overlapping reads":  {kind: bench.Read, requests: 20, interval: 13 * time.Millisecond},
		"slow disks":         {kind: bench.Write, requests: 4, fsync: 40 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			var adapter time.Duration
			synctest.Test(t, func(t *testing.T) { adapter = l.throughAdapter(t, timing) })
			library.fsync.Store(int64(l.fsync))

			// A busy machine only adds to a latency, so the minimum of each request converges from above.
			const leastRounds, mostRounds = 2, 40
			fastest := slices.Repeat([]time.Duration{noSample}, l.requests)
			ratio := func() float64 { return float64(adapter) / float64(mean(fastest)) }
			for round := 0; round < leastRounds || round < mostRounds && ratio() < 1-tolerance; round++ {
				l.run(t.Context(), library.do, fastest)
			}
			t.Logf("adapter %v, library %v", adapter, mean(fastest))
			if ratio() < 1-tolerance || ratio() > 1+tolerance {
				t.Errorf("the adapter takes %.2f times as long as the library", ratio())
			}
		})
	}
}

// run lowers each request's latency in fastest.
func (l load) run(ctx context.Context, do operation, fastest []time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, noSample)
	defer cancel()
	time.Sleep(roundTrip) // the last request leaves a commit index to be sent and fsynced
	var requests sync.WaitGroup
	defer requests.Wait()
	for i := range fastest {
		requests.Go(func() {
			began := time.Now()
			if do(ctx, l.kind) == nil {
				fastest[i] = min(fastest[i], time.Since(began))
			}
		})
		if l.interval == 0 {
			requests.Wait()
		}
		time.Sleep(l.interval)
	}
}

func (l load) throughAdapter(t *testing.T, timing replica.Timing) time.Duration {
	profile, err := link.Table([][]time.Duration{{0, roundTrip, roundTrip}, {roundTrip, 0, roundTrip}, {roundTrip, roundTrip, 0}})
	must(t, err)
	cluster, do := startAdapter(t, inproc.Config{
		Links:  link.Config{Profile: profile},
		Disk:   disk.Config{SyncLatency: l.fsync},
		Timing: timing,
	})
	defer cluster.Close()
	latencies := slices.Repeat([]time.Duration{noSample}, l.requests)
	l.run(t.Context(), do, latencies)
	return mean(latencies)
}

// startAdapter starts three nodes, and waits for a leader. Each operation goes to the leader, in a new session.
func startAdapter(t *testing.T, cfg inproc.Config) (*inproc.Cluster, operation) {
	cfg.Nodes = []string{"n1", "n2", "n3"}
	cluster, err := inproc.Start(cfg, defaultSettings().open)
	must(t, err)
	var sessions atomic.Uint64
	do := func(ctx context.Context, kind bench.Kind) error {
		client, err := cluster.Dial(ctx, cluster.Status("n1").Leader, sessions.Add(1))
		if err != nil {
			return err
		}
		_, err = client.Do(ctx, &bench.Op{Kind: kind, Arg: 1, Size: 16})
		return errors.Join(err, client.Close())
	}
	awaitLeader(t, do)
	return cluster, do
}

func awaitLeader(t *testing.T, do operation) {
	for began := time.Now(); time.Since(began) < 2*time.Minute; time.Sleep(roundTrip) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*roundTrip)
		err := do(ctx, bench.Write)
		cancel()
		if err == nil {
			return
		}
	}
	t.Fatal("no write succeeded")
}

func mean(latencies []time.Duration) (m time.Duration) {
	for _, d := range latencies {
		m += d / time.Duration(len(latencies))
	}
	return m
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
