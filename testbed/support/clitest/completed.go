package clitest

import (
	"path/filepath"
	"testing"

	"nines/analysis"
	"nines/results"
	"nines/testbed/support/noise"
)

// The exit codes, as the manual gives them.
const exitOK, exitInvalid = 0, 4

// WantCompleted checks a command that recorded the results directory dir. It accepts success, and the exit
// code for invalid trials if every trial finished and machine noise is the only reason. output is shown if
// the check fails. For allowed, see [noise.Only].
func WantCompleted(t testing.TB, dir string, code int, output string, allowed ...string) {
	t.Helper()
	if code == exitOK {
		return
	}
	if code != exitInvalid {
		t.Fatalf("exit code %d:\n%s", code, output)
	}
	run, err := results.Open(dir)
	if err != nil {
		t.Fatalf("exit code %d, and no results: %v\n%s", code, err, output)
	}
	invalid := false
	for _, e := range run.Manifest().Trials {
		var s analysis.Summary
		if err := results.ReadTrialSummary(filepath.Join(dir, results.TrialsDir, e.Trial), &s); err != nil {
			t.Fatalf("trial %s is %s, and has no summary: %v\n%s", e.Trial, e.State, err, output)
		}
		invalid = invalid || !s.Valid
		if reasons := noise.Unexplained(&s, allowed...); len(reasons) > 0 {
			t.Fatalf("trial %s: %s\n%s", e.Trial, reasons[0], output)
		}
	}
	if !invalid {
		t.Fatalf("exit code %d, although every trial is valid:\n%s", code, output)
	}
}
