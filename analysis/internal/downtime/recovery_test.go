package downtime

import (
	"math"
	"slices"
	"testing"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/internal/testenv"
)

// Recovery times and lost operations match hand-computed values. The load is 1000 op/s, or 100 per bin.
func TestRecoveryByHand(t *testing.T) {
	steady := recordtest.Every(msec, 0, 10*time.Second)
	for _, c := range []struct {
		name         string
		stalls       []record.Period
		back, heal   number.MS
		lost         float64
		censored     bool
		change       func(*record.Input)
		baselineRate float64
	}{
		{name: "never fell"},
		// The operations due at 5000 ms and 5999 ms are answered at 5001 ms and 6000 ms.
		{name: "1 s from the injection on", stalls: []record.Period{recordtest.Sec(4, 5)}, back: 1000, lost: 1000 - 1},
		{name: "on healing", stalls: []record.Period{recordtest.Sec(6, 6.5)}, heal: 500, lost: 500 - 1},
		{name: "on both sides", stalls: []record.Period{recordtest.Sec(4, 5), recordtest.Sec(6, 6.5)}, back: 1000, heal: 500, lost: 1500 - 2},
		{name: "until healing and beyond", stalls: []record.Period{recordtest.Sec(4, 7)}, back: 3000, heal: 1000, lost: 3000 - 1},
		{name: "to the end", stalls: []record.Period{recordtest.Sec(4, 11)}, back: 5600, heal: 3600, lost: 6000 - 1, censored: true},
		{name: "to the next fault", stalls: []record.Period{recordtest.Sec(4, 8)}, back: 2600, heal: 600, lost: 3000 - 1, censored: true,
			change: func(in *record.Input) {
				in.Faults = append(in.Faults, bench.Interval{Fault: "g", Start: 7 * time.Second, HealFrom: 8 * time.Second, End: 8 * time.Second})
			}},
		// The last window starts at bin 18 and ends at 6300 ms, so no window fits after healing. There
		// was no service for 23 bins.
		{name: "to the next fault, just after healing", stalls: []record.Period{recordtest.Sec(4, 8)}, back: 1900, heal: number.NaN(), lost: 2300 - 1, censored: true,
			change: func(in *record.Input) {
				in.Faults = append(in.Faults, bench.Interval{Fault: "g", Start: 6300 * msec, HealFrom: 7 * time.Second, End: 7 * time.Second})
			}},
		{name: "back, and the next fault just after healing", stalls: []record.Period{recordtest.Sec(4, 5)}, back: 1000, heal: number.NaN(), lost: 1000 - 1,
			change: func(in *record.Input) {
				in.Faults = append(in.Faults, bench.Interval{Fault: "g", Start: 6300 * msec, HealFrom: 7 * time.Second, End: 7 * time.Second})
			}},
		{name: "a fault that is n/a does not count", stalls: []record.Period{recordtest.Sec(4, 5)}, back: 1000, lost: 1000 - 1,
			change: func(in *record.Input) {
				in.Faults = slices.Insert(in.Faults, 1, bench.Interval{Fault: "g", NA: "no", Start: 4500 * msec})
			}},
		{name: "bites late", stalls: []record.Period{recordtest.Sec(5, 5.4)}, back: 1400, lost: 400 - 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := recordtest.Offered(steady, c.stalls...)
			if c.change != nil {
				c.change(&in)
			}
			for _, arrivals := range []string{"constant", record.ClosedLoop} {
				in.Facts.Arrivals = arrivals
				e := analyze(in).Episodes[0]
				// The response to an operation due in the last millisecond before the fault falls within
				// the fault, so the loss is one operation smaller.
				if e.Back95 != c.back || !recordtest.Same(e.HealBack, c.heal) || e.Censored != c.censored || math.Abs(e.LostOps-c.lost) > 2 || e.Baseline < 999 {
					t.Errorf("%s: back after %v, after healing %v, censored %v, lost %v, baseline %v; want %v, %v, %v, %v, 1000",
						arrivals, e.Back95, e.HealBack, e.Censored, e.LostOps, e.Baseline, c.back, c.heal, c.censored, c.lost)
				}
			}
		})
	}
}

// Throughput recovers from a fault that fails a third of the operations until healing.
func TestRecoveryOfPartOfTheLoad(t *testing.T) {
	in := recordtest.Offered(recordtest.Every(msec, 0, 10*time.Second))
	for i := range in.Samples {
		if s := &in.Samples[i]; i%3 == 0 && s.Due >= 4*time.Second && s.Due < 6*time.Second {
			s.Outcome = bench.Unknown
		}
	}
	e := analyze(in).Episodes[0]
	if e.Back95 != 2000 || e.LostOps < 660 || e.LostOps > 670 {
		t.Errorf("back after %v, lost %v, want 2000 and 667", e.Back95, e.LostOps)
	}
}

// Poisson arrivals at any rate neither hide a recovery nor fake a loss. The true values are 1200 ms and
// 1.2 s × rate.
func TestRecoveryUnderNoise(t *testing.T) {
	seeds := testenv.Seeds(2, 10)
	for _, rate := range []float64{5, 500, 2000} {
		worst, calm := number.MS(0), 0
		bin := max(100, 1000*minPerBin/rate)
		for seed := range uint64(seeds) {
			in := recordtest.Offered(recordtest.Poisson(rate, seed, 20*time.Second), recordtest.Sec(4, 5.2))
			in.Facts.Duration = 20 * time.Second
			in.Facts.Arrivals = "poisson"
			e := analyze(in).Episodes[0]
			worst = max(worst, e.Back95)
			if rate >= 500 && (e.LostOps < 1.1*rate || e.LostOps > 1.3*rate) {
				t.Errorf("%v op/s, seed %d: %v lost, want about %v", rate, seed, e.LostOps, 1.2*rate)
			}
			in = recordtest.Offered(recordtest.Poisson(rate, seed, 40*time.Second))
			in.Facts.Duration = 40 * time.Second // at 5 op/s, a recovery window of five bins lasts 20 s
			if e := analyze(in).Episodes[0]; e.Back95 == 0 && e.HealBack == 0 && e.LostOps == 0 {
				calm++
			}
		}
		if worst > number.MS(1200+bin) || calm < seeds {
			t.Errorf("%v op/s: recovered after at most %v ms, want 1200 + one bin of %v; %d of %d calm trials seen as such", rate, worst, bin, calm, seeds)
		}
	}
}

// The burst of responses at the end of an outage makes up neither for the empty bins before it nor for
// the third of the load that is not served after it.
func TestBacklogBurstIsNotRecovery(t *testing.T) {
	in := recordtest.Offered(recordtest.Every(msec, 0, 10*time.Second), recordtest.Sec(4, 4.9))
	for i := range in.Samples {
		if s := &in.Samples[i]; i%3 == 0 && s.Due >= 4900*msec && s.Due < 6*time.Second {
			s.Done = 7 * time.Second
		}
	}
	if e := analyze(in).Episodes[0]; e.Back95 != 2000 || e.HealBack != 0 {
		t.Errorf("back after %v, %v after healing, want 2000 and 0", e.Back95, e.HealBack)
	}
	if e := analyze(recordtest.Offered(recordtest.Every(msec, 0, 10*time.Second), recordtest.Sec(4, 4.9))).Episodes[0]; e.Back95 != 900 {
		t.Errorf("back after %v, want 900", e.Back95)
	}
}
