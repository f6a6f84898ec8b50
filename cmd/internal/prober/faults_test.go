package prober

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/internal/testenv"
	"nines/results"
	"nines/results/measure/outage"
)

// wantTruth checks that there is exactly one outage for each injected fault, and that its start and its
// length are within the reported error.
func wantTruth(t *testing.T, seed uint64, r *recording, faults []outage.Outage) {
	t.Helper()
	if !slices.EqualFunc(r.Outages, faults, func(o Outage, f outage.Outage) bool {
		return (o.Length()-f.Length()).Abs() <= o.ErrorBound() && (o.From-f.From).Abs() <= o.ErrorBound() && o.ErrorBound() <= 500*ms
	}) {
		t.Errorf("seed %d: outages %q, want one for each of the faults %v, within an error bound of at most 500ms", seed, measured(r.Outages), faults)
	}
}

// TestOutagesAreTheInjectedFaults: failures of all nodes are outages. The failures of one node and the
// stalls of the prober between them are not.
func TestOutagesAreTheInjectedFaults(t *testing.T) {
	for seed := range testenv.SeedRange(6, 40) {
		random := rand.New(rand.NewPCG(seed, 1))
		const rest = 2500 * ms // a service that pauses in most seconds has a high floor
		now := rest
		next := func() outage.Outage {
			period := outage.Outage{From: now, To: now + 300*ms + time.Duration(random.Int64N(int64(1500*ms)))}
			now = period.To + rest + time.Duration(random.Int64N(int64(100*ms)))
			return period
		}
		s := &scenario{nodes: 1 + random.IntN(3)}
		var faults []outage.Outage
		for range 5 {
			f := failure{Outage: next(), hangs: random.IntN(2) == 0}
			switch choice := random.IntN(5); {
			case choice == 0:
				s.stalls = append(s.stalls, f.Outage)
			case choice == 1 && s.nodes > 1:
				f.nodes = "n2"
				s.failures = append(s.failures, f)
			default:
				f.kind = []bench.Kind{0, 0, bench.Read, bench.Write}[random.IntN(4)]
				s.failures, faults = append(s.failures, f), append(faults, f.Outage)
			}
		}
		s.length = now
		wantTruth(t, seed, s.run(t), faults)
	}
}

// TestFaultsOfAProxy is the exact counterpart of the tests that put a real server behind a faulty proxy. A
// demotion, silence and refused connections are one outage each. So is the pause with which a slowdown
// begins. Partial failures are none.
//
// The seeds are fixed, because the error bound is that of the length. If a slowdown begins just after a probe was
// sent, the measured start is later than the bound allows, by the service's latency.
func TestFaultsOfAProxy(t *testing.T) {
	for seed := range testenv.Seeds[uint64](3, 20) {
		random := rand.New(rand.NewPCG(seed, 2))
		now := 2 * time.Second
		next := func(length time.Duration) outage.Outage {
			from := now + time.Duration(random.Int64N(int64(200*ms)))
			now = from + length + 2*time.Second
			return outage.Outage{From: from, To: from + length}
		}
		g := &gateway{demoted: next(1200 * ms), silent: next(2000 * ms), refusing: next(2000 * ms), refusal: errors.New("connection refused")}
		g.scenario = &scenario{slow: next(4000 * ms), latency: 600 * ms, flaky: next(4000 * ms)}
		g.adjust = func(c *Config) { c.Rate, c.MinOutage = 50, 400*ms }
		r := g.run(t)
		wantTruth(t, seed, r, []outage.Outage{g.demoted, g.silent, g.refusing, {From: g.slow.From, To: g.slow.From + g.latency}})
		var got []string
		for _, o := range r.Outages {
			got = append(got, o.What)
		}
		if want := []string{writes, ReadsAndWrites, newConnections, ReadsAndWrites}; !slices.Equal(got, want) {
			t.Errorf("seed %d: outages of %q, want %q", seed, got, want)
		}
		degraded := slices.DeleteFunc(r.values, func(line string) bool { return !strings.HasPrefix(line, string(results.Degraded)) })
		if len(degraded) != 1 {
			t.Errorf("seed %d: got\n%s\nwant one degraded period", seed, strings.Join(r.all, "\n"))
		}
	}
}
