package threshold

import (
	"math/rand/v2"
	"regexp"
	"strconv"
	"testing"

	"nines/analysis"
	"nines/internal/testenv"
)

// seeded has one trial for each outage, each with the next seed.
func seeded(outages ...analysis.MS) []*analysis.Summary {
	all := repeated("a", outages...)
	for i, s := range all {
		s.Facts.Seed = uint64(i)
	}
	return all
}

func TestPairingProvesARegression(t *testing.T) {
	expect := expecting(t)
	const bound = "write_downtime < baseline + 10%"
	base := seeded(1000, 1200, 1400, 1600, 1800, 2000, 2200, 2400, 2600)
	expect(bound, seeded(1300, 1560, 1820, 2080, 2340, 2600), base[:6], "fail a: +30%")
	expect(bound, seeded(1300, 1560, 1820, 2080), base, "fail a: +30%")
	// Nine pairs outweigh one exception, and six do not.
	mostly := seeded(1000, 1560, 1820, 2080, 2340, 2600, 2860, 3120, 3380)
	expect(bound, mostly, base, "fail a: +30%")
	expect(bound, mostly[:6], base[:6], "inconclusive a: 14 repeats")
	mostly[0].Facts.Seed = 99
	expect(bound, mostly, base, "inconclusive a: repeats")
}

func TestEstimateCountsRepeatsNotInjections(t *testing.T) {
	expecting(t)("write_downtime < baseline + 10%", of(trial("a", 1, 1000, 1000)), of(trial("a", 1, 1000, 1000)), "inconclusive a: 2 repeats")
}

// The seed does not determine every system's failover time.
func TestPairingRarelyFailsAnUnchangedSystem(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 3))
	run := func() []*analysis.Summary {
		outages := make([]analysis.MS, 6)
		for i := range outages {
			outages[i] = analysis.MS(1000 + r.IntN(2000))
		}
		return seeded(outages...)
	}
	const runs = 200
	failed := 0
	for range runs {
		if evaluate(t, "write_downtime < baseline + 10%", run(), run()).Status == Fail {
			failed++
		}
	}
	if failed > runs/40 {
		t.Errorf("%d of %d comparisons failed", failed, runs)
	}
}

// The exact times of a simulation often put the estimate, or an end of its interval, at the bound.
func TestAdviceAsksForMoreRepeatsThanThereAre(t *testing.T) {
	advice := regexp.MustCompile(`about (\d+) repeats? on each side`)
	for seed := range testenv.SeedRange(400, 5000) {
		r := rand.New(rand.NewPCG(seed, 4))
		repeats := 4 + r.IntN(5)
		run := func(typical analysis.MS) []*analysis.Summary {
			outages := make([]analysis.MS, repeats)
			for i := range outages {
				outages[i] = typical + analysis.MS(100*[]int{0, 0, 0, -1, 1}[r.IntN(5)])
			}
			return seeded(outages...)
		}
		bound := "write_downtime " + []string{"<", "<=", ">", ">="}[r.IntN(4)] + " baseline + 40%"
		detail := evaluate(t, bound, run(1400), run(1000)).Detail
		if found := advice.FindStringSubmatch(detail); found != nil {
			if advised, _ := strconv.Atoi(found[1]); advised <= repeats {
				t.Errorf("seed %d: %s, with %d repeats: %s", seed, bound, repeats, detail)
			}
		}
	}
}
