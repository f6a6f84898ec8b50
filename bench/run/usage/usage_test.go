package usage

import (
	"os"
	"path/filepath"
	"runtime"
	"runtime/metrics"
	"slices"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/results"
)

// procOf creates a fake /proc directory.
func procOf(t *testing.T, stat, psi string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "pressure"), 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"stat": stat, "pressure/cpu": psi} {
		if text == "" {
			continue
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// TestMachine checks the CPU accounting. In ticks of 10 ms, the columns user, nice, system, irq and
// softirq rise by 100+1+30+2+7 = 140, or 1.4 s, of which nines used 0.9 s. Idle and iowait do not count,
// and steal (5 ticks) is reported separately. Guest time is already included in user.
func TestMachine(t *testing.T) {
	before := readCores(procOf(t, "cpu  1000 10 200 9000 50 3 4 20 70 0\ncpu0 1 1 1 1 1 1 1 1 0 0\ncpu1 1 1 1 1 1 1 1 1 0 0\nintr 5\n",
		"some avg10=1.00 avg60=2.00 avg300=3.00 total=5000000\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=99\n"))
	after := readCores(procOf(t, "cpu  1100 11 230 9900 90 5 11 25 99 0\ncpu0 1 1 1 1 1 1 1 1 0 0\ncpu1 1 1 1 1 1 1 1 1 0 0\nintr 6\n",
		"some avg10=1.00 avg60=2.00 avg300=3.00 total=5250000\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=99\n"))
	got := after.since(before, 900*time.Millisecond)
	want := results.Noise{Cores: 2, Stalled: 250 * time.Millisecond, Steal: 50 * time.Millisecond, Others: 500 * time.Millisecond}
	if got == nil || *got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestMissingProcFiles(t *testing.T) {
	if got := readCores(t.TempDir()).since(readCores(t.TempDir()), 0); got != nil {
		t.Errorf("a machine without /proc: %+v, want nothing", got)
	}
	old := procOf(t, "cpu  1 1 1 1 1 1 1 1\ncpu0 1 1 1 1 1 1 1 1\n", "")
	if got := readCores(old).since(readCores(old), 0); got == nil || *got != (results.Noise{Cores: 1}) {
		t.Errorf("a kernel without PSI: %+v, want one core and zeros", got)
	}
	odd := procOf(t, "cpu  x\ncpu0\n", "some\nsome total=x\n")
	if got := readCores(odd).since(readCores(odd), 0); got != nil {
		t.Errorf("a table that cannot be read: %+v, want nothing", got)
	}
	// Subtracting our own CPU time never gives a negative result.
	if got := readCores(old).since(readCores(old), time.Second); got.Others != 0 {
		t.Errorf("others took %v", got.Others)
	}
}

// TestPauses has 2 GC pauses of up to 1 ms and one of up to 4 ms between two readings. A pause in the
// unbounded bucket counts as the last finite bound.
func TestPauses(t *testing.T) {
	of := func(total time.Duration, counts ...uint64) gcPauses {
		return gcPauses{total, &metrics.Float64Histogram{Counts: counts, Buckets: []float64{0, 0.001, 0.002, 0.004, 0.008}}}
	}
	n, total, longest := of(9*time.Millisecond, 5, 1, 1, 0).since(of(3*time.Millisecond, 3, 1, 0, 0))
	if n != 3 || total != 6*time.Millisecond || longest != 4*time.Millisecond {
		t.Errorf("%d pauses, %v in all, the longest %v; want 3, 6 ms, 4 ms", n, total, longest)
	}
	n, total, longest = of(3*time.Millisecond, 3, 1, 1, 0).since(of(3*time.Millisecond, 3, 1, 1, 0))
	if n != 0 || total != 0 || longest != 0 {
		t.Errorf("nothing happened: %d pauses, %v in all, the longest %v", n, total, longest)
	}
}

// A node that waits for its CPU quota raises the kernel's CPU pressure, but the machine is not busy.
func TestQuotaIsNoCPUPressure(t *testing.T) {
	for _, local := range []bool{true, false} {
		var p Meter
		var nodes host.Usage
		p.Include(func() host.Usage { return nodes }, local)
		end, endServers := p.Usage(), p.servers()
		nodes = host.Usage{Queued: time.Hour, LimitedBy: []string{"signals", "cgroup v2", "signals"}}
		u := end()
		if _, queued := endServers(); (queued > 0) != local || local && u.Machine != nil && u.Machine.Stalled != 0 {
			t.Errorf("local %t: queued for %v, with the noise %+v", local, queued, u.Machine)
		}
		if !slices.Equal(u.Servers.LimitedBy, []string{"cgroup v2", "signals"}) {
			t.Errorf("limited by %q", u.Servers.LimitedBy)
		}
	}
}

// TestUsage checks that a garbage collection is counted, and that the generator's waiting does not count
// as work.
func TestUsage(t *testing.T) {
	var p Meter
	end := p.Usage()
	runtime.GC()
	if u := end(); u.Pauses == 0 || u.PauseMax == 0 || u.PauseTotal == 0 || u.Generator != 0 || u.Cores != runtime.GOMAXPROCS(0) {
		t.Errorf("%+v, want pauses, and no generator", u)
	}
	base := time.Now()
	end = p.Usage()
	wait := p.Pacer(base)
	wait.Wait(20 * time.Millisecond)
	if got := time.Duration(p.waited.Load()); got <= 0 || got > time.Since(base) {
		t.Errorf("waited %v of %v", got, time.Since(base))
	}
	if u, took := end(), time.Since(base); u.Generator <= 0 || u.Generator > took {
		t.Errorf("the generator was busy for %v of %v", u.Generator, took)
	}
	if planner, ok := wait.(waitPlanner); ok { // the time between Plan and Wait is idle too
		before := p.waited.Load()
		planner.Plan(0)
		time.Sleep(5 * time.Millisecond)
		wait.Wait(0)
		if got := time.Duration(p.waited.Load() - before); got < 5*time.Millisecond {
			t.Errorf("a planned wait of 5 ms counted as %v", got)
		}
	}
}
