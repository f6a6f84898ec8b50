package view

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/recordtest"
	"nines/internal/testenv"
)

// The bounds of an aggregate include the value that it would have if no sample were unknown.
func TestUnknownSamplesStayInTheBounds(t *testing.T) {
	for seed := range testenv.SeedRange(100, 1000) {
		r := rand.New(rand.NewPCG(seed, 1))
		for _, id := range []metric.ID{metric.LostWrites, metric.ErrorRate, metric.WriteDowntime, metric.LatencyP99} {
			var all, some []Observation
			unknown := 0
			for i := range 2 + r.IntN(6) {
				x := metric.Of(r.Float64())
				x.Base = float64(1 + r.IntN(1000))
				all = append(all, Observation{Sample: x})
				if i > 0 && r.IntN(3) == 0 {
					x = metric.None()
					unknown++
				}
				some = append(some, Observation{Sample: x})
			}
			truth, got := aggregate(id.Metric(), all).Estimate, aggregate(id.Metric(), some)
			if truth < got.Lower || truth > got.Upper || got.Excluded != unknown || id == metric.LostWrites && got.Censored != (unknown > 0) {
				t.Errorf("seed %d: %s is %v, but %+v with %d of %d unknown samples excluded", seed, id, truth, got.Value, got.Excluded, unknown)
			}
		}
	}
}

func TestSampleThatDoesNotApplyIsLeftOut(t *testing.T) {
	for id, absent := range map[metric.ID]metric.Sample{metric.InDoubtTotal: metric.None(), metric.Requests: metric.Inapplicable()} {
		got := aggregate(id.Metric(), []Observation{{Sample: metric.Of(3.0)}, {Sample: absent}})
		if got.Value != metric.Of(3.0).Value || got.Excluded != 0 {
			t.Errorf("%s is %+v with %d excluded, want exactly 3", id, got.Value, got.Excluded)
		}
	}
}

// No request succeeded during the second fault, so its latency may be anything.
func TestFaultWithoutAValueStaysInTheBoundsOfItsTrial(t *testing.T) {
	failover := recordtest.Failover{Length: 9 * time.Second, Outage: time.Second, Service: time.Millisecond}
	in := recordtest.Failovers(failover, failover)
	in.Faults[1].Fault = "another"
	trial := analysis.Analyze(in, analysis.Options{})
	trial.Episodes[1].Latency = nil
	if got := ObserveTrial(metric.FaultP99.Metric(), &trial); !got.Present() || !math.IsInf(got.Upper, 1) {
		t.Errorf("got %+v, want an estimate without an upper bound", got.Value)
	}
}
