package analysis

import (
	"slices"
	"testing"
	"time"

	"nines/bench"
	"nines/internal/test/golden"
	"nines/results"
)

// An operation that ends on one clock before another starts on a second clock may still follow it, if
// the difference is within the clock error.
func TestAgentClockError(t *testing.T) {
	const key = 1 << 20
	op := func(agent uint8, kind bench.Kind, value uint64, sent time.Duration) bench.Sample {
		s := bench.Sample{Due: sent, Sent: sent, Done: sent + msec, Session: uint64(agent) + 1, Key: key, Kind: kind, Outcome: bench.OK, Class: bench.Main, Agent: agent, Tries: 1}
		if kind == bench.Write {
			s.Arg = value
		} else {
			s.Result = value
		}
		return s
	}
	for _, c := range []struct {
		name   string
		reader uint8
		off    time.Duration
		want   Verdict
	}{
		{"within the error", 1, 2 * msec, VerdictOK},
		{"beyond it", 1, msec / 2, VerdictIllegal},
		{"on the clock of the trial", 0, 2 * msec, VerdictIllegal},
	} {
		in := Input{Facts: facts(time.Second), Samples: []bench.Sample{
			op(0, bench.Write, 7, 10*msec), op(c.reader, bench.Read, bench.IdleValue, 13*msec),
		}}
		in.Facts.Agents = []results.Agent{{Error: c.off}}
		before := slices.Clone(in.Samples)
		whole, long := analyzeBothWays(t, in)
		for _, s := range []Summary{whole, long, Analyze(in, Options{})} {
			i := slices.IndexFunc(s.Checks, func(c Check) bool { return c.Name == "linearizable" })
			if got := s.Checks[i]; got.Verdict != c.want {
				t.Errorf("%s: %s: %s", c.name, got.Verdict, got.Why)
			}
		}
		if !slices.Equal(in.Samples, before) {
			t.Errorf("%s: the samples were changed", c.name)
		}
	}
}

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
		in := uncheckedTrial()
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
		g := gateOf(t, Analyze(in, Options{}).Gates, GateAgents)
		wants(t, c.name, g, c.want)
		messages.Check(t, c.name, g.Saw)
	}
	for _, g := range Analyze(uncheckedTrial(), Options{}).Gates {
		if g.Name == GateAgents {
			t.Error("a gate of agents where there are none")
		}
	}
}

// Outages are measured by the trial's own clock, however wrong the agents' clocks are.
func TestOutagesUseTrialClock(t *testing.T) {
	in := uncheckedTrial()
	want := Analyze(in, Options{})
	in.Facts.Agents = []results.Agent{{Error: 9 * msec}, {Error: 9 * msec}}
	for i := range in.Samples {
		s := &in.Samples[i]
		if s.Class != bench.Main {
			continue
		}
		off := 9 * msec
		if s.Agent = uint8(1 + i%2); s.Agent == 2 {
			off = -off
		}
		s.Due, s.Sent, s.Done = s.Due+off, s.Sent+off, s.Done+off
	}
	got := Analyze(in, Options{})
	if got.Gaps.Count != 1 || got.Gaps.Max != want.Gaps.Max || got.Episodes[0].Inject.Gap != want.Episodes[0].Inject.Gap {
		t.Errorf("gaps %+v, want %+v; episode %+v, want %+v", got.Gaps, want.Gaps, got.Episodes[0].Inject.Gap, want.Episodes[0].Inject.Gap)
	}
}

// The checks of the load generator use the worst agent's resource usage.
func TestWorstUsage(t *testing.T) {
	in := used(results.Usage{Cores: 2, Generator: time.Second})
	in.Facts.Agents = []results.Agent{{Usage: &results.Usage{Generator: 9 * time.Second}}, {Usage: &results.Usage{PauseMax: 11 * msec}}}
	s := Analyze(in, Options{})
	wants(t, "busy agent", gateOf(t, s.Gates, GateBusy), fails)
	wants(t, "agent that pauses", gateOf(t, s.Gates, GatePauses), fails)
}
