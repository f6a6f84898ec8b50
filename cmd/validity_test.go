package cmd

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/cmd/internal/exit"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// runScenario runs a scenario with one system, and returns the summary of its trial.
func runScenario(t *testing.T, text, trial string) (s analysis.Summary, dir, out, progress string, code int) {
	t.Helper()
	file, dir := filepath.Join(t.TempDir(), "scenario.yaml"), filepath.Join(t.TempDir(), "out")
	write(t, file, text)
	out, progress, code = nines(t, "run", file, "--out", dir)
	if err := results.ReadTrialSummary(filepath.Join(dir, results.TrialsDir, trial), &s); err != nil {
		t.Fatalf("%v\n%s", err, progress)
	}
	return s, dir, out, progress, code
}

// A fault after 200 ms leaves too short a baseline, so both attempts are invalid on any machine.
func TestRestartsAnInvalidTrialOnce(t *testing.T) {
	clitest.Slow(t)
	const scenario = `{systems: [single], disk: {kind: memory}, warmup: 100ms, duration: 500ms, load: {rate: 1000},
  faults: [{at: 200ms, for: 50ms, fault: kill(n1)}], thresholds: [goodput_recovery < 1h], restart_invalid: `
	for setting, restarts := range map[string]int{"on": 1, "off": 0} {
		s, dir, _, progress, code := runScenario(t, scenario+setting+"}", "single-1")
		// The line about a restart names the failed check, and so does the line with the outcome.
		if code != exit.Invalid || strings.Count(joinWords(progress), "healthy baseline") != restarts+1 {
			t.Errorf("%s: exit code %d\n%s", setting, code, progress)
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
	s, _, output, _, code := runScenario(t, `{systems: [etcdraft], time: virtual, seed: 1, duration: 13s, load: {rate: 50}, faults: [
  {at: 3s, for: 9s, fault: append-loss(follower)}, {at: 5s, for: 1s, fault: transfer-leader(lagging)}]}`, "etcdraft-1")
	if e := &s.Episodes[1]; code != exit.OK || !s.Valid || !e.Failed || e.OutWrites.Total < 900 || e.OutWrites.Total > 1200 {
		t.Errorf("exit code %d, failed %v, write downtime %v ms\n%s", code, e.Failed, e.OutWrites.Total, output)
	}
	if !strings.Contains(output, "transfer-leader(lagging)") {
		t.Errorf("the summary does not show the failed transfer\n%s", output)
	}
	golden.Open(t).Check(t, "summary", output)
}
