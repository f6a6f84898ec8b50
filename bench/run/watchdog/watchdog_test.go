package watchdog

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"nines/bench"
	"nines/bench/trial"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// Package trialproc tests whole trials under a watchdog.
func TestFailureHasTheStacks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := Watchdog{
			Timeout: func(trial.Phase) time.Duration { return time.Minute },
			Grace:   time.Second,
			Stacks:  func() (string, error) { return "the stacks", nil },
		}
		hang := func(context.Context, func(time.Time, bench.Event)) (bench.Cluster, error) {
			<-t.Context().Done()
			return nil, t.Context().Err()
		}
		r, err := w.Run(t.Context(), trial.Config{Start: hang})
		if err != nil || !strings.HasSuffix(r.Facts.Failure, "no progress for 1m0s; the stacks") {
			t.Errorf("got %q, %v", r.Facts.Failure, err)
		}
	})
}
