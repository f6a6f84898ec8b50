package runner

import (
	"io"
	"path/filepath"
	"testing"

	"nines/analysis"
	"nines/bench/run/assembly"
	"nines/cmd/internal/console"
	"nines/cmd/internal/thresholdreport"
	"nines/results"
	"nines/testbed/support/clitest"
)

// TestRepeatingErasesNoFailure checks which invalid trials of a slice on a shared machine are kept.
func TestRepeatingErasesNoFailure(t *testing.T) {
	s := clitest.Scenario(t, "{systems: [etcd], "+crashes+"}")
	for _, c := range []struct {
		threshold string
		lost      int
		kept      bool
	}{{"leader_changes < 5", 0, false}, {"leader_changes < 5", 1, true}, {"leader_changes < 2", 0, true}, {"median(leader_changes) < 2", 0, true}} {
		run, err := results.Create(filepath.Join(t.TempDir(), "run"), results.Manifest{})
		if err != nil {
			t.Fatal(err)
		}
		err = thresholdreport.Run(t.Context(), io.Discard, thresholdreport.Options{Thresholds: []string{c.threshold}}, func(checks *thresholdreport.Checks) error {
			checks.Defer()
			if err := checks.Prepare(thresholdreport.PlanOf(s)); err != nil {
				return err
			}
			h := &scheduler{LockedRun: &LockedRun{Run: run, checks: checks}, show: console.NewDisplay(nil, true), queue: dispatcher{jobs: 2, limit: 2}}
			j := h.newJob(assembly.Plan(s)[0])
			if err := h.begin(t.Context(), j); err != nil {
				return err
			}
			clitest.FinishAll(t, run, []assembly.Trial{j.Trial})
			j.summary = analysis.Summary{
				Facts: clitest.TrialFacts(t, run.Dir(), j.Name), Verdict: analysis.VerdictOK, Writes: &analysis.Writes{Lost: c.lost},
				Gates: []analysis.Gate{{Name: analysis.GateLag, Scoped: true}}, Changes: new(3),
			}
			j.summary.Facts.Shared = &results.Sharing{Peak: 1}
			err := h.end(j)
			if kept := len(h.all) == 1; kept != c.kept {
				t.Errorf("%+v: kept is %t", c, kept)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
