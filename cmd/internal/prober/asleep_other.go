//go:build !linux

package prober

import "time"

// started has both a wall clock and a monotonic reading.
var started = time.Now()

// timeAsleep is how far the wall clock is ahead of the monotonic clock, which stops while the
// machine sleeps. Setting the wall clock forward looks like sleep.
func timeAsleep() time.Duration {
	return time.Now().Round(0).Sub(started.Round(0)) - time.Since(started)
}
