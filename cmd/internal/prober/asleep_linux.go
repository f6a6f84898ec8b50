package prober

import (
	"time"

	"golang.org/x/sys/unix"
)

// timeAsleep is how long the machine has slept since it booted: CLOCK_BOOTTIME advances during
// sleep, and CLOCK_MONOTONIC does not.
func timeAsleep() time.Duration {
	var boot, monotonic unix.Timespec
	if unix.ClockGettime(unix.CLOCK_MONOTONIC, &monotonic) != nil || unix.ClockGettime(unix.CLOCK_BOOTTIME, &boot) != nil {
		return 0
	}
	return time.Duration(boot.Nano() - monotonic.Nano())
}
