package main

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/analysis/episodes"
	"nines/cmd/nines/internal/clitest"
	"nines/cmd/nines/internal/exit"
	"nines/results"
)

// TestAgainst compares a virtual-time run with itself, and then with a copy that is labeled as real
// time. The second comparison must show no difference.
func TestAgainst(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "run")
	_, errs, code := nines(t, "run", "steady", "--systems", "single", "--time", "virtual", "--duration", "70s", "--rate", "50", "--seed", "4", "--out", dir,
		"--set", "faults=[{at: 5s, every: 10s, jitter: 1s, for: 2s, fault: kill(leader)}]")
	if code != exit.OK {
		t.Fatalf("exit code %d, want 0:\n%s", code, errs)
	}
	set, err := episodes.Read(filepath.Join(dir, results.EpisodesFile))
	if err != nil {
		t.Fatal(err)
	}
	if len(set.Groups) != 1 || set.Groups[0].Out.N != 7 || set.Groups[0].Out.Some.Count != 7 || set.Groups[0].For != 2000 || !set.Groups[0].Virtual {
		t.Fatalf("%+v: want 7 episodes of 2 s, all with an outage", set.Groups)
	}
	if m := set.Groups[0].Out.Median.Value; m < 1990 || m > 2500 {
		t.Errorf("the median outage is %v ms, want 1990 to 2500, because the only node was down for 2 s", m)
	}

	out, errs, code := nines(t, "report", dir, "--against", dir)
	if code != exit.OK || !strings.Contains(out, "No fault was injected in both") {
		t.Errorf("against itself: exit code %d, want 0 and a note that no fault was injected in both: %s\n%s", code, errs, out)
	}

	other := t.TempDir()
	manifest, err := os.ReadFile(filepath.Join(dir, results.ManifestFile))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(other, results.ManifestFile), manifest, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, errs, code = nines(t, "report", dir, "--against", other); code != exit.Usage || !strings.Contains(errs, "run nines report on its directory to create it") {
		t.Errorf("against a run without episodes.json: exit code %d, want %d and the advice to run nines report: %s", code, exit.Usage, errs)
	}
	set.Groups[0].Virtual = false
	if err := set.Write(filepath.Join(other, results.EpisodesFile)); err != nil {
		t.Fatal(err)
	}
	before := contents(t, dir)
	out, errs, code = nines(t, "report", dir, "--against", other)
	if code != exit.OK || strings.Count(out, "Real time compared with virtual time") != 1 || !strings.Contains(out, "0 (") {
		t.Errorf("against a measured run: exit code %d, want 0 and one comparison without a difference: %s\n%s", code, errs, out)
	}
	for _, file := range []string{results.TablesFile, results.ReportFile} {
		got := contents(t, dir)[file]
		if !strings.Contains(got, "Real time compared with virtual time") || !strings.Contains(got, "includes the episodes of "+filepath.Base(other)) {
			t.Errorf("%s lacks the comparison with the other run", file)
		}
	}
	if _, errs, code = nines(t, "report", dir, "-q"); code != exit.OK || !maps.Equal(contents(t, dir), before) {
		t.Errorf("report without --against: exit code %d, want 0 and the same files as before the comparison: %s", code, errs)
	}
}
