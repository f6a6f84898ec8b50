package downtime

import (
	"math"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results/measure/outage"
	"nines/testbed/support/property"
)

const msec = time.Millisecond

func TestMain(m *testing.M) {
	property.SetChecks(25, 100)
	m.Run()
}

func nothingLost(*bench.Sample) bool { return false }

func probesOf(in record.Input) Probes {
	return Measure(recordtest.Load(in), nothingLost)
}

// analyze measures a trial that lost no write, and had settled from the start.
func analyze(in record.Input) Result {
	load := recordtest.Load(in)
	return Of(load, Measure(load, nothingLost), 0)
}

// An outage of only writes, or only reads, is measured to within one period of that kind, for any number
// of nodes and any phase. It affects neither the other kind nor the gaps of all probes together.
func TestOutageOfOneKind(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(1, 5).Draw(t, "nodes")
		length := time.Duration(rapid.Int64Range(int64(outage.ShortSilence), int64(3*time.Second)).Draw(t, "length"))
		from := time.Duration(rapid.Int64Range(int64(msec), int64(2*time.Second)).Draw(t, "from"))
		service := time.Duration(rapid.Int64Range(1, int64(5*msec)).Draw(t, "service"))
		refuse := rapid.Bool().Draw(t, "refused")
		kind := rapid.SampledFrom([]bench.Kind{bench.Read, bench.Write}).Draw(t, "kind")
		out := record.Period{From: from, To: from + length}
		in := recordtest.Alternating(n, 6*time.Second, service, kind, out, refuse)
		in.Faults = []bench.Interval{{Fault: "f", Start: from, HealFrom: 5500 * msec, End: 5500 * msec}}
		s := analyze(in)
		if s.Gaps.Count > 0 || s.Episodes[0].Out.Count > 0 {
			t.Fatalf("all probes together: %+v", s.Gaps)
		}
		byKind := probesOf(in).ByKind()
		if len(byKind) != 2 {
			t.Fatalf("%d kinds", len(byKind))
		}
		e := &s.Episodes[0]
		for of, episode := range map[bench.Kind]Stretches{bench.Read: e.OutReads, bench.Write: e.OutWrites} {
			k := byKind[of]
			if k.Gaps.Resolution != 2*number.Millis(recordtest.ProbePeriod) || !k.Gaps.Measured {
				t.Fatalf("%+v", k)
			}
			if of != kind {
				if k.Gaps.Count > 0 || k.SLO.Count > 0 || episode.Count > 0 {
					t.Fatalf("%ss: %+v, %+v, %+v while %ss were out", of, k.Gaps, k.SLO, episode, kind)
				}
				continue
			}
			near(t, "gap", k.Gaps.Max, length)
			near(t, "all gaps", k.Gaps.Total, length)
			near(t, "out in the episode", episode.Total, length)
			near(t, "SLO outage", k.SLO.Total, length)
		}
	})
}

// near allows an error of one period of a kind, which is two probe periods.
func near(t *rapid.T, what string, got number.MS, want time.Duration) {
	if d := float64(got - number.Millis(want)); !(math.Abs(d) <= float64(2*number.Millis(recordtest.ProbePeriod))+1e-3) {
		t.Fatalf("%s of %v measured as %v ms", what, want, got)
	}
}
