//go:build !linux

package hrtimer

import "time"

// A Pool is always empty on this platform, which has no timerfd.
type Pool struct{}

// AfterFunc returns false and does not call fn.
func (*Pool) AfterFunc(time.Duration, func()) bool { return false }

// Close does nothing.
func (*Pool) Close() {}
