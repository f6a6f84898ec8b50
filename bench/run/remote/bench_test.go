package remote

import (
	"context"
	"fmt"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
	"time"

	"nines/bench"
	"nines/internal/testenv"
	"nines/results"
)

// BenchmarkMerge measures how fast the trial receives a million samples from local fake agents and
// writes them to its file. It reports the clock error at 20,000 op/s.
func BenchmarkMerge(b *testing.B) {
	operations := testenv.Size(1_000_000)
	for _, agents := range []int{1, 4, 16, 64, 255} {
		b.Run(fmt.Sprintf("agents=%d", agents), func(b *testing.B) {
			var took, off time.Duration
			var memory uint64
			for b.Loop() {
				for _, r := range merge(b, producers(agents, testenv.Size(60_000), 50*time.Microsecond)) {
					off = max(off, r.Error)
				}
				peak := trackHeap()
				began := time.Now()
				merge(b, producers(agents, operations, 0))
				took += time.Since(began)
				memory = max(memory, peak())
			}
			b.ReportMetric(took.Seconds()/float64(b.N), "s/million")
			b.ReportMetric(float64(memory)/1e6, "MB")
			b.ReportMetric(float64(off.Microseconds())/1e3, "ms-error")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// producers returns agents that together send the given number of operations, batched as the engine
// does: 128 samples or 100 ms. every is the interval between operations, and 0 means no pacing.
func producers(agents, operations int, every time.Duration) (all []fakeAgent) {
	for first := range agents {
		all = append(all, fakeAgent{work: func(_ context.Context, _ func() time.Duration, s Session) error {
			batch := make([]bench.Sample, 0, 128)
			for i := first; i < operations; i += agents {
				due := time.Duration(i) * every
				batch = append(batch, bench.Sample{
					Due: due, Sent: due + 20*time.Microsecond, Done: due + time.Millisecond, Session: uint64(i % 100), User: uint32(i % 100),
					Key: uint64(i*7919) % 1000, Arg: uint64(i), Kind: bench.Write, Size: 100, Outcome: bench.OK, Class: bench.Main, Tries: 1,
				})
				if len(batch) < cap(batch) && i+agents < operations && due-batch[0].Due < 100*time.Millisecond {
					continue
				}
				time.Sleep(time.Until(s.Base.Add(due)))
				if err := s.Samples.Record(batch); err != nil {
					return err
				}
				batch = batch[:0]
			}
			return nil
		}})
	}
	return all
}

// merge records the agents' samples to a file.
func merge(b *testing.B, all []fakeAgent) []Report {
	c, err := startPool(b, all)
	if err != nil {
		b.Fatal(err)
	}
	defer c.Dismiss()
	w, err := results.CreateSamples(filepath.Join(b.TempDir(), results.SamplesFile))
	if err != nil {
		b.Fatal(err)
	}
	reports, err := c.Work(b.Context(), time.Now(), w, &record{})
	if err != nil {
		b.Fatal(err)
	}
	if err := w.Close(); err != nil {
		b.Fatal(err)
	}
	return reports
}

// trackHeap returns a function that reports the peak heap growth since the call.
func trackHeap() (peak func() uint64) {
	read := func() uint64 {
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	runtime.GC()
	began, most := read(), uint64(0)
	quit := make(chan struct{})
	var looking sync.WaitGroup
	looking.Go(func() {
		for {
			select {
			case <-time.After(5 * time.Millisecond):
				most = max(most, read())
			case <-quit:
				return
			}
		}
	})
	return func() uint64 {
		close(quit)
		looking.Wait()
		return max(most, began) - began
	}
}
