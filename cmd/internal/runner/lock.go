package runner

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"nines/cmd/internal/exit"
	"nines/cmd/internal/kubetarget"
	"nines/cmd/internal/thresholdreport"
	"nines/results"
)

// A LockedRun is a results directory that this process has locked.
type LockedRun struct {
	Run  *results.Run
	lock *os.File
	Undo func() bool // removes the directory if it holds no trial, and reports whether it did

	Target *kubetarget.Target // nil if the run uses no Kubernetes cluster
	jobs   Jobs
	checks *thresholdreport.Checks
}

// LockRun locks a results directory that was just created. If that fails, it calls undo.
func LockRun(ctx context.Context, run *results.Run, undo func() bool) (*LockedRun, error) {
	lock, err := LockDir(ctx, run.Dir(), 0, nil)
	if err != nil {
		if !errors.Is(err, errLocked) { // otherwise another run now owns the directory
			undo()
		}
		return nil, err
	}
	return &LockedRun{Run: run, lock: lock, Undo: undo}, nil
}

// Release unlocks the directory.
func (h *LockedRun) Release() { _ = h.lock.Close() }

// errLocked means that another process holds the lock.
var errLocked = errors.New("another nines process is running")

// LockDir locks a results directory. Trial processes inherit the lock, so holding it proves that no
// trial of a killed run is still writing. It waits up to timeout, and calls onWait, if not nil, when it
// starts to wait. If ctx ends first, the error wraps [exit.ErrInterrupted].
func LockDir(ctx context.Context, dir string, timeout time.Duration, onWait func()) (*os.File, error) {
	f, err := os.Open(dir)
	if err != nil {
		return nil, fmt.Errorf("lock the results directory: %w", err)
	}
	taken := false
	again := time.NewTicker(50 * time.Millisecond)
	defer again.Stop()
	for end := time.Now().Add(timeout); ; {
		taken, err = tryLock(f)
		if taken || err != nil || time.Now().After(end) {
			break
		}
		if onWait != nil {
			onWait()
			onWait = nil
		}
		select {
		case <-again.C:
		case <-ctx.Done():
			return nil, errors.Join(fmt.Errorf("%w while waiting for another nines process in %s", exit.ErrInterrupted, dir), f.Close())
		}
	}
	switch {
	case taken:
		return f, nil
	case err == nil:
		err = exit.BadInput(fmt.Errorf("%w in %s: wait for it to finish", errLocked, dir))
	default:
		err = fmt.Errorf("lock the results directory %s: %w", dir, err)
	}
	return nil, errors.Join(err, f.Close())
}
