package driver

import (
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"nines/bench"
)

// BenchmarkDriver measures what a driver adds, with one that decodes each request and responds at once.
// Half of the operations are writes of 100 bytes.
func BenchmarkDriver(b *testing.B) {
	b.Run("throughput", func(b *testing.B) {
		const sessions = 64
		c := newFake(b, "")
		var (
			all    sync.WaitGroup
			issued atomic.Int64
		)
		for i := range sessions {
			s := dial(b, c, i)
			if i == 0 {
				b.ResetTimer()
			}
			all.Go(func() {
				for n := issued.Add(1); n <= int64(b.N); n = issued.Add(1) {
					perform(b, s, int(n))
				}
			})
		}
		all.Wait()
		b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "ops/s")
	})
	// The driver is idle before each operation, so the latency includes waking it.
	b.Run("latency", func(b *testing.B) {
		s := dial(b, newFake(b, ""), 1)
		var took []time.Duration
		for b.Loop() {
			time.Sleep(time.Millisecond)
			began := time.Now()
			perform(b, s, len(took))
			took = append(took, time.Since(began))
		}
		slices.Sort(took)
		b.ReportMetric(0, "ns/op")
		b.ReportMetric(took[len(took)/2].Seconds()*1e3, "p50-ms")
		b.ReportMetric(took[len(took)*99/100].Seconds()*1e3, "p99-ms")
	})
}

func dial(b *testing.B, c *Client, session int) bench.Client {
	s, err := c.Dial(b.Context(), node(), "nines/benchmark/", uint64(session))
	if err != nil {
		b.Fatal(err)
	}
	return s
}

func perform(b *testing.B, s bench.Client, n int) {
	op := bench.Op{Kind: bench.Read, Key: uint64(n)}
	if n%2 == 0 {
		op.Kind, op.Arg, op.Size = bench.Write, uint64(n)+1, 100
	}
	if _, err := s.Do(b.Context(), &op); err != nil {
		b.Error(err)
	}
}
