package exit

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestInterruptible(t *testing.T) {
	const signal = time.Minute
	for _, c := range []struct {
		takes, returns time.Duration
		value          int
		err            error
	}{
		{signal / 2, signal / 2, 7, nil},
		{signal + time.Second, signal + time.Second, 7, nil},
		{time.Hour, signal + interruptGrace, 0, ErrInterrupted},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), signal)
			defer cancel()
			began := time.Now()
			value, err := InterruptibleValue(ctx, func() (int, error) {
				time.Sleep(c.takes)
				return 7, nil
			})
			if took := time.Since(began); value != c.value || err != c.err || took != c.returns {
				t.Errorf("got %d, %v after %v, want %+v", value, err, took, c)
			}
			time.Sleep(c.takes) // until the work has ended
		})
	}
}
