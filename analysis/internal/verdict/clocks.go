package verdict

import (
	"slices"

	"nines/bench"
	"nines/results"
)

// Load agents have their own clocks. Their samples are converted to the trial's clock with a known
// maximum error per agent. Any analysis that depends on the order of operations widens each operation by
// that error at both ends, so that no operation wrongly appears to precede another.

// withClockErrors returns the trial with its operations widened by their agents' clock errors.
func (t *trial) withClockErrors() *trial {
	if !t.SeveralClocks() {
		return t
	}
	longer := *t
	longer.Samples = slices.Clone(t.Samples)
	widenByClockError(longer.Samples, t.Facts.Agents)
	return &longer
}

// widenByClockError moves each operation's start earlier and its end later by its agent's clock error.
func widenByClockError(ops []bench.Sample, by []results.Agent) {
	for i := range ops {
		s := &ops[i]
		if s.Agent == 0 || int(s.Agent) > len(by) || s.Sent == bench.Never {
			continue
		}
		off := by[s.Agent-1].Error
		s.Sent -= off
		if s.Done != bench.Never {
			s.Done += off
		}
	}
}
