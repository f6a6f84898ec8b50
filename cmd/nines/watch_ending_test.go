//go:build unix

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"nines/cmd/nines/internal/clitest"
	"nines/cmd/nines/internal/exit"
	"nines/cmd/nines/internal/trialproc"
	"nines/cmd/nines/internal/watcher"
	"nines/internal/testenv"
	"nines/internal/testenv/golden"
	"nines/internal/testenv/noise"
	"nines/results"
)

// awaitCheckpoint waits until a watch has saved its state for the first time.
func awaitCheckpoint(t *testing.T, dir string) {
	t.Helper()
	clitest.Await(t, "the watch has saved a checkpoint", func() bool { return clitest.Exists(filepath.Join(dir, watcher.OutagesFile)) })
}

// wantRecovered runs nines report, and checks that the results say that the watch stopped early.
// If the watch wrote, its history is incomplete, so the consistency check must have no verdict.
func wantRecovered(t *testing.T, dir string, wrote bool) {
	t.Helper()
	out, errs, code := nines(t, "report", dir)
	if !wrote {
		clitest.WantCompleted(t, dir, code, errs)
	} else if code != exit.Invalid {
		t.Fatalf("exit code %d, want %d for an incomplete history: %s", code, exit.Invalid, errs)
	} else if got := noise.Unexplained(&readWatch(t, dir).Summary); len(got) == 0 || slices.ContainsFunc(got, func(why string) bool { return !strings.Contains(why, "ended abruptly") }) {
		t.Errorf("the trial is invalid or has no verdict because of %q, want only that it ended abruptly", got)
	}
	if !strings.Contains(out, "The run was stopped after") {
		t.Errorf("the summary does not say that the watch stopped early:\n%s", out)
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "watch-*")); left != nil {
		t.Errorf("left behind: %v", left)
	}
	clitest.WantNoLeftovers(t, dir)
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
	dir, outages := p.dir, filepath.Join(p.dir, watcher.OutagesFile)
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
	if cmd.ProcessState.ExitCode() != exit.Usage || !strings.Contains(string(out), syscall.EFBIG.Error()) || !strings.Contains(string(out), "then run: nines report") {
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
	stops := func(t *testing.T, want int, args ...string) {
		t.Helper()
		_, errs, code := nines(t, append(args, "--out", filepath.Join(t.TempDir(), "run"))...)
		text := strings.ToLower(strings.Join(strings.Fields(errs), " "))
		if code != want || !strings.Contains(text, "write volume: ") || !strings.Contains(text, "leaves the rest to its other clients") {
			t.Errorf("%s: exit code %d, want %d and a stop before the quota: %s", args[0], code, want, errs)
		}
	}
	t.Run("etcd", func(t *testing.T) {
		t.Parallel()
		s := standaloneEtcd(t, "--quota-backend-bytes", "1000000")
		stops(t, exit.Invalid, "watch", "etcd", "--endpoints", s.endpoints, "--rate", "600", "--load", "10", "--for", "10m")
		stops(t, exit.Usage, "run", "steady", "--systems", "etcd", "--endpoints", s.endpoints, "--rate", "100", "--duration", "2m", "--set", "workload.keys=10", "--set", "workload.value_size=500")
		s.do(t, "put", "app", "2")
		if alarms, stored := s.do(t, "alarm", "list"), s.stored(t); alarms != "" || stored != "" {
			t.Errorf("alarms %q and leftovers %q, want neither", alarms, stored)
		}
	})
	t.Run("redis", func(t *testing.T) {
		t.Parallel()
		s := standaloneRedis(t, "--maxmemory", "20mb", "--maxmemory-policy", "allkeys-lru")
		s.do(t, "setrange", "app", "8000000", "x")
		stops(t, exit.Invalid, "watch", "redis", "--endpoints", s.endpoints, "--lost", "--load", "10", "--rate", "2000", "--for", "10m")
		if keys, stats := s.do(t, "keys", "*"), s.do(t, "info", "stats"); keys != "app" || !strings.Contains(stats, "evicted_keys:0") {
			t.Errorf("keys %.200q, want only app and no evictions:\n%s", keys, stats)
		}
		s.do(t, "config", "set", "maxmemory-policy", "noeviction", "maxmemory", "11mb")
		if _, errs, code := nines(t, s.watch(t.TempDir(), "--lost")...); code != exit.Usage || !strings.Contains(errs, "--read-only") {
			t.Errorf("a full Redis: exit code %d, want %d and the advice to use --read-only: %s", code, exit.Usage, errs)
		}
	})
}
