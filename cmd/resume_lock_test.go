package cmd

import (
	"context"
	"os"
	"strings"
	"testing"

	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/runner"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// locked creates a run of null whose lock is held, as if by another process.
func locked(t *testing.T) (*results.Run, *os.File) {
	t.Helper()
	run, _ := plannedRun(t, "--systems", "null")
	lock, err := runner.LockDir(t.Context(), run.Dir(), 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	return run, lock
}

// TestInterruptedWhileWaiting checks that Ctrl-C while waiting for the lock exits with 130, not as a
// usage error, and leaves the directory unchanged.
func TestInterruptedWhileWaiting(t *testing.T) {
	run, lock := locked(t)
	defer lock.Close()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	show := &clitest.Tripwire{Call: cancel}
	code := execute(ctx, []string{"run", "--resume", run.Dir()}, console.Terminal{In: strings.NewReader(""), Out: show, Err: show})
	if code != exit.Interrupted {
		t.Errorf("exit code %d: %s", code, show.Text.String())
	}
	golden.Open(t).Check(t, "output", show.Text.String())
	if again, err := results.Open(run.Dir()); err != nil || len(again.Manifest().Resumed) > 0 {
		t.Errorf("%v: the manifest says that it went on", err)
	}
}
