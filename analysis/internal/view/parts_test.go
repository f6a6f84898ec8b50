package view

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/internal/testenv"
)

func analyzeParts(t *testing.T, parts []record.Input) (trial Trial) {
	t.Helper()
	for _, dir := range recordtest.StoreAll(t, parts...) {
		s, err := analysis.Trial(dir, analysis.Options{})
		if err != nil {
			t.Fatal(err)
		}
		trial = append(trial, &s)
	}
	return trial
}

func randomFailovers(seed uint64) (all []recordtest.Failover) {
	random := rand.New(rand.NewPCG(seed, 0))
	for range 2 + random.IntN(5) {
		all = append(all, recordtest.Failover{
			Length:  time.Duration(9+random.IntN(15)) * time.Second,
			Outage:  time.Duration(300+random.IntN(2500)) * time.Millisecond,
			Service: time.Duration(1000+random.IntN(2000)) * time.Microsecond,
			Refuses: random.IntN(2) == 0,
		})
	}
	return all
}

// The same requests give the same values, whether they were recorded in one part or in several.
func TestPartsGiveTheValuesOfAnUndividedTrial(t *testing.T) {
	// These depend a little on where a history begins: a user is active from its first request, and the operations
	// that a fault lost are estimated from the rate before the first fault.
	tolerance := map[metric.ID]float64{"user_uptime": 0.005, "goodput_shortfall": 0.005}
	for seed := range testenv.SeedRange(3, 40) {
		failovers := randomFailovers(seed)
		undivided := analysis.Analyze(recordtest.Failovers(failovers...), analysis.Options{})
		divided := analyzeParts(t, recordtest.InParts(1, failovers...))
		if got := divided.Observe(metric.ID("gaps").Metric()).Estimate; got != float64(len(failovers)) {
			t.Errorf("seed %d: %v outages, want %d", seed, got, len(failovers))
		}
		for _, m := range metric.All() {
			want, got := Trial{&undivided}.Observe(m), divided.Observe(m)
			allowed := (1e-9 + tolerance[m.ID]) * math.Abs(want.Estimate)
			isSame := got.Estimate == want.Estimate || math.Abs(got.Estimate-want.Estimate) <= allowed
			if got.Present() != want.Present() || want.Present() && (!isSame || got.Censored != want.Censored) {
				t.Errorf("seed %d: %s is %+v in parts, want %+v", seed, m.ID, got.Value, want.Value)
			}
		}
	}
}

// The request that a fault finds in flight counts, although it was due in the lead-in.
func TestLeadInHidesNoFailureOfItsFault(t *testing.T) {
	failover := recordtest.Failover{Length: 9 * time.Second, Service: 4 * time.Millisecond}
	part := recordtest.InParts(1, failover, failover)[1]
	part.Facts.Episodes.Delay = 0
	for i := range part.Samples {
		if s := &part.Samples[i]; s.Class == bench.Main && s.Due < part.Faults[0].Start && s.Done > part.Faults[0].Start {
			s.Outcome = bench.Unknown
		}
	}
	if got := analysis.Analyze(part, analysis.Options{}).Counts; got.Unknown != 1 || got.Due != 1000 {
		t.Errorf("got %+v, want 1 failure in 1000 requests", got)
	}
}

func TestSampledPartLeavesOutItsLeadIn(t *testing.T) {
	failover := randomFailovers(1)[0]
	part := recordtest.InParts(1, failover, failover)[1]
	sampled, err := analysis.LoadThinned(recordtest.StoreAll(t, part)[0], analysis.Thinning{Whole: 1000, Load: 1000}, nil)
	if err != nil || sampled.Thinned == nil {
		t.Fatalf("the part was not sampled: %v", err)
	}
	got, want := analysis.Analyze(sampled, analysis.Options{}), analysis.Analyze(part, analysis.Options{})
	if got.Counts != want.Counts || got.Throughput != want.Throughput || got.IntervalAvailability != want.IntervalAvailability || got.Valid != want.Valid {
		t.Errorf("got %+v at %v per second, want %+v at %v", got.Counts, got.Throughput, want.Counts, want.Throughput)
	}
}

func TestTotalOfSomePartsIsALowerBound(t *testing.T) {
	whole := analyzeParts(t, recordtest.InParts(1, randomFailovers(1)[0], randomFailovers(2)[0], randomFailovers(3)[0]))
	for name, trial := range map[string]Trial{"first": whole[1:], "second": {whole[0], whole[2]}, "last": whole[:2]} {
		gaps := trial.Observe(metric.ID("gaps").Metric())
		if trial.Complete() || gaps.Estimate != 2 || !gaps.Censored {
			t.Errorf("without the %s part: complete is %v, and the outages are %+v", name, trial.Complete(), gaps.Value)
		}
	}
}

func TestInvalidPartMakesTheTrialInvalid(t *testing.T) {
	const parts = 3
	failover := randomFailovers(1)[0]
	for stalled := range parts {
		inputs := recordtest.InParts(1, failover, failover, failover)
		inputs[stalled] = recordtest.StallGenerator(inputs[stalled], 0, inputs[stalled].Facts.Duration)
		trial := analyzeParts(t, inputs)
		p99 := metric.LatencyP99.Metric()
		if ObserveTrial(p99, trial[stalled]).Status() != Invalid || ObserveTrial(p99, trial[(stalled+1)%parts]).Status() == Invalid {
			t.Fatalf("part %d is not the only invalid one", stalled+1)
		}
		if got := trial.Observe(p99).Status(); got != Invalid {
			t.Errorf("part %d is invalid, and the trial has the status %v", stalled+1, got)
		}
	}
}
