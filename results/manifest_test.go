package results

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"nines/testbed/support/golden"
)

// A complete trial is kept even if the manifest cannot be written, and a resumed run finds it.
func TestFinishWithoutManifestUpdate(t *testing.T) {
	messages := golden.Open(t)
	run := newRun(t)
	trial, err := run.Begin("etcdraft-1", "etcdraft", 1)
	if err != nil {
		t.Fatal(err)
	}
	at := run.Path(ManifestFile)
	if err := errors.Join(os.Rename(at, at+".aside"), os.MkdirAll(filepath.Join(at, "in the way"), 0o755)); err != nil {
		t.Fatal(err)
	}
	dir, err := trial.Finish(Facts{Failure: "panic"}, nil, nil)
	if err == nil {
		t.Fatal("no error")
	}
	step, _, _ := strings.Cut(err.Error(), ": ") // the rest is the operating system's
	golden.Check(t, messages, "error", step, "etcdraft-1")
	if rec, err := ReadTrial(dir); err != nil || rec.Facts.Failure != "panic" {
		t.Fatalf("the trial is gone: %v, %+v", err, rec)
	}
	if err := errors.Join(os.RemoveAll(at), os.Rename(at+".aside", at)); err != nil {
		t.Fatal(err)
	}
	if err := run.Resume(time.Now(), ""); err != nil {
		t.Fatal(err)
	}
	if e := run.Manifest().Trials[0]; e.State != Failed || e.Why != "panic" {
		t.Errorf("goes on with %+v", e)
	}
}

// Processes that run trials in one directory concurrently preserve each other's manifest updates.
func TestConcurrentTrials(t *testing.T) {
	dir := newRun(t).Dir()
	var all sync.WaitGroup
	for i := range 8 {
		all.Go(func() {
			run, err := Open(dir)
			if err != nil {
				t.Error(err)
				return
			}
			files, err := run.Begin(fmt.Sprintf("more-%d", i), "more", 1)
			if err != nil {
				t.Error(err)
				return
			}
			if _, err := files.Finish(Facts{}, nil, nil); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	run, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	done := 0
	for _, e := range run.Manifest().Trials {
		if e.State == Done {
			done++
		}
	}
	if done != 8 {
		t.Errorf("%d of 8 trials are noted as done", done)
	}
}

// A further part of a trial is listed directly after the previous part, whatever the order in which they
// began.
func TestTrialPartsAreAdjacent(t *testing.T) {
	run := newRun(t) // plans the trials etcdraft-1 and single-1
	for _, name := range []string{"single-1.2", "etcdraft-1.2", "etcdraft-1.3", "v-1.10", "other-2.2"} {
		files, err := run.Begin(name, "x", 1)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := files.Finish(Facts{}, nil, nil); err != nil {
			t.Fatal(err)
		}
	}
	var got []string
	for _, e := range run.Manifest().Trials {
		got = append(got, e.Trial)
	}
	if want := "etcdraft-1 etcdraft-1.2 etcdraft-1.3 single-1 single-1.2 v-1.10 other-2.2"; strings.Join(got, " ") != want {
		t.Errorf("%s, want %s", got, want)
	}
}

// Resume recovers trials' outcomes from their directories if the process was killed before updating the
// manifest.
func TestResumeNotes(t *testing.T) {
	run := newRun(t)
	finish := func(name, failure string) {
		t.Helper()
		files, err := run.Begin(name, "x", 1)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := files.Finish(Facts{Failure: failure}, nil, nil); err != nil {
			t.Fatal(err)
		}
	}
	finish("etcdraft-1", "panic")
	finish("single-1", "")
	for i := range run.manifest.Trials { // reset the entries to their state before the trials ended
		run.manifest.Trials[i].State, run.manifest.Trials[i].Why = Running, ""
	}
	if err := run.Resume(time.Now(), ""); err != nil {
		t.Fatal(err)
	}
	all := run.Manifest().Trials
	if all[0].State != Failed || all[0].Why != "panic" || all[1].State != Done || all[1].Why != "" {
		t.Errorf("%+v", all)
	}
}

// Resume records each new kernel once, and none if no trials remain.
func TestResumeNotesKernels(t *testing.T) {
	messages := golden.Open(t)
	run := newRun(t)
	resume := func(kernel string) []Kernel {
		t.Helper()
		if err := run.Resume(time.Date(2025, 1, 2, 3, 4, 5, 0, time.UTC), kernel); err != nil {
			t.Fatal(err)
		}
		return run.Manifest().Kernels
	}
	first := run.Manifest().Machine.Kernel
	for kernel, n := range map[string]int{first: 0, "": 0} {
		if got := resume(kernel); len(got) != n {
			t.Errorf("the same kernel: %+v", got)
		}
	}
	for i, kernel := range []string{"6.2", "6.2", "", "6.3"} {
		if got := resume(kernel); len(got) != 1+i/3 || got[i/3].Release != []string{"6.2", "6.3"}[i/3] {
			t.Errorf("with %q: %+v", kernel, got)
		}
	}
	m := run.Manifest()
	if w := m.Warnings(); len(w) != 2 {
		t.Errorf("%q", w)
	} else {
		golden.Check(t, messages, "second warning", w[1], "2025-01-02 03:04:05 6.2 6.3")
	}
	for _, e := range m.Trials {
		files, err := run.Begin(e.Trial, e.System, 1)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := files.Finish(Facts{}, nil, nil); err != nil {
			t.Fatal(err)
		}
	}
	if err := run.End(time.Now()); err != nil {
		t.Fatal(err)
	}
	if got := resume("6.4"); len(got) != 2 {
		t.Errorf("nothing ran with it: %+v", got)
	}
}

func TestCommandLine(t *testing.T) {
	m := Manifest{Command: []string{"nines", "run", "--set", "load.rate=2k # <b>", "it's"}}
	if got, want := m.CommandLine(), `nines run --set 'load.rate=2k # <b>' 'it'\''s'`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
