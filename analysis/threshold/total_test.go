package threshold

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/recordtest"
	"nines/internal/testenv"
)

const regressionGate = "write_downtime < baseline + 25%"

// failovers has n failovers of about 1 s, of which the first few take longer.
func failovers(r *rand.Rand, n, few int, longer analysis.MS) (outages []analysis.MS, total analysis.MS) {
	for i := range n {
		outages = append(outages, analysis.MS(950+r.IntN(100)))
		if i < few {
			outages[i] = longer
		}
		total += outages[i]
	}
	return outages, total
}

func TestRareLongFailoversCount(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 7))
	run := func(few int) []*analysis.Summary {
		outages, _ := failovers(r, 24, few, 9000)
		return of(trial("a", 1, outages...))
	}
	expect := expecting(t)
	expect(regressionGate, run(6), run(0), "fail a: 3 s")
	expect(regressionGate, run(1), run(0), "inconclusive a: 1.33 s")
	expect(regressionGate, run(6), run(6), "pass a")
	expect(regressionGate, run(0), run(6), "pass a")
	expect("write_downtime < baseline + max(25%, 500ms)", run(1), run(0), "pass a")
	expect("median(write_downtime) < baseline + 25%", run(6), run(0), "pass a")
}

// Only a few failovers differ, so the total alone decides.
func TestComparisonPassesExactlyIfTheTotalDoes(t *testing.T) {
	for seed := range testenv.SeedRange(200, 3000) {
		r := rand.New(rand.NewPCG(seed, 8))
		n := 16 + r.IntN(20)
		before, was := failovers(r, n, r.IntN(4), analysis.MS(1000+r.IntN(8000)))
		after, is := failovers(r, n, r.IntN(4), analysis.MS(1000+r.IntN(8000)))
		got := evaluate(t, regressionGate, of(trial("a", 1, after...)), of(trial("a", 1, before...)))
		if holds := is < 1.25*was; (got.Status == Pass) != holds {
			t.Errorf("seed %d: from %v to %v ms: %+v", seed, was, is, got)
		}
	}
}

// An election takes between one and two timeouts, and one in ten needs a second round.
func TestUnchangedNoisyDowntimePasses(t *testing.T) {
	const runs = 200
	r := rand.New(rand.NewPCG(1, 9))
	run := func() []*analysis.Summary {
		outages := make([]analysis.MS, 20)
		for i := range outages {
			outages[i] = analysis.MS(1000 + r.IntN(1000))
			if r.IntN(10) == 0 {
				outages[i] += analysis.MS(1000 + r.IntN(1000))
			}
		}
		return of(trial("a", 1, outages...))
	}
	count := map[Status]int{}
	for range runs {
		count[evaluate(t, regressionGate, run(), run()).Status]++
	}
	if count[Fail] > 0 || count[Inconclusive] > runs/40 {
		t.Errorf("of %d comparisons, %d failed and %d were inconclusive", runs, count[Fail], count[Inconclusive])
	}
}

func TestTotalOfTheSameSeedsIsEnough(t *testing.T) {
	unlucky := []analysis.MS{1000, 1000, 1000, 4000}
	baseline := seeded(append(unlucky, slices.Repeat([]analysis.MS{1000}, 12)...)...)
	if got := evaluate(t, regressionGate, seeded(unlucky...), baseline); got.Status != Pass {
		t.Errorf("got %+v, want a pass", got)
	}
}

func TestComparisonCoversDowntimeOutsideInjections(t *testing.T) {
	run := func(early analysis.MS) []*analysis.Summary {
		all := seeded(1000, 1000, 1000, 1000)
		for _, s := range all {
			addWriteOutage(s, 0, early)
		}
		return all
	}
	expect := expecting(t)
	expect(regressionGate, run(6000), run(0), "fail a: 7 s")
	expect(regressionGate, run(6000), run(6000), "pass a")
	expect(regressionGate, run(100), run(0), "pass a")
	expect("write_downtime(fault=kill(leader)) < baseline + 25%", run(6000), run(0), "pass a")
}

func TestCoarserProbesHideNoRegression(t *testing.T) {
	run := func(outage, resolution analysis.MS) []*analysis.Summary {
		all := seeded(outage, outage, outage, outage)
		for _, s := range all {
			s.ByKind[0].Gaps.Resolution, s.ByKind[0].Gaps.Threshold = resolution, 3*resolution
		}
		return all
	}
	for _, c := range []struct {
		trials, baseline []*analysis.Summary
		want             Status
	}{
		{run(0, 500), run(200, 10), Inconclusive},
		{run(0, 500), run(2000, 10), Pass},
		{run(0, 500), run(0, 500), Pass},
		{run(0, 15), run(0, 10), Pass},
	} {
		if got := evaluate(t, regressionGate, c.trials, c.baseline); got.Status != c.want {
			t.Errorf("got %+v, want the status %v", got, c.want)
		}
	}
}

// An open loop against the same service gives the true result. Only a longer stall may leave it in doubt.
func TestComparisonOfClosedLoopsNeverContradictsAnOpenLoop(t *testing.T) {
	run := func(stall float64, refuses, closed bool) []*analysis.Summary {
		v := service{latency: ms, down: recordtest.Sec(4, 4+stall), refuses: refuses}
		return slices.Repeat(of(v.measure(closed, nil, asRun)), 4)
	}
	for _, refuses := range []bool{false, true} {
		for _, stalls := range [][2]float64{{0.3, 2.5}, {2.5, 0.3}, {2.5, 2.5}} {
			t.Run(fmt.Sprint(refuses, stalls), func(t *testing.T) {
				open := [2][]*analysis.Summary{run(stalls[0], refuses, false), run(stalls[1], refuses, false)}
				closed := [2][]*analysis.Summary{run(stalls[0], refuses, true), run(stalls[1], refuses, true)}
				for _, text := range []string{
					"latency_p99 < baseline + 10%", "latency_p90 < baseline + 10%", "error_rate < baseline + 5pp", "success_ratio > baseline - 5pp",
				} {
					truth, got := evaluate(t, text, open[1], open[0]), evaluate(t, text, closed[1], closed[0])
					if got.Status != truth.Status && (got.Status != Inconclusive || stalls[1] <= stalls[0]) {
						t.Errorf("%s: %+v in a closed loop, but %+v in an open one", text, got, truth)
					}
				}
			})
		}
	}
	expecting(t)("latency_p99 < baseline + 10%", run(2.5, false, true), run(0.3, false, true), "inconclusive a: omission")
}
