package usage

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestMeterMachine(t *testing.T) {
	root, start := t.TempDir(), time.Now()
	write := func(name, format string, args ...any) {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, fmt.Appendf(nil, format, args...), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	const some = "some avg10=0.00 total=%d\n"
	counters := func(n int) {
		write("proc/stat", "cpu %d 0 0 0 0 0 0 %d\ncpu0 0\ncpu1 0\n", 150*n, 50*n)
		write("proc/pressure/cpu", some, 500_000*n)
		write("proc/pressure/io", some, 250_000*n)
	}
	counters(1)
	write("proc/meminfo", "MemTotal: 9000 kB\nMemAvailable:    4000 kB\n")
	write("sys/fs/cgroup/memory.max", "max\n")
	meter := MeterMachine(root, start)
	counters(2)
	if got, want := meter(start.Add(2*time.Second)), (MachineLoad{0.5, 0.25, 0.125, 4096000}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	write("sys/fs/cgroup/cpu.pressure", some, 750_000)
	write("sys/fs/cgroup/memory.max", "3000\n")
	write("sys/fs/cgroup/memory.stat", "anon 1000\nanon_thp 5\n")
	if got, want := meter(start.Add(3*time.Second)), (MachineLoad{CPUPressure: 0.75, Available: 2000}); got != want {
		t.Errorf("in a throttled container: got %+v, want %+v", got, want)
	}
}
