package chaos

import (
	"fmt"
	"time"
)

// IdleArgument describes an argument of the step's fault that another setting cancels, or returns "". cpuLimit is the
// quota that every node has, or 0. Unlike with [Step.Problems], the step can run.
func (s Step) IdleArgument(cpuLimit float64) (text string) {
	interval := func(f *fault) time.Duration {
		if f.kind.interval == nil {
			return 0
		}
		return f.kind.interval(f.amount) - 1 // it may end exactly when the fault does
	}
	if part, least := tooShort(s.Fault, s.For, interval); part != nil {
		return fmt.Sprintf("%s is healed before its %v have passed: lower that time, or raise for", part, least+1)
	}
	walk(s.Fault, func(f *fault) {
		if cpuLimit > 0 && f.amount.quota >= cpuLimit {
			text = fmt.Sprintf("%s has no effect, because cpu.limit is already %v: want a lower quota", f, cpuLimit)
		}
	})
	return text
}

// HighestQuota returns the highest CPU quota in the step's fault, or 0.
func (s Step) HighestQuota() (cpus float64) {
	walk(s.Fault, func(f *fault) { cpus = max(cpus, f.amount.quota) })
	return cpus
}
