package verdict

import (
	"slices"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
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
		in := record.Input{Facts: recordtest.Facts(time.Second), Samples: []bench.Sample{
			op(0, bench.Write, 7, 10*msec), op(c.reader, bench.Read, bench.IdleValue, 13*msec),
		}}
		in.Facts.Agents = []results.Agent{{Error: c.off}}
		before := slices.Clone(in.Samples)
		whole, long := analyzeBothWays(t, in)
		for _, s := range []Result{whole, long, analyze(in)} {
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
