package cmd

import (
	"slices"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/cmd/internal/resultdir"
	"nines/results/measure/outage"
	"nines/testbed/support/clitest"
)

// untilServed is the timing of a fault that is healed a second after the other nodes serve requests,
// however long a busy machine delays the failover.
const untilServed = "for: 70s, hold: 1s, " + oneEpisode

// oneEpisode ends a trial soon after the cluster has recovered from its fault. At 50 requests per second,
// such a trial may be too short for a p99. At a higher rate, a server that is short of CPU time falls ever
// further behind.
const oneEpisode = "episodes: 1, recover: 2m, rest: 500ms"

// tooShortForP99 is the validity check that a short trial fails.
const tooShortForP99 = "enough operations"

// completedTrial checks that a run completed, apart from machine noise, and analyzes one of its trials.
// allowed is passed to [clitest.WantCompleted].
func completedTrial(t *testing.T, dir, name string, code int, output string, allowed ...string) analysis.Summary {
	t.Helper()
	clitest.WantCompleted(t, dir, code, output, allowed...)
	s, err := analysis.Trial(resultdir.TrialPath(dir, name), analysis.Options{})
	if err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	return s
}

// checkPassed reports whether a consistency check has examined a trial and found no violation.
func checkPassed(s *analysis.Summary, check string) bool {
	return slices.ContainsFunc(s.Checks, func(c analysis.Check) bool { return c.Name == check && c.Verdict == analysis.VerdictOK })
}

// wantWritePause checks the only fault of a trial against the timestamps of its write probes. Writes must
// have paused for at least the given time, and the reported write downtime must agree with the pauses.
// It returns the reported downtime.
func wantWritePause(t *testing.T, dir string, s *analysis.Summary, least time.Duration) time.Duration {
	t.Helper()
	fault, writes := writeProbes(t, dir, s)
	done := []time.Duration{0, s.Facts.Duration}
	for _, w := range writes {
		done = append(done, w.Done)
	}
	slices.Sort(done)
	var longest, total time.Duration
	for i := 1; i < len(done) && done[i-1] < fault.HealFrom; i++ {
		longest = max(longest, min(done[i], s.Facts.Duration)-max(done[i-1], fault.Start))
	}
	until := s.Facts.Duration
	for _, w := range waits(writes, until) { // the latest first
		if from := max(w[0], fault.Start); w[1]-w[0] > s.Facts.Probe && from < until {
			total += max(0, min(w[1], until)-from)
			until = from
		}
	}
	if longest < least {
		t.Errorf("%s: writes paused for %v, want at least %v", fault.Fault, longest, least)
	}
	gaps := s.ByKind[slices.IndexFunc(s.ByKind, func(k analysis.KindOut) bool { return k.Kind == bench.Write.String() })].Gaps
	reported := toDuration(s.Episodes[0].OutWrites.Total)
	slack := 2 * toDuration(gaps.Resolution)
	for _, o := range gaps.List { // an outage starts with the first probe that was sent in it
		slack = max(slack, 2*toDuration(gaps.Resolution)+toDuration(o.Lag))
	}
	aboveFloor := longest > max(outage.ShortSilence, toDuration(max(gaps.Threshold, gaps.Floor))+slack)
	if aboveFloor && reported < longest-slack || reported > total+slack {
		t.Errorf("%s: the write downtime is %v, but the longest pause of the write probes is %v, and all waits add up to %v. The gaps are %+v",
			fault.Fault, reported, longest, total, gaps)
	}
	return reported
}

// wantFailover is [wantWritePause] for a fault that the remaining nodes must get over before it is healed.
func wantFailover(t *testing.T, dir string, s *analysis.Summary, least time.Duration) time.Duration {
	t.Helper()
	fault, writes := writeProbes(t, dir, s)
	if !slices.ContainsFunc(writes, func(w bench.Sample) bool { return w.Sent > fault.Injected && w.Done < fault.HealFrom }) {
		t.Errorf("%s: no failover: no write succeeded from %v until the fault was healed at %v", fault.Fault, fault.Injected, fault.HealFrom)
	}
	return wantWritePause(t, dir, s, least)
}

// writeProbes returns the only fault of a trial, and the write probes that succeeded.
func writeProbes(t *testing.T, dir string, s *analysis.Summary) (bench.Interval, []bench.Sample) {
	t.Helper()
	in, err := analysis.Load(resultdir.TrialPath(dir, s.Facts.Trial))
	if err != nil {
		t.Fatal(err)
	}
	if len(in.Faults) != 1 || in.Faults[0].Evidence == "" {
		t.Fatalf("want one fault that took effect, got %+v", in.Faults)
	}
	return in.Faults[0], slices.DeleteFunc(in.Samples, func(x bench.Sample) bool {
		return x.Class != bench.Probe || x.Kind != bench.Write || x.Outcome != bench.OK
	})
}
