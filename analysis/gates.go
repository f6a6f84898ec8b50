package analysis

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/analysis/internal/flaws"
	"nines/analysis/internal/speed"
	"nines/analysis/internal/validity"
	"nines/analysis/internal/verdict"
	"nines/results"
)

// Voids reports whether the check left out an episode because its injection had no effect.
func (s *Summary) Voids(g *Gate) bool {
	return slices.ContainsFunc(s.Episodes, func(e Episode) bool {
		return slices.ContainsFunc(e.Impacts, func(i Impact) bool { return i.Metrics == flaws.All && slices.Contains(i.Checks, g.Name) })
	})
}

// FailedFromContention returns the failed validity checks that concurrent trials may have caused. These
// concern the load generator and the time before the first fault, so repeating the trial does not select
// for a good failover. If the CPUs were saturated, they include the checks that invalidate the whole trial,
// whose downtime would not be used anyway. It returns none if the trial ran alone, violated consistency or
// hung.
func (s *Summary) FailedFromContention() (checks []string) {
	f := &s.Facts
	saturated := f.SaturatedCPUs()
	if f.Shared == nil || f.Regression != nil || s.Verdict == VerdictIllegal || f.Cut || f.Failure != "" && len(s.Episodes) > 0 && !saturated {
		return nil
	}
	sensitive := []string{GateFinished, GateSent, GateLag, GateProbes, GateBusy, GatePauses, GateNoise, GateArrivals, GateSteady, validity.GateBaseline, validity.GateThreshold}
	for _, g := range s.Gates {
		if !g.Pass && (saturated && !g.Scoped || slices.Contains(sensitive, g.Name)) {
			checks = append(checks, g.Name)
		}
	}
	return checks
}

// LostWrites returns how many acknowledged writes the trial has proved to be lost, by its probes or by the check of
// durability. They are lost even if the trial is invalid, or the system's guarantees allow it.
func (s *Summary) LostWrites() (n int) {
	if s.Writes != nil {
		n = s.Writes.Lost
	}
	for _, c := range s.Checks {
		if c.Name == "durable" && c.Observed != VerdictOK {
			n = max(n, c.Lost, c.Keys)
		}
	}
	return n
}

// DescribeChecks lists the validity checks that meet a condition, each with what it saw.
func (s *Summary) DescribeChecks(is func(Gate) bool) (all []string) {
	for _, g := range s.Gates {
		if is(g) {
			all = append(all, g.Name+" ("+g.Saw+")")
		}
	}
	return all
}

// WhyVerdict describes the consistency checks that were not ok.
func (s *Summary) WhyVerdict() string {
	if first, others := verdict.FirstIllegal(s.Checks); first != nil && results.KindOf(&s.Facts).IsImported() {
		why := fmt.Sprintf("%s %s: %s", first.Name, first.Verdict, first.Why)
		if len(others) > 0 {
			why += "; also violated: " + strings.Join(others, ", ")
		}
		return why
	}
	var out []string
	for _, c := range s.Checks {
		if c.Verdict != VerdictOK {
			out = append(out, fmt.Sprintf("%s %s: %s", c.Name, c.Verdict, c.Why))
		}
	}
	return strings.Join(out, "; ")
}

// InvalidBeforeFaults returns the failed checks that invalidate the median latency, the p99 latency
// or the throughput before the first fault. It returns none for a trial without faults, or if a
// check failed that concerns the whole record, such as a consistency violation or an early end.
func (s *Summary) InvalidBeforeFaults() (checks []*Gate) {
	if !slices.ContainsFunc(s.Episodes, func(e Episode) bool { return e.NA == "" }) ||
		slices.ContainsFunc(s.Gates, func(g Gate) bool { return !g.Pass && !g.Scoped }) {
		return nil
	}
	latency := speed.OfSuccessful(&s.Steady.Response)
	on := func(group flaws.MetricGroup, value float64) []*Gate {
		return validity.Affecting(&s.Facts, s.Gates, s.Steady.Impacts, group, value)
	}
	affecting := slices.Concat(on(flaws.P50, float64(latency.P50)), on(flaws.P99, float64(latency.P99)), on(flaws.Throughput, s.Steady.Rate.Mean))
	for i := range s.Gates {
		if g := &s.Gates[i]; !g.Pass && slices.Contains(affecting, g) {
			checks = append(checks, g)
		}
	}
	return checks
}

// Weak reports whether there are too few independent operations for a confidence interval of the
// q-quantile. of is "response" or "service".
func (s *Summary) Weak(of string, q float64) bool {
	return speed.Weak(s.Independent, of, q)
}

// LagBound returns the threshold for the p99 of the send lag, which is a tenth of the deadline.
func LagBound(deadline time.Duration) time.Duration {
	return validity.LagBound(deadline)
}

// ShortElection compares the election timeout with the longest round trip between two nodes. After that
// timeout, nodes suspect each other and resend messages. ok is false if the timeout is long enough.
func ShortElection(election, trip time.Duration) (g Gate, ok bool) {
	return validity.ShortElection(election, trip)
}

// HealthGate returns the name of the validity check of the system's health before an episode. Episodes
// are numbered from 0.
func HealthGate(episode int) string {
	return validity.HealthGate(episode)
}

// Interrupted describes when a trial was interrupted and how many faults did not run. It lists at most
// the given number of those faults. It returns "" if the trial was not interrupted.
func Interrupted(f *results.Facts, most int) string {
	return validity.Interrupted(f, most)
}
