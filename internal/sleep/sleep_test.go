package sleep

import (
	"context"
	"errors"
	"slices"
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

func TestTicks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 3500*time.Millisecond)
		defer cancel()
		began := time.Now()
		var got []time.Duration
		for now := range Ticks(ctx.Done(), time.Second) {
			got = append(got, now.Sub(began))
			time.Sleep(100 * time.Millisecond) // the work does not delay the next tick
		}
		if want := []time.Duration{time.Second, 2 * time.Second, 3 * time.Second}; !slices.Equal(got, want) {
			t.Errorf("got ticks at %v, want %v", got, want)
		}
	})
}

func TestRetry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 2500*time.Millisecond)
		defer cancel()
		refused, tries := errors.New("refused"), 0
		try := func() error {
			if tries++; tries == 2 {
				return nil
			}
			return refused
		}
		if err := Retry(ctx, time.Second, try); err != nil || tries != 2 {
			t.Errorf("got %v after %d tries, want success after 2", err, tries)
		}
		if err := Retry(ctx, time.Second, try); !errors.Is(err, refused) || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want the last failure and the cause", err)
		}
	})
}
