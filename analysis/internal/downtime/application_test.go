package downtime

import (
	"math/rand/v2"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/internal/testenv"
)

// behindRoute returns a trial with random arrivals and a fault at 4 s. Its nodes are back at 5 s, and
// its clients are served again later.
func behindRoute(seed uint64, back time.Duration) record.Input {
	const end = 20 * time.Second
	in := recordtest.Probed(3, end, msec, record.Period{From: 4 * time.Second, To: 5 * time.Second})
	in.Facts.Route = "haproxy"
	in.Faults = []bench.Interval{{Fault: "f", Start: 4 * time.Second, HealFrom: 10 * time.Second, End: 10 * time.Second, For: 6 * time.Second}}
	r := rand.New(rand.NewPCG(seed, 1))
	for due := -time.Second; due < end; due += time.Duration(r.ExpFloat64() * float64(5*msec)) {
		in.Samples = append(in.Samples, bench.Sample{
			Due: due, Sent: due, Done: recordtest.DoneAt(due, msec, record.Period{From: 4 * time.Second, To: back}), Kind: bench.Write, Outcome: bench.OK, Class: bench.Main,
		})
	}
	return in
}

// The service's and the application's outages are measured separately, and random arrivals cause no
// false outage.
func TestApplicationIsBackLater(t *testing.T) {
	var invented uint64
	seeds := testenv.Seeds[uint64](20, 100)
	for seed := range seeds {
		e := analyze(behindRoute(seed, 8*time.Second)).Episodes[0]
		if e.Out.Total < 985 || e.Out.Total > 1010 {
			t.Errorf("the service was out for %v ms", e.Out.Total)
		}
		if a := e.OutApplication; a == nil || a.Longest < 3950 || a.Longest > 4050 {
			t.Fatalf("seed %d: the application was out for %+v", seed, a)
		} else if a.Count > 1 {
			invented++
		}
	}
	if invented > seeds/20 {
		t.Errorf("in %d of %d trials chance made outages", invented, seeds)
	}
	in := behindRoute(1, 8*time.Second)
	in.Facts.Route = ""
	if e := analyze(in).Episodes[0]; e.OutApplication != nil {
		t.Errorf("clients that know the nodes one by one: %+v", e.OutApplication)
	}
}
