package cmd

import (
	"context"
	"html"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench/run/setup"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
	"nines/testbed/support/noise"
)

// TestInterruptedWhileReading resumes a complete run and interrupts it while it reloads the trials. The
// report and the run's end time must not change.
func TestInterruptedWhileReading(t *testing.T) {
	t.Parallel()
	run, plan := plannedRun(t, "--systems", "null,single")
	dir := run.Dir()
	clitest.FinishAll(t, run, plan)
	if err := run.End(time.Now()); err != nil {
		t.Fatal(err)
	}
	summary := run.Path(results.SummaryFile)
	write(t, summary, "of both")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	show := &clitest.Tripwire{After: dir, Call: cancel} // the outline ends with the directory, and the first trial is read next
	code := execute(ctx, []string{"run", "--resume", dir}, console.Terminal{In: strings.NewReader(""), Out: show, Err: show})
	if code != exit.Interrupted || show.Call != nil {
		t.Errorf("exit code %d; interrupted: %t: %s", code, show.Call == nil, show.Text.String())
	}
	golden.Open(t).Check(t, "output", joinWords(show.Text.String()))
	if b, err := os.ReadFile(summary); string(b) != "of both" {
		t.Errorf("%v: the report is now\n%s", err, b)
	}
	if again, err := results.Open(dir); err != nil || again.Manifest().Ended == nil {
		t.Errorf("%v: the run that had ended has not any more", err)
	}
}

// TestResumeAfterReboot resumes a run whose trial is marked as running but has no process, as after a
// reboot. A different kernel is accepted, announced, and recorded in the manifest and the report.
func TestResumeAfterReboot(t *testing.T) {
	clitest.Slow(t)
	run, all := plannedRun(t, "--systems", "null,single")
	dir := run.Dir()
	clitest.FinishAll(t, run, all[:1])
	files, err := run.Begin(all[1].Name, all[1].Label, 1)
	if err != nil {
		t.Fatal(err)
	}
	disk := filepath.Join(files.Dir(), setup.DisksDir, "n1")
	if err := os.MkdirAll(disk, 0o755); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(disk, "log"), "half a")
	if got := clitest.TrialStates(t, dir); got != "null-1 done, single-1 running" || !clitest.Exists(resultdir.TrialPath(dir, "single-1.partial")) {
		t.Fatalf("trials: %s", got)
	}
	text, err := os.ReadFile(run.Path(results.ManifestFile))
	if err != nil {
		t.Fatal(err)
	}
	before := strings.Replace(string(text), `"kernel": "`, `"kernel": "0-before-`, 1)
	write(t, run.Path(results.ManifestFile), before)

	_, errs, code := nines(t, "run", "--resume", dir)
	if code != exit.Invalid { // the trial that FinishAll recorded has one request
		t.Fatalf("exit code %d, want %d:\n%s", code, exit.Invalid, errs)
	}
	var resumed analysis.Summary
	if err := results.ReadTrialSummary(resultdir.TrialPath(dir, "single-1"), &resumed); err != nil {
		t.Fatal(err)
	}
	noise.Only(t, &resumed)
	if got := clitest.TrialStates(t, dir); got != "null-1 done, single-1 done" {
		t.Errorf("trials: %s", got)
	}
	if got := reported(t, dir); got != "null-1, single-1" {
		t.Errorf("reported: %s", got)
	}
	if f := clitest.TrialFacts(t, dir, "single-1"); f.Failure != "" || f.Offered == 0 {
		t.Errorf("%+v", f)
	}
	clitest.WantNoLeftovers(t, dir)
	if before == string(text) {
		t.Skip("this platform does not report its kernel version")
	}
	again, err := results.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	m := again.Manifest()
	if len(m.Kernels) != 1 || !strings.HasPrefix(m.Machine.Kernel, "0-before-"+m.Kernels[0].Release) || !m.Kernels[0].Since.Equal(m.Resumed[0]) {
		t.Errorf("kernels %+v after %s, resumed %v", m.Kernels, m.Machine.Kernel, m.Resumed)
	}
	warnings := m.Warnings()
	i := slices.IndexFunc(warnings, func(w string) bool { return strings.Contains(w, "0-before-") })
	if i < 0 {
		t.Fatalf("no warning names the first kernel: %q", warnings)
	}
	written := contents(t, dir)
	for what, text := range map[string]string{"it": errs, results.TablesFile: written[results.TablesFile], results.ReportFile: html.UnescapeString(written[results.ReportFile])} {
		if !strings.Contains(strings.ToLower(joinWords(text)), strings.ToLower(warnings[i])) {
			t.Errorf("%s does not say that there were two kernels:\n%.1500s", what, text)
		}
	}
}
