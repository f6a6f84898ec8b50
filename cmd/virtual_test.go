package cmd

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"nines/analysis"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/runner"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// recordedSummary reads the analysis that a command wrote for a trial.
func recordedSummary(t *testing.T, dir, trial string) (s analysis.Summary) {
	t.Helper()
	if err := results.ReadTrialSummary(resultdir.TrialPath(dir, trial), &s); err != nil {
		t.Fatal(err)
	}
	return s
}

// In virtual time, a stall of known length is measured to within the probe interval, in both repeats.
func TestVirtualTime(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "run")
	_, errs, code := nines(t, "run", "calibrate-stall", "--time", "virtual", "--rate", "200", "--repeat", "2", "--seed", "4", "--out", dir)
	if code != exit.OK {
		t.Fatalf("exit code %d:\n%s", code, errs)
	}
	for _, name := range []string{"null-1", "null-2"} {
		f := clitest.TrialFacts(t, dir, name)
		if !f.Virtual || time.Since(f.Started) > time.Hour || f.CPU != 0 || f.Usage != nil {
			t.Errorf("%s: virtual: %v, started %v, CPU time %v, usage %v", name, f.Virtual, f.Started, f.CPU, f.Usage)
		}
		s := recordedSummary(t, dir, name)
		if s.Gaps.Count != 1 || s.Gaps.Max < 70 || s.Gaps.Max > 90 {
			t.Errorf("%s: %d gaps, the longest of %v ms; want one of 80 ± 10", name, s.Gaps.Count, s.Gaps.Max)
		}
		if s.Lag.P99 != 0 {
			t.Errorf("%s: operations were sent %v ms late where no time passes", name, s.Lag.P99)
		}
	}
}

// TestSameSeedSameFiles checks that the default scenario gives the same results for the same seed, and
// that the summary names a system that runs on goroutines, as hashiraft does, as nondeterministic.
func TestSameSeedSameFiles(t *testing.T) {
	clitest.Slow(t)
	var dirs []string
	for _, systems := range []string{"paxos,etcdraft", "paxos,etcdraft,hashiraft"} {
		dir := filepath.Join(t.TempDir(), "run")
		exitsWith(t, exit.OK, "run", "--time", "virtual", "--rate", "50", "--set", "probes.rate=20", "--set", "workload.keys=50",
			"--systems", systems, "--seed", "1", "--out", dir)
		dirs = append(dirs, dir)
	}
	for name, want := range map[string]results.Engine{"paxos-1": results.EventLoop, "etcdraft-1": results.EventLoop, "hashiraft-1": results.Goroutines} {
		if got := clitest.TrialFacts(t, dirs[1], name).Engine; got != want {
			t.Errorf("%s: engine %q, want %q", name, got, want)
		}
	}
	for _, name := range []string{"paxos-1", "etcdraft-1"} {
		for _, file := range []string{results.SamplesFile, results.FaultsFile, results.EventsFile} {
			first, err1 := os.ReadFile(filepath.Join(resultdir.TrialPath(dirs[0], name), file))
			second, err2 := os.ReadFile(filepath.Join(resultdir.TrialPath(dirs[1], name), file))
			if err := errors.Join(err1, err2); err != nil || !bytes.Equal(first, second) {
				t.Errorf("%s: %s differs between the runs (error: %v)", name, file, err)
			}
		}
	}
	messages := golden.Open(t)
	s := recordedSummary(t, dirs[0], "paxos-1")
	repeatable := summaryText(t, s)
	s.Facts.Engine = results.Goroutines
	unrepeatable := summaryText(t, s)
	if len(unrepeatable) <= len(repeatable) {
		t.Errorf("the summary has no note on the engine:\n%s", unrepeatable)
	}
	messages.Check(t, "event loop", golden.Words(repeatable))
	messages.Check(t, "goroutines", golden.Words(unrepeatable))
}

// An election timeout that is too short for the link latency causes a warning before the run and in its
// results. It must not add latency beyond the round trips.
func TestElectionTimeoutShorterThanLinks(t *testing.T) {
	clitest.Slow(t)
	dir := t.TempDir()
	file, out := filepath.Join(dir, "short.yaml"), filepath.Join(dir, "run")
	write(t, file, "{systems: etcdraft, time: virtual, duration: 10s, warmup: 1s, load: {rate: 100}, faults: [], probes: {rate: 20}, workload: {keys: 50}, "+
		"links: [[0s, 60ms, 60ms], [60ms, 0s, 60ms], [60ms, 60ms, 0s]], timing: {heartbeat: 10ms, election: 130ms}}")
	_, errs := exitsWith(t, exit.OK, "run", file, "--out", out)
	warnings := runner.TimeoutWarnings(effective(t, flags(t, file)))
	if len(warnings) != 1 || !strings.Contains(oneLine(errs), warnings[0]) {
		t.Fatalf("want one warning, %q, in:\n%s", warnings, errs)
	}
	golden.Open(t).Check(t, "warning", warnings[0])
	s := recordedSummary(t, out, "etcdraft-1")
	if !slices.ContainsFunc(s.Gates, func(g analysis.Gate) bool { return g.Name == analysis.GateElection && g.Warn }) {
		t.Errorf("no gate warns: %+v", s.Gates)
	}
	if p99 := s.Response.P99; p99 < 170 || p99 > 185 {
		t.Errorf("p99 is %v ms, want three round trips of 60 ms", p99)
	}
}

// startVirtualTrial starts a long trial in virtual time, and returns when it has begun.
func startVirtualTrial(t *testing.T) (dir string, p *process) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "run")
	p = startProcess(t, "run", "steady", "--systems", "null", "--time", "virtual", "--duration", "1h", "--out", dir)
	clitest.Await(t, "the trial runs", func() bool {
		return clitest.Exists(filepath.Join(resultdir.TrialPath(dir, "null-1.partial"), results.NodesDir))
	})
	return dir, p
}

// An interrupted virtual-time trial is abandoned, whatever its synctest bubble is doing.
func TestInterruptVirtualTime(t *testing.T) {
	t.Parallel()
	dir, p := startVirtualTrial(t)
	if code, _ := p.signal(t, syscall.SIGINT); code != exit.Interrupted {
		t.Errorf("exit code %d, want %d:\n%s", code, exit.Interrupted, &p.err)
	}
	if clitest.Exists(dir) {
		t.Error("the directory was left behind although nothing is in it")
	}
}

// A trial that panics in virtual time is kept with the reason, like any other.
func TestPanicInVirtualTime(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "run")
	nines(t, "run", "steady", "--systems", "null", "--set", "systems[0].panics=300ms", "--time", "virtual",
		"--duration", "1s", "--out", dir)
	if f := clitest.TrialFacts(t, dir, "null-1"); !strings.Contains(f.Failure, "panic") || !f.Cut {
		t.Errorf("%+v", f)
	}
	clitest.WantNoLeftovers(t, dir)
}
