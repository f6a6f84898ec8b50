package sysfile

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// A step that works only once is not abandoned while start_timeout has not expired.
func TestAttemptMayUseAllTheTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
		defer cancel()
		attempts := 0
		err := retry(ctx, 0, func(ctx context.Context) error {
			if attempts++; attempts > 1 {
				return errors.New("already formed")
			}
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(239 * time.Second):
				return nil
			}
		})
		if err != nil {
			t.Errorf("after %d attempts: %v", attempts, err)
		}
	})
}
