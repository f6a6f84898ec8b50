package analysis

import (
	"slices"
	"testing"
	"time"

	"nines/analysis/internal/recordtest"
	"nines/results"
)

const gateShared = "shared machine"

func TestSharedTrialHasDowntime(t *testing.T) {
	s := Analyze(recordtest.Sharing(recordtest.FailoverTrial(3*time.Second)), Options{})
	if !s.Valid || !gateOf(t, s.Gates, gateShared).Warn || !(s.Gaps.Max > 2900) || s.FailedFromContention() != nil {
		t.Errorf("longest outage %v ms, with the checks %+v", s.Gaps.Max, s.Gates)
	}
}

// Servers that wait for a CPU have outages of their own, although the load generator keeps its schedule.
func TestSharedTrialOnSaturatedCPUsIsInvalid(t *testing.T) {
	in := recordtest.Sharing(recordtest.FailoverTrial(3 * time.Second))
	in.Facts.Usage = &results.Usage{Cores: 2, Machine: &results.Noise{Cores: 2, Stalled: in.Facts.Duration * 9 / 10}}
	if s := Analyze(in, Options{}); s.Valid || !slices.Equal(s.FailedFromContention(), []string{gateShared}) {
		t.Errorf("valid: %t, repeated for %q", s.Valid, s.FailedFromContention())
	}
}

func TestFailedFromContention(t *testing.T) {
	late := recordtest.StallGenerator(recordtest.FailoverTrial(3*time.Second), 0, 40*time.Second)
	if alone := Analyze(late, Options{}); alone.Valid || alone.FailedFromContention() != nil {
		t.Errorf("a trial that ran alone is repeated for %q", alone.FailedFromContention())
	}
	s := Analyze(recordtest.Sharing(late), Options{})
	if !slices.Contains(s.FailedFromContention(), GateLag) {
		t.Errorf("a shared trial with late requests is repeated for %q", s.FailedFromContention())
	}
	violated, ended := s, s
	violated.Verdict, ended.Facts.Failure = VerdictIllegal, "read back: no leader"
	if violated.FailedFromContention() != nil || ended.FailedFromContention() != nil {
		t.Error("a violation, or a failure after the fault, would be replaced by another attempt")
	}
	ended.Facts.Usage = &results.Usage{Machine: &results.Noise{Stalled: ended.Facts.Duration}}
	if ended.FailedFromContention() == nil {
		t.Error("a failure on saturated CPUs is kept")
	}
}

// A trial with episodes is short if its failover was quick, so repeating it for too few requests would select
// for long downtimes.
func TestShortSharedTrialIsKept(t *testing.T) {
	s := Analyze(recordtest.Sharing(recordtest.FailoverTrial(3*time.Second)), Options{})
	s.Facts.Usage = &results.Usage{Machine: &results.Noise{Stalled: s.Facts.Duration}}
	s.Gates = []Gate{{Name: GateEnough, Scoped: true}}
	if checks := s.FailedFromContention(); checks != nil {
		t.Errorf("the trial is repeated for %q", checks)
	}
}
