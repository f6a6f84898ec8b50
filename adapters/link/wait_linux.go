package link

import (
	"fmt"
	"time"

	"nines/internal/hrtimer"
)

// preciseWaiter is accurate to tens of microseconds; see package hrtimer.
type preciseWaiter struct{ *hrtimer.Timer }

func newPreciseWaiter() (waiter, error) {
	a, err := hrtimer.New()
	if err != nil {
		return nil, fmt.Errorf("link: %w", err)
	}
	return preciseWaiter{a}, nil
}

func (w preciseWaiter) wait(d time.Duration) {
	if d == forever {
		d = hrtimer.Forever
	}
	w.Wait(d)
}

func (w preciseWaiter) wake()  { w.Wake() }
func (w preciseWaiter) close() { w.Close() }
