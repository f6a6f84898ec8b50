package usage

import (
	"syscall"
	"time"
)

// CPU returns the user and system CPU time of this process.
func CPU() time.Duration {
	self, err := syscall.GetCurrentProcess()
	var began, ended, kernel, user syscall.Filetime
	if err != nil || syscall.GetProcessTimes(self, &began, &ended, &kernel, &user) != nil {
		return 0
	}
	ticks := func(t syscall.Filetime) time.Duration {
		return time.Duration(t.HighDateTime)<<32 | time.Duration(t.LowDateTime)
	}
	return 100 * (ticks(kernel) + ticks(user)) // a tick is 100 ns
}
