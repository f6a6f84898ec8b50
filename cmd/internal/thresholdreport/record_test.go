package thresholdreport

import (
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/threshold"
	"nines/cmd/internal/exit"
	"nines/results"
)

func TestBegunRunKeepsItsThresholds(t *testing.T) {
	const ofScenario, breached, median = "throughput > 5op/s", "throughput > 50op/s", "throughput > 1"
	want := results.ThresholdFlags{Thresholds: []string{breached, "median(throughput) > 1op/s", "throughput > 2op/s"}}
	for name, c := range map[string]struct {
		manifest   results.Manifest
		file, text string
	}{
		"the manifest": {manifest: results.Manifest{ThresholdFlags: &results.ThresholdFlags{Thresholds: []string{breached}, FailOn: []string{median}}}},
		"earlier outcomes": {file: results.ThresholdsFile, text: `{"schema": 1, "results": [{"threshold": "regression test"}, {"threshold": "throughput > 5op/s"},
			{"threshold": "throughput > 50op/s"}, {"threshold": "throughput > 50op/s"}, {"threshold": "--fail-on 'throughput > 1'"}]}`},
		"an earlier slice": {results.Manifest{Slice: results.Slice{Index: 1, Count: 2}}, "deferred-thresholds.json",
			`{"schema": 1, "thresholds": ["throughput > 50op/s", "throughput(other) > 50op/s"], "fail_on": ["throughput > 1"]}`},
	} {
		run, err := results.Create(t.TempDir(), c.manifest)
		if err == nil && c.file != "" {
			err = os.WriteFile(run.Path(c.file), []byte(c.text), 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
		trial := summary("a", analysis.VerdictOK, 10)
		plan := Plan{Thresholds: []string{ofScenario}, Trials: []threshold.PlannedTrial{{Facts: trial.Facts}}, Begun: []*results.Run{run}}
		err = Run(t.Context(), io.Discard, Options{Thresholds: []string{"throughput > 2op/s"}}, func(checks *Checks) error {
			if err := checks.Prepare(plan); err != nil {
				return err
			}
			checks.Evaluate(run.Dir(), []analysis.Summary{trial})
			if got := checks.Flags(0); !reflect.DeepEqual(*got, want) || len(checks.results) != 4 {
				t.Errorf("%s: %d results of %+v, want 4 of %+v", name, len(checks.results), got, want)
			}
			return nil
		})
		if err != exit.Status(exit.Breached) {
			t.Errorf("%s: got %v, want a breach", name, err)
		}
	}
}

func TestMovedBaselineIsNamed(t *testing.T) {
	flags := &results.ThresholdFlags{Thresholds: []string{"throughput > baseline - 5%"}, Baseline: filepath.Join(t.TempDir(), "moved")}
	run, err := results.Create(t.TempDir(), results.Manifest{ThresholdFlags: flags})
	if err != nil {
		t.Fatal(err)
	}
	plan := Plan{Trials: []threshold.PlannedTrial{{Facts: results.Facts{System: "a"}}}, Begun: []*results.Run{run}}
	err = Run(t.Context(), io.Discard, Options{}, func(checks *Checks) error { return checks.Prepare(plan) })
	if err == nil || !strings.Contains(err.Error(), flags.Baseline) || !strings.Contains(err.Error(), "add --baseline") {
		t.Errorf("got %v", err)
	}
}
