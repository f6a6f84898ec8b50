package cmd

import (
	"os"
	"syscall"
	"time"
)

// duplicateSignalWindow is the period in which a further signal counts as a duplicate of the first.
// timeout(1) signals both the process and its process group.
const duplicateSignalWindow = time.Second

// handleSignals calls end at the first signal, for a graceful shutdown, and exit at the second.
func handleSignals(signals <-chan os.Signal, end, exit func()) {
	<-signals
	end()
	first := time.Now()
	for s := range signals {
		if s != syscall.SIGHUP && time.Since(first) > duplicateSignalWindow { // both a terminal and its shell send SIGHUP
			exit()
			return
		}
	}
}
