package prober

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/cmd/nines/internal/analyzed"
	"nines/internal/outage"
)

// randomScenario has overlapping failures of all kinds, an unreliable control, and a prober that
// stalls and sleeps.
func randomScenario(random *rand.Rand) *scenario {
	upTo := func(d time.Duration) time.Duration { return time.Duration(random.Int64N(int64(d))) }
	s := &scenario{nodes: 1 + random.IntN(5), length: 4*time.Second + upTo(2*time.Second)}
	s.readOnly = s.nodes == 1 && random.IntN(2) == 0
	somePeriod := func() outage.Outage {
		from := max(0, upTo(s.length)-100*ms)
		return outage.Outage{From: from, To: from + upTo([]time.Duration{150 * ms, 500 * ms, 2 * time.Second}[random.IntN(3)])}
	}
	for range random.IntN(8) {
		f := failure{Outage: somePeriod(), hangs: random.IntN(2) == 0}
		f.nodes = []string{"", "", "", "n1", "n2 n3"}[random.IntN(5)]
		f.kind = []bench.Kind{0, 0, bench.Read, bench.Write}[random.IntN(4)]
		s.failures = append(s.failures, f)
		if random.IntN(4) == 0 {
			s.controlDown = append(s.controlDown, outage.Outage{From: f.From - upTo(200*ms), To: f.To + upTo(400*ms)})
		}
	}
	s.slow, s.latency = somePeriod(), upTo(time.Second)
	for range random.IntN(3) {
		s.stalls = append(s.stalls, somePeriod())
	}
	for range random.IntN(2) {
		s.sleeps = append(s.sleeps, upTo(s.length))
	}
	rate, least := []float64{15, 100, 100, 330}[random.IntN(4)], []time.Duration{ms, 100 * ms, 100 * ms, 400 * ms}[random.IntN(4)]
	timeout, withLoad := 300*ms+upTo(3*time.Second), random.IntN(4) == 0
	s.adjust = func(c *Config) {
		c.Rate, c.MinOutage, c.Timeout = rate, least, timeout
		if withLoad {
			c.Load = []bench.Open{{Class: bench.Main, Arrivals: bench.Constant(20, 0, bench.Never), Source: &probes{scenario: s}, Picker: bench.Pinned(0), MaxInFlight: 100}}
		}
	}
	return s
}

// measured returns what both the live output and the analysis know about each outage.
func measured(all []Outage) (list []string) {
	for _, o := range slices.SortedFunc(slices.Values(all), func(a, b Outage) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.What, b.What)) }) {
		list = append(list, fmt.Sprintf("%s %v ± %v ongoing=%v", o.What, o.Outage, o.Resolution, o.Ongoing))
	}
	return list
}

// TestLiveAgreesWithAnalysis: the outages that are reported while the probes arrive are, to the
// nanosecond, those that the analysis finds in the recorded samples.
func TestLiveAgreesWithAnalysis(t *testing.T) {
	seen := map[string]int{}
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		s := randomScenario(random)
		r := s.run(t)
		random.Shuffle(len(r.samples), func(i, j int) { r.samples[i], r.samples[j] = r.samples[j], r.samples[i] })
		mark := s.length / 2 // an annotation must not change which gaps count as outages
		sum := r.analyze(s, bench.Interval{Fault: "mark", Start: mark, Injected: mark, HealFrom: mark, End: mark})

		var service []Outage
		for _, o := range r.lines {
			switch {
			case o.Slow:
				seen["slow"]++
			case o.Excluded != "":
				seen["excluded"]++
			case o.Node == "":
				service = append(service, o)
				seen[o.What]++
			case !hasGap(&sum.ByNode[slices.Index(s.Nodes(), o.Node)].Gaps, o.Outage):
				t.Errorf("seed %d: the analysis lacks %+v", seed, o)
			default:
				seen["node"]++
			}
			if o.Censored {
				seen[fmt.Sprint("ongoing ", o.Ongoing)]++
			}
		}
		want := measured(Outages(&sum.Facts, analyzed.Outages(&sum)))
		if !slices.Equal(measured(service), want) || !slices.Equal(measured(r.Outages), want) {
			t.Errorf("seed %d:\nlines    %q\nresult   %q\nanalysis %q", seed, measured(service), measured(r.Outages), want)
		}
		if r.suspensions != len(s.sleeps) {
			t.Errorf("seed %d: %d suspensions were reported, want %d", seed, r.suspensions, len(s.sleeps))
		}
		seen["shorter"] += sum.Gaps.Shorter
		seen["stalls"] += len(sum.Facts.Stalls)
	}
	for _, kind := range []string{ReadsAndWrites, reads, writes, "n1", "node", "excluded", "slow", "ongoing true", "ongoing false", "shorter", "stalls"} {
		if seen[kind] < 5 {
			t.Errorf("the scenarios cover %q only %d times", kind, seen[kind])
		}
	}
}

func hasGap(gaps *analysis.Outages, o outage.Outage) bool {
	return slices.ContainsFunc(gaps.List, func(g analysis.Outage) bool {
		return g.Start == analysis.MS(o.From)/1e6 && g.Length == analysis.MS(o.Length())/1e6 && g.Censored == o.Censored
	})
}
