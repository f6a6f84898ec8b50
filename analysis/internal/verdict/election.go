package verdict

import (
	"fmt"
	"slices"

	"nines/analysis/linear"
	"nines/analysis/objects"
	"nines/bench"
	"nines/internal/humanize"
)

// overlapWaiver is why two holders at once are no violation in an election.
const overlapWaiver = "a lease can expire before its holder notices, so only the guarded writes are exclusive"

// electionCheckers returns the checks of the workload leader-election, beyond those of its register.
func (t *trial) electionCheckers() []checker {
	return []checker{
		{"fenced", t.checkGuardedWrites, t.objectWaiver()},
		{"exclusive", t.checkSingleHolder, overlapWaiver},
	}
}

func (t *trial) checkGuardedWrites(registers) Check {
	fenced := 0
	for s := range t.Each {
		if s.Reason() == bench.ReasonFenced {
			fenced++
		}
	}
	all := *t
	all.Samples = slices.Concat(t.Samples, t.beliefs)
	got, _ := all.checkPerKey(registers{ops: all.Samples}, func(ops []bench.Sample) linear.Result {
		if t.parts == nil {
			return objects.GuardedWrites(ops, t.registerOptions(nil))
		}
		// A part of a long trial has only writes, and its witness can have no other samples.
		r := objects.GuardedWrites(slices.Concat(ops, t.beliefs), t.registerOptions(nil))
		r.Bad = slices.DeleteFunc(r.Bad, func(i int) bool { return i >= len(ops) })
		return r
	})
	c := all.checkFromResult(got)
	c.Name = "fenced"
	c.Anomaly = got.Anomaly
	switch {
	case c.Verdict != VerdictOK:
	case got.Ops == 0:
		c.Verdict, c.Why = VerdictNA, "no guarded write was accepted, so there was nothing to check"
	case t.Thinned != nil || fenced == 0: // a sample of the workload would miss some
		c.Why = fmt.Sprintf("none of %s came from a deposed holder", humanize.Count(got.Ops, "accepted write"))
	default:
		c.Why = fmt.Sprintf("none of %s came from a deposed holder; the server refused %d that did", humanize.Count(got.Ops, "accepted write"), fenced)
	}
	return c
}

// checkSingleHolder needs both ends of each belief, so it does not use the parts of a long trial.
func (t *trial) checkSingleHolder(registers) Check {
	beliefs := *t
	beliefs.Samples = t.beliefs
	got := objects.SingleHolder(beliefs.Samples, t.registerOptions(nil))
	c := beliefs.checkFromResult(got)
	c.Name = "exclusive"
	c.Anomaly = got.Anomaly
	if c.Verdict == VerdictOK {
		c.Why = "no two contenders believed at once that they held the lock"
	}
	return c
}
