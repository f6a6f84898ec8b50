// Package capacity estimates the memory and disk space that a run or a watch needs, and refuses one that
// cannot fit on this machine before it starts.
//
// The estimates are of live data and err on the low side, so that nothing is refused that could have
// run. [WatchProcess] stops a trial that outgrows the machine nevertheless.
package capacity

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"time"

	"nines/internal/humanize"
	"nines/internal/sleep"
)

// Override is the environment variable that turns the limits off if it is "off".
const Override = "NINES_RESOURCE_CHECK"

// unlimited stands for a limit that is unknown or turned off.
const unlimited = 1 << 62

// A Machine is the resources that nines may use.
type Machine struct {
	Memory      float64 // bytes
	MemoryLimit string  // what imposes the limit, such as "the machine's RAM"
	Disk        float64 // free bytes
	CPUs        int
}

// Here returns the resources of this machine. dir is the results directory, which need not exist yet.
func Here(dir string) Machine {
	m := Machine{Memory: unlimited, Disk: unlimited, CPUs: runtime.NumCPU()}
	if os.Getenv(Override) != "off" {
		m.detect(dir)
	}
	return m
}

// limitMemory lowers the memory limit to bytes, if that is known and lower.
func (m *Machine) limitMemory(bytes float64, cause string) {
	if bytes > 0 && bytes < m.Memory {
		m.Memory, m.MemoryLimit = bytes, cause
	}
}

const (
	// softLimit is the fraction of the memory at which the garbage collector runs more often, instead
	// of letting the heap grow.
	softLimit = 0.7
	// hardLimit is the fraction at which a trial is stopped, before the kernel has to kill a process.
	hardLimit = 0.9

	pollInterval = 250 * time.Millisecond
)

// LimitHeap sets the soft memory limit of this process, unless GOMEMLIMIT is lower.
func (m Machine) LimitHeap() {
	debug.SetMemoryLimit(min(debug.SetMemoryLimit(-1), int64(softLimit*m.Memory)))
}

// WatchProcess returns an error as soon as a process uses nearly all of the machine's memory, and nil
// when ctx ends. It works only on Linux.
func (m Machine) WatchProcess(ctx context.Context, pid int) error {
	for range sleep.Ticks(ctx.Done(), pollInterval) {
		if used := residentMemory(pid); used > hardLimit*m.Memory {
			return fmt.Errorf("it used %s of memory, and the limit is %s (%s). Lower load.rate, workload.keys or workload.value_size",
				formatBytes(used), formatBytes(m.Memory), m.MemoryLimit)
		}
	}
	return nil
}

// formatBytes formats a size with three significant digits, such as 1.25 GB.
func formatBytes(n float64) string {
	units := []string{"bytes", "kB", "MB", "GB", "TB", "PB"}
	for n >= 999.5 && len(units) > 1 {
		n, units = n/1000, units[1:]
	}
	return humanize.Digits(n) + " " + units[0]
}
