package runner

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"nines/cmd/internal/console"
	"nines/cmd/internal/resultdir/resultdirtest"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// TestResumeReadsAfterLocking checks that the manifest is read after the lock is acquired, so that the
// last updates of the previous holder, a new part and a failure, are not overwritten.
func TestResumeReadsAfterLocking(t *testing.T) {
	run, _ := resultdirtest.NewRun(t, clitest.Scenario(t, "{systems: [null]}"))
	lock, err := LockDir(t.Context(), run.Dir(), 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	late := func() {
		for name, failure := range map[string]string{"null-1": "panic", "null-1.2": ""} {
			files, err := run.Begin(name, "null", 1)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := files.Finish(results.Facts{Failure: failure}, nil, nil); err != nil {
				t.Fatal(err)
			}
		}
		if err := lock.Close(); err != nil {
			t.Error(err)
		}
	}
	held, _, err := reopen(t.Context(), run.Dir(), console.NewDisplay(&clitest.Tripwire{Call: late}, false))
	if err != nil {
		t.Fatal(err)
	}
	held.Release()
	if got := clitest.TrialStates(t, run.Dir()); got != "null-1 failed, null-1.2 done" {
		t.Errorf("trials: %s", got)
	}
}

// TestFailedLockRemovesDirectory checks that a directory that cannot be locked is removed, unless another run is using
// it.
func TestFailedLockRemovesDirectory(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "run")
	run, err := results.Create(dir, results.Manifest{})
	if err != nil {
		t.Fatal(err)
	}
	undone := 0
	undo := func() bool { undone++; return true }
	first, err := LockRun(t.Context(), run, undo)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := LockRun(t.Context(), run, undo); !errors.Is(err, errLocked) || undone > 0 {
		t.Errorf("%v; undone %d times", err, undone)
	}
	first.Release()
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	if _, err := LockRun(t.Context(), run, undo); err == nil || undone != 1 {
		t.Errorf("%v; undone %d times", err, undone)
	}
}

// TestLockDir checks that the lock is exclusive, and that a waiting process prints a notice.
func TestLockDir(t *testing.T) {
	dir := t.TempDir()
	lock, err := LockDir(t.Context(), dir, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	_, err = LockDir(t.Context(), dir, 0, nil)
	if !errors.Is(err, errLocked) {
		t.Errorf("a second lock: %v", err)
	}
	golden.Open(t).Error(t, "a second lock", err)
	waited := false
	again, err := LockDir(t.Context(), dir, time.Minute, func() {
		waited = true
		if err := lock.Close(); err != nil {
			t.Error(err)
		}
	})
	if err != nil || !waited {
		t.Fatalf("when it is free: %v; had to wait: %v", err, waited)
	}
	if err := again.Close(); err != nil {
		t.Error(err)
	}
}
