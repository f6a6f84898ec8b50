package saturation_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/saturation"
	"nines/analysis/stats"
	"nines/internal/testenv"
	"nines/results"
)

// A stub is a queue in front of servers that need a fixed time for each request.
type stub struct {
	servers  int
	service  float64 // in seconds
	constant bool    // the arrivals are evenly spaced
	seed     uint64
}

func newStub(seed uint64) stub {
	r := rand.New(rand.NewPCG(seed, 0))
	capacity := 200 * math.Pow(10, r.Float64()*r.Float64()) // mostly low, where the arrivals vary most
	servers := 1 + r.IntN(8)
	return stub{servers: servers, service: float64(servers) / capacity, constant: r.IntN(5) == 0, seed: seed}
}

func (q stub) capacity() float64 { return float64(q.servers) / q.service }

// trial measures 3 s after a warm-up of 1 s. As in a search, the arrivals depend only on the seed and the repeat.
func (q stub) trial(v results.Variable, repeat uint64) analysis.Summary {
	const seconds = 3
	s := analysis.Summary{Verdict: analysis.VerdictOK, BinMS: 100, Timeline: make([]analysis.Bin, 10*seconds)}
	s.Facts.Duration = seconds * time.Second
	if v.Name == saturation.Sessions {
		s.Throughput = q.capacity()
		return s
	}
	s.Facts.Rate, _ = strconv.ParseFloat(v.Value, 64)
	random := rand.New(rand.NewPCG(q.seed, repeat))
	free := slices.Repeat([]float64{-1}, q.servers)
	var responses []float64
	for i, due := 0, -1.0; due < seconds; i++ {
		done := max(due, free[i%q.servers]) + q.service
		free[i%q.servers] = done
		if due >= 0 {
			s.Timeline[int(10*due)].Due++
			responses = append(responses, 1000*(done-due))
		}
		if 0 <= done && done < seconds {
			s.Timeline[int(10*done)].Done++
			s.Throughput += 1.0 / seconds
		}
		gap := random.ExpFloat64()
		if q.constant {
			gap = 1
		}
		due += gap / s.Facts.Rate
	}
	slices.Sort(responses)
	s.Response.P99 = analysis.MS(stats.Quantile(responses, 0.99))
	return s
}

func (q stub) knee(slo time.Duration, trials int) saturation.Knee {
	p := staircase
	p.SLO = slo
	p.Trials = trials
	y := saturation.New("stub")
	repeats := map[results.Variable]uint64{}
	for v, more := y.Next(p, nil); more; v, more = y.Next(p, nil) {
		repeats[v]++
		s := q.trial(v, repeats[v])
		y.Add(&s, v, p)
	}
	return y.Knee
}

// A loose SLO leaves only the backlog to show an overload.
func TestKneeOfAKnownCapacity(t *testing.T) {
	for _, slo := range []time.Duration{150 * time.Millisecond, time.Second} {
		for _, trials := range []int{4, 12} {
			var shares []float64
			for seed := range testenv.Seeds[uint64](100, 1000) {
				q := newStub(seed)
				k := q.knee(slo, trials)
				if !k.Found() || max(k.Rate, k.Low) > 1.015*q.capacity() {
					t.Fatalf("seed %d, SLO %v, %d trials: %+v, with a capacity of %.0f", seed, slo, trials, k, q.capacity())
				}
				shares = append(shares, k.Rate/q.capacity())
			}
			slices.Sort(shares)
			if median, low := stats.Median(shares), stats.Quantile(shares, 0.1); median < 0.95 || low < 0.85 {
				t.Errorf("SLO %v, %d trials: the median knee is %.3f of the capacity, and a tenth are below %.3f", slo, trials, median, low)
			}
		}
	}
}

func TestLuckyTrialsDoNotHold(t *testing.T) {
	// Every trial serves 200 op/s. A bin of its first half has the given arrivals, and one of its second half has 20.
	trial := func(rate string, early uint32) analysis.Summary {
		s := newMachine(1).trial(results.Variable{Name: saturation.Rate, Value: rate})
		s.Throughput = 200
		s.Timeline = slices.Concat(
			bins(15, func(int) (uint32, uint32) { return early, 20 }),
			bins(15, func(int) (uint32, uint32) { return 20, 20 }),
		)
		return s
	}
	all := []analysis.Summary{trial("200", 20), trial("214", 20), trial("236", 26)}
	for _, want := range [][]saturation.Outcome{
		{saturation.Held, saturation.Held}, // nothing shows yet that the system has a limit
		{saturation.Held, saturation.Unfit, saturation.Failed},
	} {
		for i, o := range saturation.Of(all[:len(want)], staircase).Systems[0].Open {
			if o.Outcome != want[i] {
				t.Errorf("of %d trials, the one at %v op/s is %s, want %s", len(want), o.Rate, o.Outcome, want[i])
			}
		}
	}
}
