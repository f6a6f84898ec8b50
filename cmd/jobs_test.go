//go:build unix

package cmd

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/episodes"
	"nines/analysis/stats"
	"nines/bench/run/registry"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/testbed/support/clitest"
)

// TestJobsResume kills a run while two Redis trials run at once, and resumes it.
func TestJobsResume(t *testing.T) {
	clitest.Slow(t)
	redis, err := registry.Lookup("redis")
	if err != nil {
		t.Fatal(err)
	}
	needsServer(t, redis)
	dir := filepath.Join(t.TempDir(), "run")
	p := startProcess(t, "run", "servers", "--systems", "redis", "--jobs", "2", "--repeat", "2", "--out", dir, "--duration", "5s",
		"--set", "matrix=", "--set", "warmup=1s", "--set", "workload.keys=20", "--set", "load.deadline=2s", "--set", "probes.rate=5",
		"--set", "faults=[{at: 2s, for: 1s, fault: pause(follower)}]")
	clitest.Await(t, "both trials run", func() bool {
		return clitest.Exists(resultdir.TrialPath(dir, "redis-1.partial")) && clitest.Exists(resultdir.TrialPath(dir, "redis-2.partial"))
	})
	p.signal(t, syscall.SIGKILL)
	_, errs, code := nines(t, "run", "--resume", dir)
	clitest.WantCompleted(t, dir, code, errs)
	if states := clitest.TrialStates(t, dir); states != "redis-1 done, redis-2 done" {
		t.Errorf("%s:\n%s", states, errs)
	}
	for name, other := range map[string]string{"redis-1": "redis-2", "redis-2": "redis-1"} {
		f := clitest.TrialFacts(t, dir, name)
		if f.Restarted == nil && (f.Shared == nil || !slices.Equal(f.Shared.Trials, []string{other}) || f.Shared.Peak != 1) { // a restarted trial may have run alone
			t.Errorf("%s shared the machine with %+v", name, f.Shared)
		}
	}
	clitest.WantNoLeftovers(t, dir)
}

// BenchmarkJobs crashes the leaders of Redis and Patroni at their defaults, one trial at a time and then
// with --jobs auto. It reports valid episodes per hour, and whether the write downtimes differ. The second
// run has three times the trials, so that its start and end, when few trials run, do not dominate it.
func BenchmarkJobs(b *testing.B) {
	repeat, err := strconv.Atoi(os.Getenv("NINES_BENCH_JOBS"))
	if err != nil {
		b.Skip("takes 20 minutes on an idle machine: run make bench-jobs")
	}
	for b.Loop() {
		alone, aloneRate := failovers(b, "1", repeat)
		shared, sharedRate := failovers(b, "auto", 3*repeat)
		b.ReportMetric(aloneRate, "alone-episodes/h")
		b.ReportMetric(sharedRate, "auto-episodes/h")
		b.ReportMetric(sharedRate/aloneRate, "speedup")
		for _, system := range []string{"redis", "patroni"} {
			x, y := alone[system], shared[system]
			if len(x) == 0 || len(y) == 0 {
				b.Fatalf("%s has %d valid episodes alone, and %d with --jobs auto", system, len(x), len(y))
			}
			shift, interval, _ := stats.Shift(x, y, episodes.Level)
			b.Logf("%s: write downtime in s\nalone %.1f\nauto  %.1f\nshift %+.2f (95%% CI %+.2f to %+.2f)", system, x, y, shift, interval.Lo, interval.Hi)
			b.ReportMetric(stats.Median(x), system+"-alone-s")
			b.ReportMetric(stats.Median(y), system+"-auto-s")
			b.ReportMetric(stats.MannWhitney(x, y), system+"-p")
		}
	}
	b.ReportMetric(0, "ns/op")
}

// failovers returns the sorted write downtimes of a run's valid episodes in seconds, by system, and their
// number per hour.
func failovers(b *testing.B, jobs string, repeat int) (downtimes map[string][]float64, perHour float64) {
	dir, began := filepath.Join(b.TempDir(), "run"), time.Now()
	cmd := exec.Command(os.Args[0], "run", "failover-table", "--jobs", jobs, "--repeat", fmt.Sprint(repeat), "--out", dir, "--quiet",
		"--set", "matrix=", "--set", "systems=[redis, {system: patroni, route: nodes}]")
	if out, err := cmd.CombinedOutput(); err != nil && cmd.ProcessState.ExitCode() != exit.Invalid {
		b.Fatalf("%v: %s", err, out)
	}
	hours := time.Since(began).Hours()
	run, err := resultdir.Open(b.Context(), dir)
	if err != nil {
		b.Fatal(err)
	}
	all := run.Summaries
	downtimes = map[string][]float64{}
	for _, s := range all {
		for _, o := range episodes.Observe([]analysis.Summary{s}) {
			if system := s.Facts.System; s.NoEvidence() == "" && o.Bit {
				downtimes[system] = append(downtimes[system], o.Value("write_downtime_ms").Value/1000)
				slices.Sort(downtimes[system])
				perHour += 1 / hours
			}
		}
	}
	return downtimes, perHour
}
