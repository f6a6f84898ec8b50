package runner

import (
	"slices"
	"strings"
	"testing"

	"nines/bench/run/assembly"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// A rate given as a percentage of the knee is converted to an absolute rate for each system.
func TestPlanOfKnees(t *testing.T) {
	s := clitest.Scenario(t, "{systems: [single, etcdraft], load: {rate: 50% of knee, knee: {single: 3000, etcdraft: 800}}}")
	for i, want := range []float64{1500, 400} {
		x, err := assembly.Specify(assembly.Plan(s)[i])
		if err != nil {
			t.Fatal(err)
		}
		if f := x.Facts(); f.Rate != want || f.Knee != 2*want {
			t.Errorf("%s: %v op/s of %v, want %v", x.Label, f.Rate, f.Knee, want)
		}
	}
	golden.Open(t).Check(t, "outline", outline(s, 0)[0])
}

func TestOutline(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		name, scenario string
		lines          int
		computed       []string // probe rates and durations
	}{
		{
			"faults",
			"systems: [single, etcdraft, hashiraft]\nload: {rate: 500}\nduration: 3m\n" +
				"faults: [{at: 5s, for: 4s, fault: kill(leader)}, {at: 2m, every: 10s, for: 500ms, fault: isolate(any)}]",
			2, []string{" 100 ", " 300 ", " 9m20s"},
		},
		{
			"closed loop",
			"{name: x, systems: etcdraft, nodes: 5, load: {arrivals: closed, sessions: 64}, warmup: 0s, repeat: 3, duration: 58s}",
			2, []string{" 500 ", " 3m"},
		},
		{
			"matrix",
			"{systems: paxos, duration: 8s, matrix: {together: [{nodes: 3, load.rate: 100}, {nodes: 5, load.rate: 400}]}}",
			3, []string{" 300 ", " 500 ", " 28s"},
		},
		{
			"one warning for several cells",
			"{systems: paxos, duration: 5s, links: 3-region, timing: {heartbeat: 10ms}, matrix: {timing.election: [300ms, 339ms], probes.rate: [10, 20]}}",
			5, []string{" 30 ", " 60 ", " 44s", " 113ms", " 1.13s"},
		},
	} {
		lines := outline(clitest.Scenario(t, c.scenario), 0)
		text := strings.Join(lines, "\n")
		if len(lines) != c.lines || slices.ContainsFunc(c.computed, func(value string) bool { return !strings.Contains(text, value) }) {
			t.Errorf("%s: want %d lines with the values %q:\n%s", c.name, c.lines, c.computed, text)
		}
		messages.Check(t, c.name, text)
	}
}
