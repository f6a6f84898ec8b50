package validity

import (
	"testing"
	"time"

	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
)

func TestAgentsGate(t *testing.T) {
	messages := golden.Open(t)
	good := results.Agent{Offered: 500, Error: msec / 10}
	with := func(change func(*results.Agent)) []results.Agent {
		a := good
		change(&a)
		return []results.Agent{good, a}
	}
	for _, c := range []struct {
		name   string
		agents []results.Agent
		lag    time.Duration
		want   string
	}{
		{"alike", []results.Agent{good, good}, 0, passes},
		{"one more", with(func(a *results.Agent) { a.Offered++ }), 0, passes},
		{"unequal", with(func(a *results.Agent) { a.Offered = 400 }), 0, fails},
		{"late from the start", with(func(a *results.Agent) { a.Late = 11 * msec }), 0, fails},
		{"late all along", []results.Agent{good, good}, 20 * msec, fails},
		{"on another clock", with(func(a *results.Agent) { a.Error = 11 * msec }), 0, fails},
	} {
		in := recordtest.UncheckedTrial()
		in.Facts.Agents = c.agents
		for i := range in.Samples {
			s := &in.Samples[i]
			if s.Class != bench.Main {
				continue
			}
			if s.Agent = uint8(1 + i%2); s.Agent == 2 {
				s.Sent, s.Done = s.Sent+c.lag, s.Done+c.lag
			}
		}
		g := gateOf(t, analyze(in).Gates, GateAgents)
		wants(t, c.name, g, c.want)
		messages.Check(t, c.name, g.Saw)
	}
	for _, g := range analyze(recordtest.UncheckedTrial()).Gates {
		if g.Name == GateAgents {
			t.Error("a gate of agents where there are none")
		}
	}
}

// The checks of the load generator use the worst agent's resource usage.
func TestWorstUsage(t *testing.T) {
	in := used(results.Usage{Cores: 2, Generator: time.Second})
	in.Facts.Agents = []results.Agent{{Usage: &results.Usage{Generator: 9 * time.Second}}, {Usage: &results.Usage{PauseMax: 11 * msec}}}
	s := analyze(in)
	wants(t, "busy agent", gateOf(t, s.Gates, GateBusy), fails)
	wants(t, "agent that pauses", gateOf(t, s.Gates, GatePauses), fails)
}
