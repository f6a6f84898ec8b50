package watchdog

import (
	"time"

	"nines/bench/run/setup"
	"nines/bench/trial"
	"nines/chaos"
)

// Timeouts returns how long a trial may make no progress in each phase before the watchdog reports it
// as hung. Each timeout exceeds anything that the phase may legitimately wait for. Dropped operations
// are not progress, because they mean that all sessions are blocked.
func Timeouts(x *setup.Spec, realServers bool) func(trial.Phase) time.Duration {
	s := x.Scenario
	heal := time.Minute // two attempts to heal a fault, or a 30 s stall of the machine
	if realServers {
		heal = 2 * max(time.Minute, s.Settle)
	}
	// Real servers get three minutes to form a cluster, and may have to be copied to their hosts first.
	const start = 5 * time.Minute
	quiet, gap := s.Load.Abandon+s.Settle+heal, longestSampleGap(x)
	for _, f := range x.Faults() {
		if f.Needs()&chaos.CanReplace != 0 { // healing may wait for pods after the load has ended
			gap = max(gap, chaos.ReplaceTimeout)
		}
	}
	return func(p trial.Phase) time.Duration {
		switch p {
		case trial.Starting:
			return start
		case trial.Measuring:
			return quiet + gap
		}
		return quiet
	}
}

// longestSampleGap bounds the time between two recorded samples if every operation completes at once. A
// sample may not be handed to the recorder until the next operation on the same node, so it can take one
// arrival more than there are nodes.
func longestSampleGap(x *setup.Spec) (longest time.Duration) {
	s := x.Scenario
	arrivals := x.Load().Arrivals
	switch {
	case s.Probes.Rate > 0:
		return 2 * s.Probes.Period()
	case arrivals == nil: // closed loop: a session sends again at the latest when it times out
		return s.Load.Abandon
	}
	last, next := -s.Warmup, arrivals(-s.Warmup, s.Duration)
	for due, ok := next(); ok; due, ok = next() {
		longest, last = max(longest, due-last), due
	}
	return time.Duration(len(x.Nodes)+1) * max(longest, s.Duration-last)
}
