package cmd

import (
	"archive/zip"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/analysis/scorecard"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/internal/testenv"
	"nines/results"
)

// pack replaces a directory with a zip archive.
func pack(t *testing.T, dir string) {
	t.Helper()
	f, err := os.Create(dir + ".zip")
	if err != nil {
		t.Fatal(err)
	}
	w := zip.NewWriter(f)
	if err := errors.Join(w.AddFS(os.DirFS(dir)), w.Close(), f.Close(), os.RemoveAll(dir)); err != nil {
		t.Fatal(err)
	}
}

// replaceDir puts a copy of from in place of dir, or nothing if from is empty.
func replaceDir(t *testing.T, dir, from string) {
	t.Helper()
	err := os.RemoveAll(dir)
	if from != "" {
		err = errors.Join(err, os.CopyFS(dir, os.DirFS(from)))
	}
	if err != nil {
		t.Fatal(err)
	}
}

func wantPrinted(t *testing.T, printed string, all ...string) {
	t.Helper()
	for _, want := range all {
		if !strings.Contains(joinWords(printed), want) {
			t.Errorf("want %q in:\n%s", want, printed)
		}
	}
}

func TestAttemptsAtASliceOfARun(t *testing.T) {
	testenv.Slow(t)
	t.Chdir(t.TempDir())
	write(t, "s.yaml", `{systems: [raft], time: virtual, duration: 8s, repeat: 2, load: {rate: 300}, probes: {rate: 20},
  faults: [{at: 2s, for: 5s, fault: kill(leader)}]}`)
	for _, out := range []string{"in/z", "in/a"} { // the names do not decide which is the earlier
		wantCode(t, exit.OK, "run", "s.yaml", "--slice", "1/1", "--out", out, "--threshold", "write_downtime < 4s")
	}
	wantCode(t, exit.OK, "run", "s.yaml", "--set", "faults[0].fault=kill(all)", "--out", "slow")
	wantCode(t, exit.Invalid, "run", "s.yaml", "--set", "faults[0].at=0s", "--out", "early")
	const good, slow, invalid = "in/a/trials/raft-1", "slow/trials/raft-1", "early/trials/raft-1"
	const deleted = "deleted after it had finished"
	replaceDir(t, "good", good)
	for _, c := range []struct {
		first, second string // the trial raft-1 of each attempt, or "" if it did not finish
		code          int
		used          string
	}{
		{"good", "good", exit.OK, "attempt 1 (in/z): used for raft-1 and raft-2 slice 1/1, attempt 2 (in/a): not used"},
		{"", "good", exit.OK, "attempt 1 (in/z): used for raft-2 slice 1/1, attempt 2 (in/a): used for raft-1"},
		{invalid, "good", exit.OK, "attempt 2 (in/a): used for raft-1"},
		{invalid, "", exit.Invalid, "attempt 2 (in/a): not used"},
		{"", "", exit.Invalid, "nines run --resume in/a"},
		{deleted, "good", exit.Usage, "attempt 1 at slice 1/1 (in/z) may have had a failure"},
		{"good", slow, exit.Breached, "attempt 2 (in/a): used for raft-1 (a breach of 'write_downtime < 4s')"},
		{slow, "good", exit.Breached, "attempt 1 (in/z): used for raft-1 (a breach of 'write_downtime < 4s') and raft-2"},
	} {
		for dir, from := range map[string]string{"in/z": c.first, "in/a": c.second} {
			state := results.Done
			switch from {
			case "":
				state = results.Planned
			case deleted:
				from = ""
			}
			replaceDir(t, resultdir.TrialPath(dir, "raft-1"), from)
			editJSON(t, filepath.Join(dir, results.ManifestFile), func(m *results.Manifest) { m.Trials[0].State = state })
		}
		before := fingerprints(t, "in")
		wantPrinted(t, wantCode(t, c.code, "merge", "in/a", "in/z", "--out", t.TempDir()), c.used)
		if !maps.Equal(before, fingerprints(t, "in")) {
			t.Errorf("%+v: the slices have changed", c)
		}
	}

	wantCode(t, exit.Breached, "merge", "in/z", "--out", "merged")
	replaceDir(t, "in/z2", "in/z")
	pack(t, "in/z")
	pack(t, "in")
	wantPrinted(t, wantCode(t, exit.Breached, "merge", "in.zip", "--out", "merged"),
		"attempt 1 (in.zip/z.zip): used for raft-1", "a copy of attempt 1 (in.zip/z2): not used", "worst of 2 injections")
}

func TestAttemptsAtASliceOfAScorecard(t *testing.T) {
	testenv.Slow(t)
	t.Chdir(t.TempDir())
	command := strings.Fields("scorecard --quick --set faults[0].episodes=1 --set faults[0].for=4s --slice 1/1 --systems")
	wantCode(t, exit.OK, append(command, "raft", "--out", "in/1")...)
	wantCode(t, exit.OK, "merge", "in", "--out", "one")
	replaceDir(t, "in/2", "in/1")
	editJSON(t, "in/2/"+scorecard.File, func(c *scorecard.Card) { c.Started = c.Started.AddDate(0, 0, 1) })
	editJSON(t, "in/1/"+scorecard.File, func(c *scorecard.Card) { c.Slices[0].Complete = false })
	step := filepath.Join("in/1/raft", scorecard.FaultStep)
	editJSON(t, filepath.Join(step, results.ManifestFile), func(m *results.Manifest) { m.Ended = nil })
	wantPrinted(t, mergeUnchanged(t, exit.OK, "in", "two"), "attempt 2 (in/2): used for raft/faults")
	if one, two := textOf(t, "one", scorecard.FaultsCSV), textOf(t, "two", scorecard.FaultsCSV); one != two {
		t.Errorf("two attempts give\n%s\nand one gives\n%s", two, one)
	}

	wantCode(t, exit.Violation, append(command, "broken-quorum", "--out", "broken")...)
	replaceDir(t, step, filepath.Join("broken/broken-quorum", scorecard.FaultStep))
	editJSON(t, filepath.Join(step, results.ManifestFile), func(m *results.Manifest) { m.Ended = nil })
	wantPrinted(t, mergeUnchanged(t, exit.Violation, "in", "two"), "raft/faults (a violation", "slice 1/1 did not finish")
}

func TestAttemptsAtASliceOfASearch(t *testing.T) {
	testenv.Slow(t)
	t.Chdir(t.TempDir())
	wantCode(t, exit.Violation, strings.Fields("explore --systems broken-quorum --trials 3 --for 1h --shrink 0 --slice 1/1 --out in/1")...)
	want := searchIn(t, "in/1")
	replaceDir(t, "in/2", "in/1")
	editJSON(t, "in/1/explore.json", func(r *map[string]any) { (*r)["slices"].([]any)[0].(map[string]any)["complete"] = false })
	editJSON(t, "in/2/explore.json", func(r *map[string]any) {
		(*r)["started"] = "2100-01-01T00:00:00Z"
		search := (*r)["searches"].([]any)[0].(map[string]any)
		search["findings"], search["symptoms"] = nil, nil
	})
	pack(t, "in/1")
	wantPrinted(t, mergeUnchanged(t, exit.Violation, "in", "merged"), "attempt 1 (in/1.zip): used for its findings", "attempt 2 (in/2): used for its trials")
	if got := searchIn(t, "merged"); got.Started != want.Started || len(got.Findings) != len(want.Findings) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
