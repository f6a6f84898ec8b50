//go:build unix

package cmd

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"nines/adapters/existing/footprint"
	"nines/analysis"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/trialproc"
	"nines/cmd/internal/watch"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
	"nines/testbed/support/noise"
)

// awaitCheckpoint waits until a watch has saved its state for the first time.
func awaitCheckpoint(t *testing.T, dir string) {
	t.Helper()
	clitest.Await(t, "the watch has saved a checkpoint", func() bool { return clitest.Exists(filepath.Join(dir, watch.OutagesFile)) })
}

// wantRecovered runs nines report, and checks that the results say that the watch stopped early.
// If the watch wrote, its history is incomplete, so the consistency check must have no verdict.
func wantRecovered(t *testing.T, dir string, wrote bool) {
	t.Helper()
	out, errs, code := nines(t, "report", dir)
	r := readWatch(t, dir)
	if wrote {
		wantOnlyIncomplete(t, r, code)
	} else {
		clitest.WantCompleted(t, dir, code, errs)
	}
	if early := r.Facts.Interrupted; early == nil || early.Why == "" || !strings.Contains(unwrapped(out), early.Why) {
		t.Errorf("the summary does not say why the watch stopped early (%+v):\n%s", early, out)
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "watch-*")); left != nil {
		t.Errorf("left behind: %v", left)
	}
	clitest.WantNoLeftovers(t, dir)
}

// wantOnlyIncomplete checks that a watch has no verdict, and for no other reason than its incomplete history.
func wantOnlyIncomplete(t *testing.T, r *watchRecord, code int) {
	t.Helper()
	i := slices.IndexFunc(r.Checks, func(c analysis.Check) bool { return c.Verdict == analysis.VerdictUnknown })
	if code != exit.Invalid || !r.Facts.Cut || i < 0 {
		t.Fatalf("exit code %d and the checks %+v, want %d and no verdict for an incomplete history", code, r.Checks, exit.Invalid)
	}
	golden.Open(t).Check(t, "no verdict", r.Checks[i].Why)
	for _, reason := range noise.Unexplained(&r.Summary) {
		if !strings.Contains(reason, r.Checks[i].Why) {
			t.Errorf("the trial is invalid for another reason: %s", reason)
		}
	}
}

func TestWatchKilled(t *testing.T) {
	clitest.Slow(t)
	watchKilled(t)
}

func TestAccuracyWatchKilled(t *testing.T) {
	testenv.Accuracy(t)
	if got := watchKilled(t); len(got) != 1 || got[0].length() > 1500*time.Millisecond {
		t.Errorf("outages %v, want one of at most 1.5 s for a fault of 1 s", got)
	}
}

// watchKilled checks that an outage and its annotation survive SIGKILL, even if the sample log ends in the
// middle of a record, and that nines report leaves a running watch alone.
func watchKilled(t *testing.T) []reportedOutage {
	s := newFlakyServer(t, nil)
	p := startWatch(t, "--http", s.URL, "--least", "500ms")
	dir, outages := p.dir, filepath.Join(p.dir, watch.OutagesFile)
	s.awaitRequests(t, 120)
	p.mark(t, "upgrade")
	f := p.inject(t, s.outage(time.Second))
	awaitCheckpoint(t, dir)
	p.await(t, "the outage is in outages.csv", func() bool { return slices.Max(append(readColumn(t, outages, "outage_s"), 0)) > 0.9 })
	_, errs, code := nines(t, "report", dir)
	if code != exit.Usage {
		t.Errorf("report of a running watch: exit code %d, want %d: %s", code, exit.Usage, errs)
	}
	golden.Open(t).Check(t, "report of a running watch", golden.Words(errs))
	since := time.Now()
	p.await(t, "the watch saves another checkpoint", func() bool {
		saved, err := os.Stat(filepath.Join(dir, "watch-checkpoint.json"))
		return err == nil && saved.ModTime().After(since)
	})
	p.kill()
	logs, _ := filepath.Glob(filepath.Join(dir, "watch-*.gz"))
	log, err := os.OpenFile(logs[0], os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	if _, err := log.WriteString("\x02torn"); err != nil {
		t.Fatal(err)
	}
	wantRecovered(t, dir, false)
	r := readWatch(t, dir)
	r.wantCovered(t, r.fullOutages(), f)
	r.wantOnlyRealOutages(t, r.fullOutages())
	got, classes := r.outages(t), readCells(t, outages, "class")
	if row := slices.Index(classes, "upgrade"); row < 0 || got[row].length() < 900*time.Millisecond {
		t.Errorf("outages %v with the annotations %q, want at least 0.9 s for upgrade", got, classes)
	}
	if name := filepath.Base(onlyTrialDir(t, dir)); strings.Contains(name, ":") {
		t.Errorf("%s is not a valid directory name on Windows", name)
	}
	return got
}

// TestWatchClosedPipe checks that a watch whose reader has exited ends as it does with Ctrl-C.
func TestWatchClosedPipe(t *testing.T) {
	clitest.Slow(t)
	s, dir := standaloneRedis(t), filepath.Join(t.TempDir(), "run")
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), trialproc.Executable(), s.watch(dir, "--for", "5m")...)
	cmd.Stdout, cmd.Stderr = w, w
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	awaitCheckpoint(t, dir)
	_, _ = r.Close(), w.Close()
	s.do(t, "client", "pause", "1000") // an outage, which the watch tries to print
	clitest.Await(t, "the report is written", func() bool { return clitest.Exists(filepath.Join(dir, results.ReportFile)) })
	_ = cmd.Wait()
	clitest.WantCompleted(t, dir, cmd.ProcessState.ExitCode(), cmd.ProcessState.String())
	if keys := s.do(t, "keys", "*"); keys != "" {
		t.Errorf("keys are left, want none: %s", keys)
	}
}

// TestWatchCannotWrite limits the size of files, which fails writes as a full disk does.
func TestWatchCannotWrite(t *testing.T) {
	clitest.Slow(t)
	s, dir := standaloneRedis(t), filepath.Join(t.TempDir(), "run")
	limited := []string{"-c", `ulimit -f 64; exec "$0" "$@"`, os.Args[0]}
	cmd := exec.CommandContext(t.Context(), "sh", append(limited, s.watch(dir, "--rate", "300", "--for", "10m")...)...)
	out, _ := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != exit.Usage || !strings.Contains(string(out), syscall.EFBIG.Error()) || !strings.Contains(string(out), "nines report "+dir) {
		t.Fatalf("%v, want exit code %d, the write error and the advice to run nines report: %s", cmd.ProcessState, exit.Usage, out)
	}
	if keys := s.do(t, "keys", "*"); keys != "" {
		t.Errorf("keys are left, want none: %s", keys)
	}
	wantRecovered(t, dir, true)
}

// TestQuota checks that watches and runs stop while the application can still write and has lost nothing.
func TestQuota(t *testing.T) {
	clitest.Slow(t)
	_, reason, _ := strings.Cut((&footprint.QuotaError{Why: sampleText}).Error(), sampleText)
	stops := func(t *testing.T, want int, quota int64, args ...string) {
		t.Helper()
		_, errs, code := nines(t, append(args, "--out", filepath.Join(t.TempDir(), "run"))...)
		if code != want || !strings.Contains(unwrapped(errs), reason) {
			t.Errorf("%s: exit code %d, want %d and a stop before the quota: %s", args[0], code, want, errs)
		}
		if args[0] == "run" {
			golden.Open(t).Check(t, "volume of a run", golden.Words(strings.Join(messagesWith(errs, "nines/"), "\n")))
		} else if len(messagesWith(errs, footprint.Bytes(quota))) < 2 {
			t.Errorf("want the watch to print the quota at its start and at its end: %s", errs)
		}
	}
	t.Run("etcd", func(t *testing.T) {
		t.Parallel()
		s := standaloneEtcd(t, "--quota-backend-bytes", "1000000")
		stops(t, exit.Invalid, 1e6, "watch", "etcd", "--endpoints", s.endpoints, "--rate", "600", "--load", "10", "--for", "10m")
		stops(t, exit.Usage, 1e6, "run", "steady", "--systems", "etcd", "--endpoints", s.endpoints, "--rate", "100", "--duration", "2m", "--set", "workload.keys=10", "--set", "workload.value_size=500")
		s.do(t, "put", "app", "2")
		if alarms, stored := s.do(t, "alarm", "list"), s.stored(t); alarms != "" || stored != "" {
			t.Errorf("alarms %q and leftovers %q, want neither", alarms, stored)
		}
	})
	t.Run("redis", func(t *testing.T) {
		t.Parallel()
		s := standaloneRedis(t, "--maxmemory", "20mb", "--maxmemory-policy", "allkeys-lru")
		s.do(t, "setrange", "app", "8000000", "x")
		stops(t, exit.Invalid, 20<<20, "watch", "redis", "--endpoints", s.endpoints, "--lost", "--load", "10", "--rate", "2000", "--for", "10m")
		if keys, stats := s.do(t, "keys", "*"), s.do(t, "info", "stats"); keys != "app" || !strings.Contains(stats, "evicted_keys:0") {
			t.Errorf("keys %.200q, want only app and no evictions:\n%s", keys, stats)
		}
		s.do(t, "config", "set", "maxmemory-policy", "noeviction", "maxmemory", "11mb")
		if _, errs, code := nines(t, s.watch(t.TempDir(), "--lost")...); code != exit.Usage || !strings.Contains(errs, "--read-only") {
			t.Errorf("a full Redis: exit code %d, want %d and the advice to use --read-only: %s", code, exit.Usage, errs)
		}
	})
}
