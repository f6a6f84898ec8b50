package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/cmd/nines/internal/clitest"
	"nines/cmd/nines/internal/exit"
	"nines/results"
)

// runScenario runs a scenario with one system, and returns the summary of its trial.
func runScenario(t *testing.T, text, trial string) (s analysis.Summary, dir, output string, code int) {
	t.Helper()
	file, dir := filepath.Join(t.TempDir(), "scenario.yaml"), filepath.Join(t.TempDir(), "out")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	out, progress, code := nines(t, "run", file, "--out", dir)
	output = strings.Join(strings.Fields(progress+out), " ")
	if err := results.ReadTrialSummary(filepath.Join(dir, results.TrialsDir, trial), &s); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	return s, dir, output, code
}

// A fault after 200 ms leaves too short a baseline, so both attempts are invalid on any machine.
func TestRestartsAnInvalidTrialOnce(t *testing.T) {
	clitest.Slow(t)
	const scenario = `{systems: [single], disk: {kind: memory}, warmup: 100ms, duration: 500ms, load: {rate: 1000},
  faults: [{at: 200ms, for: 50ms, fault: kill(n1)}], restart_invalid: `
	for setting, restarts := range map[string]int{"on": 1, "off": 0} {
		s, dir, output, code := runScenario(t, scenario+setting+"}", "single-1")
		if code != exit.Invalid || strings.Count(output, "restarting it once") != restarts {
			t.Errorf("%s: exit code %d\n%s", setting, code, output)
		}
		if strings.Count(output, "nines restarted 1 trial of single,") != restarts {
			t.Errorf("%s: the summary does not report %d restarts\n%s", setting, restarts, output)
		}
		kept := clitest.Exists(filepath.Join(dir, results.TrialsDir, "single-1", results.FirstAttemptDir, results.SamplesFile))
		if want := restarts == 1; slices.Contains(s.Facts.Restarted, "healthy baseline") != want || kept != want {
			t.Errorf("%s: restarted for %q, first attempt kept: %v", setting, s.Facts.Restarted, kept)
		}
	}
}

// TestTimedOutTransferIsAResult checks that a leadership transfer to a lagging follower is reported as
// failed, with write downtime, in a valid trial. The faults target roles because etcdraft elects its
// first leader at random.
func TestTimedOutTransferIsAResult(t *testing.T) {
	clitest.Slow(t)
	s, _, output, code := runScenario(t, `{systems: [etcdraft], time: virtual, duration: 13s, load: {rate: 50}, faults: [
  {at: 3s, for: 9s, fault: append-loss(follower)}, {at: 5s, for: 1s, fault: transfer-leader(lagging)}]}`, "etcdraft-1")
	if e := &s.Episodes[1]; code != exit.OK || !s.Valid || !e.Failed || e.OutWrites.Total < 900 || e.OutWrites.Total > 1200 {
		t.Errorf("exit code %d, failed %v, write downtime %v ms\n%s", code, e.Failed, e.OutWrites.Total, output)
	}
	if !strings.Contains(output, "Failed: transfer-leader(lagging) did not complete") {
		t.Errorf("the summary does not show the failed transfer\n%s", output)
	}
}
