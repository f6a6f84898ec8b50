package prober

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"nines/adapters/existing/reconnect"
	"nines/analysis"
	"nines/analysis/threshold"
	"nines/bench"
	"nines/internal/testenv"
	"nines/results/measure/outage"
)

func (s *service) otherLoad(dispatcher *scenario) []bench.Open {
	if s.load == 0 {
		return nil
	}
	var due time.Duration
	next := func() (time.Duration, bool) {
		due += time.Duration(float64(time.Second) / s.load)
		return due, true
	}
	return []bench.Open{{
		Class: bench.Main, Arrivals: next, Source: &probes{scenario: dispatcher}, Picker: bench.Pinned(0),
		MaxInFlight: bench.MaxInFlight(s.load, bench.DefaultAbandon),
	}}
}

// A slowBackend holds a fraction of the requests for a while, and then responds with err.
type slowBackend struct {
	outage.Outage
	fraction float64
	hold     time.Duration
	err      error
}

func (b slowBackend) respond(arrived time.Duration, random *rand.Rand) (time.Duration, error) {
	if contains(b.Outage, arrived) && random.Float64() < b.fraction {
		return b.hold, b.err
	}
	return 0, nil
}

// randomSlowBackend returns a service with a backend that responds within the timeout, but often too late for the pool.
func randomSlowBackend(random *rand.Rand) (*service, slowBackend) {
	s := &service{nodes: pick(random, 1, 1, 3), connections: pick(random, 20, 64), rate: pick(random, 25., 100), latency: ms}
	s.readOnly = s.nodes == 1 && random.IntN(2) == 0
	s.load = pick(random, 0, 0, 70.)
	if random.IntN(5) == 0 {
		s = shardedService(3, 1)
	}
	b := slowBackend{Outage: between(4000, time.Duration(8000+random.IntN(12_000))), fraction: pick(random, 0.2, 0.5, 0.9, 1), hold: time.Duration(500+random.IntN(7000)) * ms}
	s.length = b.To + pick(random, 0, 11*time.Second)
	return s, b
}

func wantStatus(t *testing.T, sum *analysis.Summary, text string, want threshold.Status) {
	t.Helper()
	if got := evaluate(t, text, sum); got.Status != want {
		t.Errorf("%s: status %d (%s), want %d; counts %+v", text, got.Status, got.Detail, want, sum.Counts)
	}
}

func forSeeds(t *testing.T, test func(t *testing.T, seed uint64)) {
	for i := range testenv.Seeds[uint64](15, 300) {
		seed := testenv.FirstSeed() + i
		t.Run(fmt.Sprint(seed), func(t *testing.T) { test(t, seed) })
	}
}

func TestSlowBackendHasNoErrors(t *testing.T) {
	hasNoErrors := func(t *testing.T, seed uint64) {
		s, b := randomSlowBackend(rand.New(rand.NewPCG(seed, 7)))
		s.held = b.respond
		_, sum := s.watch(t, seed)
		wantStatus(t, &sum, "error_rate = 0", threshold.Pass)
		if f := &sum.Facts; len(f.Errors)+len(f.ConnectionErrors) > 0 || t.Failed() {
			t.Fatalf("seed %d, %+v, load %g, %v: the errors are %v and %v", seed, b, s.load, s, f.Errors, f.ConnectionErrors)
		}
	}
	forSeeds(t, hasNoErrors)
	t.Run("a new pool fills before the slowest requests complete", func(t *testing.T) { hasNoErrors(t, 507211660) })
}

func TestFailingBackendDoesNotPass(t *testing.T) {
	forSeeds(t, func(t *testing.T, seed uint64) {
		s, b := randomSlowBackend(rand.New(rand.NewPCG(seed, 8)))
		b.err = errors.New("status 503")
		hangs := seed%2 == 0
		if hangs {
			b.hold = time.Hour
		}
		s.held = b.respond
		_, sum := s.watch(t, seed)
		truth := 100 * b.fraction * b.Length().Seconds() / s.length.Seconds()
		const chance = 3 // in percentage points, because each request fails at random
		low := evaluate(t, fmt.Sprintf("error_rate <= %.2f%%", max(0, 0.8*truth-chance)), &sum)
		high := evaluate(t, fmt.Sprintf("error_rate < %.2f%%", 1.2*truth+chance), &sum)
		wantStatus(t, &sum, "error_rate = 0", threshold.Fail)
		inventedTimeouts := !hangs && sum.Facts.Errors[reconnect.TimedOut] > 0
		if low.Status == threshold.Pass || high.Status == threshold.Fail || inventedTimeouts || t.Failed() {
			t.Fatalf("seed %d, %+v, load %g, %v: %.1f%% fail, but got %s with %+v and the errors %v", seed, b, s.load, s, truth, low.Detail, sum.Counts, sum.Facts.Errors)
		}
	})
}

func TestSlowProbesAtTheEnd(t *testing.T) {
	for hold, want := range map[time.Duration]threshold.Status{3 * time.Second: threshold.Pass, time.Hour: threshold.Fail} {
		b := slowBackend{Outage: between(23_000, 60_000), fraction: 0.3, hold: hold}
		_, sum := url(&service{latency: ms, held: b.respond}).watch(t, 1)
		wantStatus(t, &sum, "error_rate < 1%", want)
	}
}

// TestPartialHangHasItsLength covers hangs that end at any point in the life of the probes that are kept.
func TestPartialHangHasItsLength(t *testing.T) {
	for length := 5 * time.Second; length < 22*time.Second; length += 4 * time.Second {
		during := outage.Outage{From: 2 * time.Second, To: 2*time.Second + length}
		everyThird := func(arrived time.Duration, _ *rand.Rand) (time.Duration, error) { // at random, a run of them is a full outage
			if contains(during, arrived) && arrived/(10*ms)%3 == 0 {
				return time.Hour, nil
			}
			return 0, nil
		}
		_, sum := url(&service{latency: ms, held: everyThird}).watch(t, 1)
		wantStatus(t, &sum, fmt.Sprint("partial_outage < ", length-500*ms), threshold.Fail)
	}
}

// TestLongHang has a hang of 25 s in 50 s. A client with enough connections would time out for 15 s.
func TestLongHang(t *testing.T) {
	for _, load := range []float64{0, 70} {
		s := url(&service{latency: ms, load: load, incidents: []incident{{Outage: between(5000, 30_000), shape: hang}}})
		s.length = 50 * time.Second
		_, sum := s.watch(t, 1)
		wantStatus(t, &sum, "gap_max < 24.9s", threshold.Fail)
		wantStatus(t, &sum, "gap_max < 25.1s", threshold.Pass)
		wantStatus(t, &sum, "error_rate < 29%", threshold.Fail)
		wantStatus(t, &sum, "error_rate < 45%", threshold.Pass)
	}
}

// TestQuickErrorsSayNothingAboutCanceledProbes has quick errors for 2 s, and then canceled probes. No probe that
// waited as long has failed, so the live output does not take them for errors, as the analysis does not.
func TestQuickErrorsSayNothingAboutCanceledProbes(t *testing.T) {
	tr := newTracker(&Config{Cluster: url(&service{}), Rate: 100, Timeout: 10 * time.Second, MinOutage: DefaultMinOutage})
	for sent := time.Duration(0); sent < 4*time.Second; sent += 100 * ms {
		p := &probe{Sent: sent, Done: sent + ms, Outcome: outage.Failed, shard: tr.shards[0], effect: bench.Unknown, reason: "status 503"}
		if sent > 2*time.Second {
			p.Done, p.Outcome, p.reason = sent+time.Second, outage.Canceled, ""
		}
		tr.degradation.queue = append(tr.degradation.queue, p)
	}
	tr.shards[0].all.last.Sent = time.Hour // there was no outage
	tr.length = 10 * time.Second
	notices := tr.takeDegraded(true)
	if len(notices) != 2 || notices[1].To != 2*time.Second {
		t.Errorf("got %+v, want a degraded period until the last error", notices)
	}
}
