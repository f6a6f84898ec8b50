package trial

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/chaos"
	"nines/results"
)

// Contenders are the instances of an application that compete for a lock.
type Contenders interface {
	// Start waits at most for the timeout until a contender holds the lock. Stop must follow, even if it fails.
	Start(ctx context.Context, c bench.Cluster, sessions *atomic.Uint64, timeout time.Duration) error
	// Recorder returns the recorder to use instead of the given one.
	Recorder(base time.Time, to bench.Recorder) bench.Recorder
	Stop() error

	chaos.Contenders
}

// startContenders elects the first holder, if the trial has contenders. The caller must call stop with the trial's error.
func (t *trial) startContenders(ctx context.Context) (stop func(error) error, err error) {
	if t.Contenders == nil {
		return func(err error) error { return err }, nil
	}
	stop = func(err error) error {
		if stopping := t.Contenders.Stop(); !errors.Is(err, bench.ErrFatal) { // that would be the same error
			return errors.Join(err, results.LoadFailed.Mark(stopping))
		}
		return err
	}
	if err := t.Contenders.Start(ctx, t.cluster, &t.sessions, t.Settle); err != nil {
		return stop, fmt.Errorf("start: %w", err)
	}
	return stop, nil
}
