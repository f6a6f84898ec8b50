package episodes

import (
	"math"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/metric"
)

// A median is a lower bound if a censored value could raise it.
func TestCensoredOutcome(t *testing.T) {
	of := func(ending analysis.Ending, after analysis.MS, censored bool) downtime.Outcome {
		return downtime.Outcome{Ending: ending, After: after, Censored: censored}
	}
	for want, all := range map[string][]downtime.Outcome{
		"out after healing too, over 6 s": {of(downtime.BeyondHealing, 4000, true), of(downtime.BeyondHealing, 6000, false), of(downtime.BeyondHealing, 7000, false)},
		"out after healing too, 5 s":      {of(downtime.BeyondHealing, 4000, false), of(downtime.BeyondHealing, 5000, false), of(downtime.BeyondHealing, 7000, true)},
		"out until healed":                {of(downtime.UntilHealed, 100, false), of(downtime.UntilHealed, 0, true), of(downtime.UntilHealed, 300, false)},
	} {
		if got := SumUp(all).String(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// If healing comes after the episode's end, its effect is unknown.
func TestHealingAfterEpisode(t *testing.T) {
	s := analysis.Summary{Valid: true, Verdict: analysis.VerdictOK, Episodes: []analysis.Episode{
		{Fault: "kill(n1)", Evidence: "e", Start: 1000, HealFrom: analysis.MS(math.Inf(1)), End: analysis.MS(math.Inf(1)), Until: 5000},
		{Fault: "kill(n2)", Evidence: "e", Start: 5000, HealFrom: 6000, End: 6000, Until: 9000},
	}}
	all := Observe([]analysis.Summary{s})
	if !math.IsNaN(all[0].Value(metric.OutageAfterHealing).Value) || all[1].Value(metric.OutageAfterHealing).Value != 0 {
		t.Errorf("%v and %v, want NaN and 0", all[0].Value(metric.OutageAfterHealing), all[1].Value(metric.OutageAfterHealing))
	}
	if all[0].Unready || !all[1].Unready {
		t.Error("the second fault is not marked as injected while the first was active")
	}
}
