//go:build unix

package cmd

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"nines/internal/testenv"
)

// BenchmarkGrowth runs nines end to end and scales one dimension at a time by ten, to show where CPU
// time or memory grows faster than the input. Peak memory is measured for the largest process.
func BenchmarkGrowth(b *testing.B) {
	base := []string{"run", "steady", "--systems", "paxos", "--time", "virtual", "--set", "probes.rate=10"}
	length := testenv.Size(10 * time.Minute)
	base = append(base, "--duration", length.String(), "--rate", "100") // defaults that each case's flags may override
	for _, c := range []struct{ name, args string }{
		{"base", ""},
		{"length", "--duration " + (10 * length).String()},
		{"rate", "--rate 1000"},
		{"keys", "--set workload.keys=10000"},
		{"nodes", "--set nodes=30"},
		{"trials", "--repeat 10"},
	} {
		b.Run(c.name, func(b *testing.B) {
			var cpu, peak float64
			for b.Loop() {
				cmd := exec.Command(os.Args[0], append(append(base, strings.Fields(c.args)...), "--out", filepath.Join(b.TempDir(), "run"))...)
				if out, err := cmd.CombinedOutput(); err != nil {
					b.Fatalf("%v: %s", err, out)
				}
				used := cmd.ProcessState.SysUsage().(*syscall.Rusage)
				cpu += (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
				peak = max(peak, float64(used.Maxrss)/1e3)
			}
			b.ReportMetric(cpu/float64(b.N), "cpu-s/op")
			b.ReportMetric(peak, "peak-MB")
		})
	}
}
