// Package noise decides whether a busy machine explains why a trial of a test is invalid.
//
// A trial in real time fails validity checks when other processes delay it, and tests must pass on such a
// machine. Every other reason for an invalid trial is a bug, in the product or in the test's scenario.
package noise

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"nines/analysis"
)

// Only fails the test if the trial has no verdict, or is invalid for any reason other than machine noise.
// allowed names further validity checks that the test's scenario fails by design, for example because it
// is too short for a p99.
func Only(t testing.TB, s *analysis.Summary, allowed ...string) {
	t.Helper()
	for _, reason := range Unexplained(s, allowed...) {
		t.Errorf("trial %s: %s", s.Facts.Trial, reason)
	}
}

// Unexplained returns the reasons why a trial is invalid or has no verdict, apart from machine noise and
// the allowed validity checks.
func Unexplained(s *analysis.Summary, allowed ...string) (reasons []string) {
	for _, c := range s.Checks {
		if c.Verdict == analysis.VerdictUnknown {
			reasons = append(reasons, fmt.Sprintf("the consistency check %q has no verdict: %s", c.Name, c.Why))
		}
	}
	for _, g := range s.Gates {
		if !g.Pass && !slices.Contains(allowed, g.Name) && !explained(s, g.Name) {
			reasons = append(reasons, fmt.Sprintf("machine noise does not explain the failed check %q: %s", g.Name, g.Saw))
		}
	}
	return reasons
}

// shortestBaseline is the time before the first fault that the check "healthy baseline" requires.
const shortestBaseline analysis.MS = 1000

func explained(s *analysis.Summary, check string) bool {
	switch check {
	case analysis.GateSteady, "gap threshold": // these depend on latency alone
		return true
	case analysis.GateArrivals: // it fails without send lag only if the schedule is wrong
		return slices.ContainsFunc(s.Gates, func(g analysis.Gate) bool { return g.Name == analysis.GateLag && !g.Pass })
	case analysis.GateSent, "healthy baseline": // a broken client fails these too
		if check != analysis.GateSent && s.Steady.To < shortestBaseline {
			return false
		}
		onlySlow := s.Steady.Response.N > 0 && !math.IsInf(float64(s.Steady.Response.Max), 1)
		return onlySlow || slices.ContainsFunc(s.Gates, func(g analysis.Gate) bool { return measuresMachine(g.Name) && (!g.Pass || g.Warn) })
	}
	return measuresMachine(check)
}

// measuresMachine reports whether a validity check measures the machine or the delay of nines on it.
func measuresMachine(check string) bool {
	switch check {
	case analysis.GateLag, analysis.GateProbes, analysis.GateBusy, analysis.GatePauses, analysis.GateNoise, analysis.GateAgents, "shared machine":
		return true
	}
	return false
}
