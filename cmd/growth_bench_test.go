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
		b.Run(c.name, func(b *testing.B) { measureCommand(b, append(base, strings.Fields(c.args)...)...) })
	}
}

// BenchmarkCommands runs the most expensive commands that need no server. With -short, each runs only a part.
func BenchmarkCommands(b *testing.B) {
	failover := []string{"run", "steady", "--systems", "etcdraft", "--time", "virtual", "--duration", "20s",
		"--set", "faults=[{at: 8s, for: 4s, fault: kill(leader)}]"}
	for _, c := range []struct {
		name        string
		args        []string
		whole, part string
	}{
		{"scorecard-quick", []string{"scorecard", "--quick"}, "", "--systems 2pc"},
		{"scorecard-plan", []string{"scorecard", "--dry-run"}, "", "--systems 2pc"},
		{"postmortems", []string{"run"}, "--repeat 6 " + twelvePostmortems, "dynamodb-retries"},
		{"30-nodes", failover, "--nodes 30 --rate 2000", "--rate 20"},
	} {
		if testing.Short() {
			c.whole = c.part
		}
		b.Run(c.name, func(b *testing.B) { measureCommand(b, append(c.args, strings.Fields(c.whole)...)...) })
	}
}

// twelvePostmortems is a fixed list, so that the results stay comparable when the family grows.
const twelvePostmortems = "cloudflare-elections consul-snapshots dynamodb-retries ebs-threads github-distant-leader github-power-loss " +
	"github-stale-standby grafana-dead-connection pagerduty-quorum twilio-resync wikimedia-capacity wikimedia-restart"

// measureCommand reports the CPU time of a command with its child processes, the peak memory of the largest process, and
// the size of the results.
func measureCommand(b *testing.B, args ...string) {
	var cpu, peak, size float64
	for b.Loop() {
		dir := b.TempDir()
		cmd := exec.Command(os.Args[0], append(args, "--out", filepath.Join(dir, "run"))...)
		cmd.Env = append(os.Environ(), withPNG)
		if out, err := cmd.CombinedOutput(); err != nil {
			b.Fatalf("%v: %s", err, out)
		}
		used := cmd.ProcessState.SysUsage().(*syscall.Rusage)
		cpu += (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
		peak = max(peak, float64(used.Maxrss)/1e3)
		err := filepath.Walk(dir, func(_ string, file os.FileInfo, err error) error {
			if err == nil && !file.IsDir() {
				size += float64(file.Size()) / 1e6
			}
			return err
		})
		if err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(cpu/float64(b.N), "cpu-s/op")
	b.ReportMetric(peak, "peak-MB")
	b.ReportMetric(size/float64(b.N), "disk-MB/op")
}
