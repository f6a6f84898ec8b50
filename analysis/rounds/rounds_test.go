package rounds

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/stats"
	"nines/results"
)

// A machine distorts throughput. All but stalls are changes of its logarithm.
type machine struct {
	noise  float64 // standard deviation of one trial
	wander float64 // standard deviation of the lasting change after each trial
	trend  float64 // steady change after each trial
	first  float64 // advantage of the first trial of a round
	stalls float64 // probability that a trial loses 20% to 70%
}

func trial(round int, throughput float64) *analysis.Summary {
	return &analysis.Summary{Throughput: throughput, Facts: results.Facts{Repeat: round}}
}

// compare measures systems a, b and so on, whose true throughputs are given, by the stopping rule of a search
// that has time for mostRounds.
func (m machine) compare(seed uint64, mostRounds int, truth ...float64) *Comparison {
	random := rand.New(rand.NewPCG(seed, 0))
	var all []Series
	var indexes []int
	for i := range truth {
		all = append(all, Series{Name: string(rune('a' + i))})
		indexes = append(indexes, i)
	}
	speed := 0.0
	for round := 1; ; round++ {
		for position, i := range Order(indexes, round) {
			speed += m.trend + m.wander*random.NormFloat64()
			x := truth[i] * math.Exp(speed+m.noise*random.NormFloat64())
			if position == 0 {
				x *= math.Exp(m.first)
			}
			if random.Float64() < m.stalls {
				x *= 0.3 + 0.5*random.Float64()
			}
			all[i].Trials = append(all[i].Trials, trial(round, x))
		}
		share := tieShare * (float64(round+2) / float64(mostRounds))
		goesOn := round%2 == 1 || mostRounds%2 == 1 || round < Usual && share <= usualShare
		if goesOn && round < mostRounds { // comparing is slow
			continue
		}
		if c := Compare(all); !c.NeedsRound(share) || round == mostRounds { // a run may have an odd number of repeats
			return c
		}
	}
}

func TestCopyTiesAndHandicapLoses(t *testing.T) {
	const comparisons = 300
	for name, m := range map[string]machine{
		"noise":    {noise: 0.07},
		"drift":    {noise: 0.02, wander: 0.04, trend: -0.02},
		"position": {noise: 0.02, first: 0.08},
		"stalls":   {noise: 0.03, stalls: 0.08},
		"all":      {noise: 0.05, wander: 0.02, trend: 0.01, first: 0.03, stalls: 0.05},
	} {
		var ties, lower, covered float64
		var margins []float64
		for seed := range uint64(comparisons) {
			c := m.compare(seed, 20, 1000, 1000, 800)
			if c.Systems[1].Result == Tie {
				ties++
			}
			if c.Systems[2].Result == Slower {
				lower++
			}
			if r := c.Systems[2].Ratio; r.Low <= 0.8 && 0.8 <= r.High {
				covered++
			}
			margins = append(margins, c.Margin())
		}
		margin := stats.Median(margins)
		t.Logf("%s: of %d, %v tie, %v are lower, and %v intervals cover; margin %.3f", name, comparisons, ties, lower, covered, margin)
		// At 97%, nine of ten comparisons are right in 96% of all sets of ten.
		if min(ties, lower) < 0.97*comparisons || covered < 0.92*comparisons || margin > 0.07 {
			t.Errorf("%s: too many wrong results, or too wide a margin", name)
		}
	}
}

func TestSteadyDriftCancels(t *testing.T) {
	c := machine{trend: 0.05}.compare(1, Fewest, 100, 100, 50)
	for i, want := range []float64{1, 1, 0.5} {
		if got := c.Systems[i].Ratio.Value; math.Abs(got-want) > 1e-9 {
			t.Errorf("system %d has the ratio %v, want %v", i, got, want)
		}
	}
}

func TestFlawedTrials(t *testing.T) {
	all := []Series{{Name: "wrong", Violated: true}, {Name: "good"}, {Name: "noisy"}, {Name: "crashes once"}, {Name: "late"}}
	for round := 1; round <= 6; round++ {
		for i := range all {
			all[i].Trials = append(all[i].Trials, trial(round, float64(100*round*(i+1))))
		}
		all[2].Trials[round-1].Gates = []analysis.Gate{{Name: analysis.GateNoise}}
	}
	all[3].Trials[0].Facts.Failure = "crashed"
	all[4].Trials = all[4].Trials[:Fewest-1]
	c := Compare(all)
	for i, want := range []struct {
		result Result
		rounds int
		ratio  float64
	}{{Violation, 0, 0}, {Reference, 6, 1}, {Faster, 6, 1.5}, {Faster, 5, 2}, {Unknown, 3, 2.5}} {
		if y := c.Systems[i]; y.Result != want.result || y.Rounds != want.rounds || math.Abs(y.Ratio.Value-want.ratio) > 1e-9 {
			t.Errorf("got %+v, want %+v", y, want)
		}
	}
}

func TestCost(t *testing.T) {
	inProcess := *trial(1, 10_000)
	inProcess.Facts.Duration = 2 * time.Second
	inProcess.Facts.CPU = time.Second
	inProcess.PerOp.CPU = 50
	server := inProcess
	server.Servers = &analysis.Servers{CPU: 30}
	existing := inProcess
	existing.Facts.Host = results.Endpoints
	existing.PerOp.CPU = math.NaN()
	for s, want := range map[*analysis.Summary]Cost{
		&inProcess: {CPU: 50, Busy: 0.5},
		&server:    {CPU: 50, Own: 20, Busy: 0.5},
		&existing:  {Own: 50, Busy: 0.5},
	} {
		if got := costOf([]*analysis.Summary{s}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

func TestUnplacedLeaderIsNotRanked(t *testing.T) {
	for failure, want := range map[string]Result{"": Faster, "refused": Unknown} {
		all := []Series{{Name: "a"}, {Name: "b"}}
		for round := 1; round <= Fewest; round++ {
			b := trial(round, 200)
			b.Facts.Adapter = "b"
			b.Facts.Placement = &results.Placement{Regions: []string{"east", "west"}, Leader: "n1", Failure: failure}
			all[0].Trials = append(all[0].Trials, trial(round, 100))
			all[1].Trials = append(all[1].Trials, b)
		}
		if got := Compare(all).Systems[1]; got.Result != want {
			t.Errorf("got %+v, want %s", got, want)
		}
	}
}
