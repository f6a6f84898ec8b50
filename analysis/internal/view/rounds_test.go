package view

import (
	"slices"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/results"
)

// inRounds makes eight closed-loop trials of a system, on a machine whose speed drifts far more than systems differ.
func inRounds(system string, nodes int, throughput float64) (all []analysis.Summary) {
	for round := 1; round <= 8; round++ {
		all = append(all, analysis.Summary{
			Facts: results.Facts{System: system, Repeat: round, Arrivals: "closed", Nodes: make([]string, nodes)},
			Valid: true, Verdict: analysis.VerdictOK, Throughput: throughput * float64(round),
		})
	}
	return all
}

func TestWinnerOfRounds(t *testing.T) {
	slow := inRounds("slow", 3, 100)
	fast := inRounds("fast", 3, 150)
	fastButOnce := func(flaw func(*analysis.Summary)) []analysis.Summary {
		all := slices.Clone(fast)
		flaw(&all[3])
		return all
	}
	noisy := fastButOnce(func(s *analysis.Summary) { s.Valid, s.Gates = false, []analysis.Gate{{Name: analysis.GateNoise}} })
	failed := fastButOnce(func(s *analysis.Summary) { s.Facts.Failure = "a node exited" })
	unverified := fastButOnce(func(s *analysis.Summary) { s.Verdict = analysis.VerdictUnknown })
	violated := fastButOnce(func(s *analysis.Summary) { s.Verdict = analysis.VerdictIllegal })
	for name, c := range map[string]struct {
		all  []analysis.Summary
		want []string
	}{
		"faster in every round":       {slices.Concat(slow, fast), []string{"fast"}},
		"a tie for first place":       {slices.Concat(slow, fast, inRounds("also", 3, 150)), nil},
		"a tie for second place":      {slices.Concat(slow, fast, inRounds("also", 3, 100)), []string{"fast"}},
		"a single node is faster":     {slices.Concat(inRounds("single", 1, 900), slow, fast), []string{"fast"}},
		"the machine was busy once":   {slices.Concat(slow, noisy), []string{"fast"}},
		"it failed a trial":           {slices.Concat(slow, failed), nil},
		"a history was not verified":  {slices.Concat(slow, unverified), nil},
		"it violated consistency":     {slices.Concat(slow, violated), nil},
		"a slower one failed a trial": {slices.Concat(failed, inRounds("fastest", 3, 200)), []string{"fastest"}},
	} {
		var got []string
		for _, w := range Of(c.all).Winners() {
			if w.Metric == metric.Throughput {
				got = append(got, w.System.Name)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: winners %q, want %q", name, got, c.want)
		}
	}
}
