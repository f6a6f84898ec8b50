package protocols_test

import (
	"testing"
	"time"

	"nines/bench"
	"nines/bench/run/protocols"
	"nines/results"
)

// Clock offsets between load agents cause no false violation in a correct system, for any data type.
// Every deliberate bug is still detected.
func TestSeveralClocks(t *testing.T) {
	const off = 10 * time.Millisecond // enough to make every history illegal if the error bounds were ignored
	for _, c := range protocols.Controls() {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			for _, planted := range []bool{true, false} {
				run := shared(t, &c, planted)
				run.facts.Agents = []results.Agent{{Error: off}, {Error: off}}
				run.history.Samples = withClockOffsets(run.history.Samples, off)
				s := run.analyze()
				if string(s.Verdict) != run.facts.Expect {
					t.Errorf("planted %t: %s, want %s: %+v", planted, s.Verdict, run.facts.Expect, s.Checks)
				}
			}
		})
	}
}

// withClockOffsets returns the history as recorded by two agents, one with its clock ahead by off and
// one behind by off.
func withClockOffsets(history []bench.Sample, off time.Duration) []bench.Sample {
	all := make([]bench.Sample, len(history))
	for i, s := range history {
		if s.Class == bench.Main {
			s.Agent, off = uint8(1+s.Session%2), off.Abs()
			if s.Agent == 2 {
				off = -off
			}
			for _, at := range []*time.Duration{&s.Due, &s.Sent, &s.Done} {
				if *at != bench.Never {
					*at += off
				}
			}
		}
		all[i] = s
	}
	return all
}
