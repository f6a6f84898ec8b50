package cmd

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"nines/bench/explore"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// sliceOf returns the command line of a slice, whose directory is below root.
func sliceOf(command []string, root string, index, count int) []string {
	return append(slices.Clone(command), "--slice", fmt.Sprintf("%d/%d", index, count), "--out", filepath.Join(root, fmt.Sprint(index)))
}

// contentsBelow returns the content and the time of every file.
func contentsBelow(t *testing.T, root string) map[string]string {
	t.Helper()
	files := make(map[string]string)
	err := filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		text, err := os.ReadFile(path)
		files[path] = info.ModTime().String() + string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// mergeUnchanged merges the slices below root, and checks that they stay as they are.
func mergeUnchanged(t *testing.T, want int, root, out string, flags ...string) (printed string) {
	t.Helper()
	before := contentsBelow(t, root)
	stdout, stderr := exitsWith(t, want, append([]string{"merge", root, "--out", out}, flags...)...)
	if !reflect.DeepEqual(before, contentsBelow(t, root)) {
		t.Error("the merge has changed a slice")
	}
	return joinWords(stderr + stdout)
}

// An interrupter cancels a command when it prints a text.
type interrupter struct {
	at     string
	cancel func()
}

func (w interrupter) Write(p []byte) (int, error) {
	if strings.Contains(string(p), w.at) {
		w.cancel()
	}
	return len(p), nil
}

func interruptAt(t *testing.T, text string, args ...string) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if code := execute(ctx, args, console.Terminal{In: strings.NewReader(""), Out: io.Discard, Err: interrupter{text, cancel}}); code != exit.Interrupted {
		t.Fatalf("%v: exit code %d, want an interruption", args, code)
	}
}

func TestSlicesOfASearch(t *testing.T) {
	clitest.Slow(t)
	dir := t.TempDir()
	whole, root, merged, junit := filepath.Join(dir, "whole"), filepath.Join(dir, "slices"), filepath.Join(dir, "merged"), filepath.Join(dir, "junit.xml")
	command := strings.Fields("explore --systems paxos,2pc --trials 14 --for 1h --faults kill,delay")
	exitsWith(t, exit.OK, append(command, "--out", whole)...)
	exitsWith(t, exit.OK, sliceOf(command, root, 1, 3)...)
	interruptAt(t, "2pc: searching", sliceOf(command, root, 2, 3)...)
	printed := mergeUnchanged(t, exit.Invalid, root, merged, "--junit", junit)
	for _, want := range []string{"Slice 3/3 is missing. Slice 2/3 did not finish.", "--trials 14 --faults kill,delay --slice 3/3", "--slice 2/3 --out " + root} {
		if !strings.Contains(printed, want) {
			t.Errorf("want %q in: %s", want, printed)
		}
	}
	if got := junitOutcomes(t, junit)["paxos: no finding"]; got != "error" {
		t.Errorf("the JUnit report has the incomplete search as %q", got)
	}
	wantFinished(t, sliceOf(command, root, 1, 3)...)
	for index := 2; index <= 3; index++ { // one is continued, and one is new
		exitsWith(t, exit.OK, sliceOf(command, root, index, 3)...)
	}
	mergeUnchanged(t, exit.OK, root, merged)
	if got, want := searchIn(t, merged).Coverage, searchIn(t, whole).Coverage; !reflect.DeepEqual(got, want) {
		t.Errorf("the slices covered %+v, want %+v", got, want)
	}
	exitsWith(t, exit.OK, "explore", "--resume", merged)
	exitsWith(t, exit.Usage, "merge", root, "--out", merged) // it would lose what a resumed search has added
}

func TestMergedFindingOutlivesItsSlices(t *testing.T) {
	clitest.Slow(t)
	root, merged := t.TempDir(), filepath.Join(t.TempDir(), "merged")
	command := strings.Fields("explore --systems broken-quorum --trials 3 --for 1h --shrink 0")
	for index := 1; index <= 4; index++ { // the last has no trial
		if _, errs, code := nines(t, sliceOf(command, root, index, 5)...); code != exit.Violation && code != exit.OK {
			t.Fatalf("slice %d: exit code %d: %s", index, code, errs)
		}
	}
	mergeUnchanged(t, exit.Violation, root, merged) // although a slice is missing
	if err := os.RemoveAll(root); err != nil {
		t.Fatal(err)
	}
	saved := filepath.Join(merged, "broken-quorum", wantFinding(t, merged, explore.Safety).Dir, explore.ScenarioFile)
	exitsWith(t, exit.Violation, "run", saved, "--out", filepath.Join(t.TempDir(), "run"))
}

func TestSlicesOfOtherSearchesAreRefused(t *testing.T) {
	messages := golden.Open(t)
	t.Chdir(t.TempDir())
	const search = "explore --systems paxos --trials 1 " // so the later slices are empty, and quick
	for _, args := range []string{"2/4 --out a", "3/4 --out seed --seed 2", "3/4 --out faults --faults kill", "3/4 --out for --for 5m", "3/4 --out build"} {
		exitsWith(t, exit.OK, strings.Fields(search+"--slice "+args)...)
	}
	text, err := os.ReadFile("build/explore.json")
	if err != nil {
		t.Fatal(err)
	}
	write(t, "build/explore.json", strings.Replace(string(text), `"nines": "`, `"nines": "v9`, 1))
	for _, args := range []string{
		"merge a seed", "merge a faults", "merge a for", "merge a --threshold lost_writes==0",
		search + "--slice 3/4 --out a", search + "--slice 2/4 --out a --first", "explore --resume a --slice 2/4",
	} {
		wantUsageError(t, messages, strings.Fields(args)...)
	}
	if _, errs := exitsWith(t, exit.Usage, "merge", "a", "build"); !strings.Contains(errs, "different builds") {
		t.Errorf("want the builds as the reason: %s", errs)
	}
}
