package sleep

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		if slept := For(ctx, 2*time.Second); !slept || time.Since(began) != 2*time.Second {
			t.Errorf("before the deadline: %v after %v, want true after 2s", slept, time.Since(began))
		}
		if slept := For(ctx, 2*time.Second); slept || time.Since(began) != 3*time.Second {
			t.Errorf("across the deadline: %v after %v, want false after 3s", slept, time.Since(began))
		}
	})
}
