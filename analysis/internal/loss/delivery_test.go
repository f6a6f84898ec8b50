package loss

import (
	"iter"
	"math/rand/v2"
	"testing"
	"time"

	"nines/bench"
	"nines/internal/testenv"
)

type counts struct{ confirmed, missing, duplicated, reordered, unexpected int }

// generate returns a history of n messages, and what was done to it. Each message has a defect with the given
// probability.
func generate(r *rand.Rand, n int, defects float64) (history []bench.Sample, want counts) {
	const publishers, consumers = 5, 3
	var at time.Duration
	publish := func(id uint64, outcome bench.Outcome) {
		at += time.Millisecond
		history = append(history, bench.Sample{Due: at, Done: at + 500, Session: id >> 40, Arg: id, Kind: bench.Write, Outcome: outcome})
		if outcome == bench.OK {
			want.confirmed++
		}
	}
	deliver := func(id, consumer uint64) {
		at += time.Microsecond
		history = append(history, bench.Sample{Done: at, Session: 100 + consumer, Result: id, Kind: bench.Receive, Outcome: bench.OK})
	}
	var sent [publishers]uint64
	for range n {
		p, consumer, defect := r.Uint64N(publishers), r.Uint64N(consumers), -1
		next := func() uint64 { sent[p]++; return (p+1)<<40 | sent[p] }
		if r.Float64() < defects {
			defect = r.IntN(10)
		}
		switch id := next(); defect {
		case 0:
			publish(id, bench.OK)
			want.missing++
		case 1:
			publish(id, bench.OK)
			deliver(id, consumer)
			deliver(id, r.Uint64N(consumers))
			want.duplicated++
		case 2, 3: // only one consumer can see an order
			later := next()
			publish(id, bench.OK)
			publish(later, bench.OK)
			deliver(later, consumer)
			if deliver(id, (consumer+uint64(defect-2))%consumers); defect == 2 {
				want.reordered++
			}
		case 4:
			deliver([]uint64{id, r.Uint64() | 1<<63, bench.CorruptValue}[r.IntN(3)], consumer)
			want.unexpected++
		case 5:
			publish(id, bench.Rejected)
			deliver(id, consumer)
			want.unexpected++
		case 6:
			deliver(id, consumer)
			publish(id, bench.Unknown)
			want.unexpected++
		case 7:
			publish(id, bench.Unknown)
			deliver(id, consumer)
		case 8:
			publish(id, bench.Unknown)
		case 9:
			publish(id, bench.Rejected)
		default:
			publish(id, bench.OK)
			deliver(id, consumer)
		}
	}
	return history, want
}

func each(history []bench.Sample) iter.Seq[*bench.Sample] {
	return func(yield func(*bench.Sample) bool) {
		for i := 0; i < len(history) && yield(&history[i]); i++ {
		}
	}
}

func TestGeneratedDeliveries(t *testing.T) {
	for seed := range uint64(200) {
		history, want := generate(rand.New(rand.NewPCG(seed, 0)), 2000, float64(seed%4)/10)
		r := checkDelivery(each(history))
		if got := (counts{r.Confirmed, len(r.Missing), len(r.Duplicated), len(r.Reordered), len(r.Unexpected)}); got != want {
			t.Fatalf("seed %d: got %+v, want %+v", seed, got, want)
		}
		arrived := 0
		for a := range r.Arrivals {
			if a.Latency <= 0 || a.Latency > 2*time.Millisecond {
				t.Fatalf("seed %d: %+v", seed, a)
			}
			if a.Confirmed {
				arrived++
			}
		}
		if arrived != want.confirmed-want.missing {
			t.Fatalf("seed %d: %d confirmed messages arrived, want %d", seed, arrived, want.confirmed-want.missing)
		}
	}
}

func BenchmarkMillionMessages(b *testing.B) {
	history, _ := generate(rand.New(rand.NewPCG(1, 0)), testenv.Size(1_000_000), 0.001)
	b.ReportAllocs()
	for b.Loop() {
		checkDelivery(each(history))
	}
}
