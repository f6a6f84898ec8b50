package cmd

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/analysis/episodes"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// TestReportAgain compares a virtual-time run with itself, and then with a copy that is labeled as real time,
// which must show no difference. Without --against, its summaries and its recorded data then give the same
// files as the run.
func TestReportAgain(t *testing.T) {
	clitest.Slow(t)
	messages := golden.Open(t)
	dir := filepath.Join(t.TempDir(), "run")
	exitsWith(t, exit.OK, "run", "steady", "--systems", "single", "--time", "virtual", "--duration", "70s", "--rate", "50", "--seed", "4", "--out", dir,
		"--set", "faults=[{at: 5s, every: 10s, jitter: 1s, for: 2s, fault: kill(leader)}]")
	first := derivedFiles(t, dir)
	var set episodes.Set
	if err := results.ReadJSON(filepath.Join(dir, results.EpisodesFile), "set of episodes", &set); err != nil {
		t.Fatal(err)
	}
	if len(set.Groups) != 1 || set.Groups[0].Downtime().N != 7 || set.Groups[0].Downtime().Some.Count != 7 || set.Groups[0].For != 2000 || !set.Groups[0].Virtual {
		t.Fatalf("%+v: want 7 episodes of 2 s, all with an outage", set.Groups)
	}
	if m := set.Groups[0].Downtime().Median.Value; m < 1990 || m > 2500 {
		t.Errorf("the median outage is %v ms, want 1990 to 2500, because the only node was down for 2 s", m)
	}

	out, _ := exitsWith(t, exit.OK, "report", dir, "--against", dir)
	messages.Check(t, "against itself", golden.Words(out))

	other := filepath.Join(t.TempDir(), "other-run")
	if err := os.CopyFS(other, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	editFacts(t, resultdir.TrialPath(other, "single-1"), func(f *results.Facts) { f.Virtual = false })
	out, _ = exitsWith(t, exit.OK, "report", dir, "--against", other)
	if !strings.Contains(out, "0 (") {
		t.Errorf("against a measured run: want no difference:\n%s", out)
	}
	messages.Check(t, "against a measured run", golden.Words(out))
	for _, file := range []string{results.TablesFile, results.ReportFile} {
		if !strings.Contains(derivedFiles(t, dir)[file], "other-run") {
			t.Errorf("%s lacks the comparison with the other run", file)
		}
	}
	if err := os.RemoveAll(filepath.Join(other, results.TrialsDir)); err != nil {
		t.Fatal(err)
	}
	wantUsageError(t, messages, "report", dir, "--against", other) // its episodes.json does not stand in for them

	for _, from := range []string{"summaries", "records"} {
		if from == "records" {
			if err := os.Remove(filepath.Join(resultdir.TrialPath(dir, "single-1"), results.TrialSummaryFile)); err != nil {
				t.Fatal(err)
			}
		}
		exitsWith(t, exit.OK, "report", dir, "-q")
		again := derivedFiles(t, dir)
		for name, text := range first {
			if again[name] != text {
				t.Errorf("%s differs when it is made from the %s", name, from)
			}
		}
		if len(again) != len(first) {
			t.Errorf("%d files are made from the %s, want %d", len(again), from, len(first))
		}
	}
}

// derivedFiles returns the contents of the files of a results directory, outside the directories of its trials.
func derivedFiles(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := contents(t, dir)
	maps.DeleteFunc(files, func(name, _ string) bool { return strings.HasPrefix(name, results.TrialsDir) })
	return files
}
