package explore

import (
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/threshold"
	"nines/bench/run/protocols"
	"nines/results"
)

func TestRegressions(t *testing.T) {
	passed, failed, unknown := results.Regression{}, results.Regression{Finding: "a stale read"}, results.Regression{Inconclusive: "unread keys"}
	for _, c := range []struct {
		trials []results.Regression
		want   threshold.Status
	}{
		{[]results.Regression{passed}, threshold.Pass},
		{[]results.Regression{passed, unknown, passed}, threshold.Pass},
		{[]results.Regression{passed, unknown}, threshold.Inconclusive},
		{[]results.Regression{passed, passed, unknown, failed}, threshold.Fail},
	} {
		all := []analysis.Summary{{Facts: results.Facts{System: "a measurement"}}}
		for _, r := range c.trials {
			all = append(all, analysis.Summary{Facts: results.Facts{System: "a", Regression: &r}})
		}
		if got := Regressions(all); len(got) != 1 || got[0].Status != c.want {
			t.Errorf("%+v: %+v, want the status %v", c.trials, got, c.want)
		}
	}
}

func TestRareFindingsGetMoreRuns(t *testing.T) {
	for _, c := range []struct {
		system  string
		finding Finding
		want    int
	}{
		{"raft", Finding{Deterministic: true, Runs: 3, Reproduced: 3}, 1},
		{"hashiraft", Finding{Runs: 10, Reproduced: 10}, 20},
		{"etcd", Finding{Runs: 10, Reproduced: 10}, 5},
		{"etcd", Finding{Runs: 10, Reproduced: 5}, 16},
		{"etcd", Finding{Runs: 10, Reproduced: 1}, 30},
	} {
		if got := spaceOf(t, c.system).regressionRuns(&c.finding); got != c.want {
			t.Errorf("%s, %d of %d: %d runs, want %d", c.system, c.finding.Reproduced, c.finding.Runs, got, c.want)
		}
	}
}

func TestSafetyOnlyIgnoresALackOfProgress(t *testing.T) {
	s := spaceOf(t, "raft", "regression: {safety_only: on}")
	p := s.Typical()
	p.Duration, p.Faults = 40*time.Second, []Fault{{At: time.Second, For: 38 * time.Second, Parts: []string{"one-way(rest -> leader)"}}}
	o, err := NewMemory(protocols.All(), nil).Run(t.Context(), Job{Scenario: s.Scenario(p)})
	if err != nil || len(o.Symptoms) != 1 || o.Violation() != nil || o.Symptoms[0].Allowed != OnlySafety || o.Inconclusive != "" {
		t.Errorf("%v: %+v", err, o)
	}
	if crash := Crashed("a panic", s.options.Scenario.Regression); crash.Violation() != nil || crash.Coverage.Inconclusive != 1 {
		t.Errorf("a crash must leave the trial without a verdict: %+v", crash)
	}
}
