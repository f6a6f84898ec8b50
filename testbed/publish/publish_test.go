package main

import (
	"os"
	"path/filepath"
	"testing"
)

const root = "../.."

func TestPagesMatchResults(t *testing.T) {
	pages, err := generatePages(root)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range pages {
		got, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			t.Fatal(err)
		}
		if string(got) != want {
			t.Errorf("%s: a table differs from the published results: run make tables", name)
		}
	}
}

func TestExcerptKeepsMarks(t *testing.T) {
	r := parseReport(`## A
| system | time (95% CI) | other |
|:--|--:|--:|
| a \| b | ≥ 1 s | 2† |
- ≥ A lower bound.
- † Invalid.
- a definition
`)
	const want = "| system | time (95% CI) |\n|---|---:|\n| a \\| b | ≥ 1 s |\n\n- ≥ A lower bound.\n"
	if got := r.table("A", "system", "time").markdown(); got != want || r.err != nil {
		t.Errorf("got %q, %v: want %q", got, r.err, want)
	}
	if r.table("A", "renamed"); r.err == nil {
		t.Error("a missing column is no error")
	}
}

func TestOnlyCodeStartsPartsOver(t *testing.T) {
	for name, want := range map[string]bool{
		"README.md":                             false,
		"results/reference/balance/summary.csv": false,
		"chaos/parse_test.go":                   false,
		"results/run.go":                        true,
		"bench/scenario/builtin/balance.yaml":   true,
		"go.mod":                                true,
	} {
		if got := codeDigest("blob 1\t"+name) != codeDigest("blob 2\t"+name); got != want {
			t.Errorf("%s is code: %t, want %t", name, got, want)
		}
	}
}

func write(t *testing.T, name, text string) {
	t.Helper()
	if err := writeFile(name, []byte(text)); err != nil {
		t.Fatal(err)
	}
}

func TestIncompleteRunsAreRefused(t *testing.T) {
	const ended = `{"ended": "2026-01-01T00:00:00Z", `
	for manifest, complete := range map[string]bool{
		ended + `"trials": [{"state": "done"}]}`:                      true,
		ended + `"trials": [{"state": "done"}, {"state": "failed"}]}`: false,
		ended + `"trials": [{"state": "planned"}]}`:                   false,
		`{"trials": [{"state": "done"}]}`:                             false,
	} {
		dir := t.TempDir()
		write(t, filepath.Join(dir, "manifest.json"), manifest)
		if err := checkComplete(dir); (err == nil) != complete {
			t.Errorf("%s: %v", manifest, err)
		}
	}
}

// The build has no binary, so measuring again would fail.
func TestFinishedPartKeepsItsExitCode(t *testing.T) {
	b := build{dir: t.TempDir()}
	write(t, filepath.Join(b.dir, "a-"+digest(nil), finishedFile), "4")
	for _, accept := range []int{0, exitViolation, exitInvalid} {
		if _, err := b.measure(t.Context(), part{name: "a"}, accept); (err == nil) != (accept == exitInvalid) {
			t.Errorf("accepting %d: %v", accept, err)
		}
	}
}

func TestMissingFileKeepsWhatIsPublished(t *testing.T) {
	repository := t.TempDir()
	old := filepath.Join(repository, publishedDir, "a", "tables.md")
	write(t, old, "old")
	p := part{name: "a", files: []string{"tables.md"}}
	if err := p.publish(t.TempDir(), repository); err == nil || !exists(old) {
		t.Errorf("error %v, old file kept: %t", err, exists(old))
	}
}

func TestBoundKeepsOnlyAnIntervalBeyondIt(t *testing.T) {
	for cell, want := range map[string]string{
		"under 467 ms (0 to 358)":   "under 467 ms",
		"under 467 ms (0 to 22407)": "under 467 ms (0 to 22407)",
		"919 ms (0 to 1005)":        "919 ms (0 to 1005)",
	} {
		if got := withoutIdleInterval(cell); got != want {
			t.Errorf("%q became %q, want %q", cell, got, want)
		}
	}
}
