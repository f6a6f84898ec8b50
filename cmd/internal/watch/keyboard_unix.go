//go:build unix

package watch

import (
	"os/signal"
	"syscall"
)

// ignoreBackgroundRead ignores SIGTTIN, so that a background process gets an error when it reads from
// the terminal instead of being stopped.
func ignoreBackgroundRead() { signal.Ignore(syscall.SIGTTIN) }
