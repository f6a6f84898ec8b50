package usage

import (
	"math"
	"os"
	"strconv"
	"strings"
	"time"
)

// MachineLoad is how busy the machine was during an interval. What the kernel does not report is 0.
type MachineLoad struct {
	CPU         float64 // the fraction of all CPUs' time that was used or stolen
	CPUPressure float64 // the fraction of the time in which some thread waited for a CPU
	IOPressure  float64 // the fraction of the time in which some thread waited for a disk
	Available   float64 // bytes of memory at the end of the interval; +Inf if unknown
}

// MeterMachine starts measuring the machine whose /proc and /sys are below root. Each call of the result
// returns the load since the previous call. In a container, the pressure and the memory limit of its
// cgroup count too.
func MeterMachine(root string, start time.Time) func(now time.Time) MachineLoad {
	proc, cgroup := root+"/proc", root+"/sys/fs/cgroup"
	read := func() (c coreTimes, throttled, io time.Duration) {
		return readCores(proc), pressure(cgroup + "/cpu.pressure"), pressure(proc + "/pressure/io")
	}
	before, throttledBefore, ioBefore := read()
	return func(now time.Time) MachineLoad {
		c, throttled, io := read()
		elapsed := now.Sub(start).Seconds()
		l := MachineLoad{
			CPU:         (c.busy + c.steal - before.busy - before.steal).Seconds() / elapsed / float64(max(1, c.cores)),
			CPUPressure: max(c.stalled-before.stalled, throttled-throttledBefore).Seconds() / elapsed,
			IOPressure:  (io - ioBefore).Seconds() / elapsed,
			Available:   1024 * numberAfter(proc+"/meminfo", "MemAvailable:"),
		}
		if limit := numberAfter(cgroup+"/memory.max", ""); !math.IsInf(limit, 1) {
			l.Available = min(l.Available, limit-numberAfter(cgroup+"/memory.stat", "anon "))
		}
		before, throttledBefore, ioBefore, start = c, throttled, io, now
		return l
	}
}

// numberAfter returns the number that follows prefix at the start of a line of a file, or +Inf.
func numberAfter(path, prefix string) float64 {
	text, _ := os.ReadFile(path)
	for line := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(line, prefix); ok {
			word, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
			if n, err := strconv.ParseFloat(word, 64); err == nil {
				return n
			}
		}
	}
	return math.Inf(1)
}
