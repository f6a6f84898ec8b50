package scorecard

import (
	"slices"
	"testing"

	"nines/bench/run/assembly"
	"nines/cmd/internal/capacity"
	"nines/cmd/internal/runner"
	"nines/testbed/support/clitest"
)

func TestConcurrentStepsShareMemory(t *testing.T) {
	s := clitest.Scenario(t, "{systems: raft, time: virtual, repeat: 8}")
	todo := assembly.List(s)
	plan := systemPlan{Runs: []plannedStep{{Plan: runner.Plan{Scenario: s}, Jobs: 8}}}
	for m := (capacity.Machine{Memory: 1e6, CPUs: 8}); m.Memory < 1e12; m.Memory *= 2 {
		systems, trials := shareMemory(m, []systemPlan{plan, plan})
		each := plan.limitedTo(trials).Runs[0].Jobs.Limit(todo, false)
		if fit := m.Parallel(slices.Concat(todo, todo)); systems*each > fit || systems != min(2, fit) {
			t.Errorf("%d systems run %d trials each, and %d fit", systems, each, fit)
		}
	}
}
