// Package resultdirtest creates results directories for tests.
package resultdirtest

import (
	"path/filepath"
	"testing"

	"nines/bench/scenario"
	"nines/cmd/internal/resultdir"
	"nines/results"
)

// NewRun creates the results directory of a scenario, with all trials planned.
func NewRun(t *testing.T, s *scenario.Scenario) (run *results.Run, undo func() bool) {
	t.Helper()
	run, undo, err := resultdir.CreatePlanned(filepath.Join(t.TempDir(), "run"), s, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return run, undo
}
