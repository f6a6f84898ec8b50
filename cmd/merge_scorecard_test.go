package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/analysis/scorecard"
	"nines/cmd/internal/exit"
	"nines/internal/testenv"
	"nines/results"
)

func TestSlicesOfAScorecard(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	dir := t.TempDir()
	command := strings.Fields("scorecard --quick --systems paxos,raft,2pc --set faults[0].episodes=1 --set faults[0].for=4s")
	whole := filepath.Join(dir, "whole")
	_, _, code := nines(t, append(command, "--out", whole)...)
	wantWhole := func(merged string) {
		for _, file := range []string{scorecard.SystemsCSV, scorecard.FaultsCSV} {
			want, err := os.ReadFile(filepath.Join(whole, file))
			if got, _ := os.ReadFile(filepath.Join(merged, file)); err != nil || string(got) != string(want) {
				t.Errorf("%s of %s (%v):\n%s\nwant:\n%s", file, merged, err, got, want)
			}
		}
	}

	root, merged := filepath.Join(dir, "slices"), filepath.Join(dir, "merged")
	exitsWith(t, exit.OK, sliceOf(command, root, 1, 4)...)
	interruptAt(t, "trials in virtual time", sliceOf(command, root, 2, 4)...)
	printed := mergeUnchanged(t, exit.Invalid, root, merged)
	if !strings.Contains(printed, "Slices 3/4, 4/4 are missing. Slice 2/4 did not finish. There are no results for paxos and raft.") {
		t.Errorf("want the gaps in: %s", printed)
	}
	exitsWith(t, exit.Usage, sliceOf(append(command, "--seed", "7"), root, 2, 4)...)
	wantFinished(t, sliceOf(command, root, 1, 4)...)
	for index := 2; index <= 4; index++ { // one is continued, one is new, and one is empty
		exitsWith(t, exit.OK, sliceOf(command, root, index, 4)...)
	}
	if pages, _ := filepath.Glob(filepath.Join(root, "*", scorecard.PageFile)); pages != nil {
		t.Errorf("slices have pages of their own: %v", pages)
	}
	mergeUnchanged(t, code, root, merged)
	if err := os.RemoveAll(root); err != nil {
		t.Fatal(err)
	}
	exitsWith(t, code, "report", merged)
	wantWhole(merged)

	for count := 1; count <= testenv.Seeds(0, 7); count++ {
		root, merged := filepath.Join(dir, fmt.Sprint("slices-", count)), filepath.Join(dir, fmt.Sprint("merged-", count))
		for index := 1; index <= count; index++ {
			exitsWith(t, exit.OK, sliceOf(command, root, index, count)...)
		}
		mergeUnchanged(t, code, root, merged)
		wantWhole(merged)
	}
}

func TestUnfinishedStepKeepsItsViolation(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	root, merged := t.TempDir(), t.TempDir()
	command := strings.Fields("scorecard --quick --systems broken-quorum --set faults[0].episodes=1 --set faults[0].for=4s")
	exitsWith(t, exit.Violation, sliceOf(command, root, 1, 1)...)
	manifests, _ := filepath.Glob(filepath.Join(root, "1", "broken-quorum", "*", results.ManifestFile))
	if len(manifests) == 0 {
		t.Fatal("the slice has no step")
	}
	for _, path := range manifests {
		editJSON(t, path, func(m *results.Manifest) { m.Ended = nil })
	}
	if printed := mergeUnchanged(t, exit.Violation, root, merged); !strings.Contains(printed, "broken-quorum violated") {
		t.Errorf("want the violation in: %s", printed)
	}
}

func TestSlicesOfAScorecardDoNotShareSSHHosts(t *testing.T) {
	args := strings.Fields("scorecard --systems etcd --set host=ssh --set hosts=[127.0.0.1,127.0.0.2,127.0.0.3] --dry-run")
	if out, _ := exitsWith(t, exit.OK, args...); strings.Contains(out, "--slice") {
		t.Errorf("the dry run suggests slices: %s", out)
	}
	if _, errs := exitsWith(t, exit.Usage, append(args, "--slice", "2/3")...); !strings.Contains(errs, "the same SSH hosts") {
		t.Errorf("want the hosts as the reason: %s", errs)
	}
}

// No scheduled fault shows this bug. The other slice has the steps in real time.
func TestScorecardFindsAPlantedBug(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	root, merged := t.TempDir(), t.TempDir()
	command := strings.Fields("scorecard --systems broken-commit --set faults[0].episodes=1 --set faults[0].for=4s")
	exitsWith(t, exit.Violation, sliceOf(command, root, 2, 2)...)
	if printed := mergeUnchanged(t, exit.Violation, root, merged); !strings.Contains(printed, "The search of broken-commit has a finding") {
		t.Errorf("want the finding in: %s", printed)
	}
}
