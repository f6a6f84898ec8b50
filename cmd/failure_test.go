package cmd

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench/run/assembly"
	"nines/bench/run/setup"
	"nines/bench/trial"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/trialproc"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// TestSystemPanics checks that a trial whose system panics is kept with the reason, the stack traces and
// the node logs, and that the run continues.
func TestSystemPanics(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "run")
	began := time.Now()
	out, errs, code := nines(t, shortRunArgs(dir, "--set", "systems=[{system: null, label: dies, panics: 300ms}, {system: null, label: lives}]")...)
	if code != exit.Invalid {
		t.Errorf("exit code %d, want %d:\n%s", code, exit.Invalid, errs)
	}
	if got := clitest.TrialStates(t, dir); got != "dies-1 failed, lives-1 done" {
		t.Errorf("trials: %s", got)
	}
	f := clitest.TrialFacts(t, dir, "dies-1")
	stacks, err := os.ReadFile(filepath.Join(resultdir.TrialPath(dir, "dies-1"), results.StacksFile))
	reason, _, _ := strings.Cut(string(stacks), "\n")
	if err != nil || !strings.HasPrefix(reason, "panic: null") || !strings.Contains(string(stacks), "goroutine ") {
		t.Fatalf("stacks: %v, %.200s", err, stacks)
	}
	if !strings.Contains(f.Failure, reason) || !f.Cut || len(f.Nodes) != 3 || f.Started.Before(began) || f.Started.After(time.Now()) {
		t.Errorf("%+v", f)
	}
	golden.Open(t).Check(t, "failure", f.Failure)
	for what, text := range map[string]string{"the tables": out, "the lines": errs} {
		if !strings.Contains(joinWords(text), reason) {
			t.Errorf("%s do not give the reason:\n%s", what, text)
		}
	}
	if !clitest.Exists(filepath.Join(resultdir.TrialPath(dir, "dies-1"), results.NodesDir, "n1.log")) {
		t.Error("the logs of the nodes are lost")
	}
	if got := reported(t, dir); got != "dies-1, lives-1" {
		t.Errorf("reported: %s", got)
	}
	clitest.WantNoLeftovers(t, dir)
}

// TestNodeDoesNotComeBack checks that a node that cannot restart fails the trial, and that the recorded
// data is kept.
func TestNodeDoesNotComeBack(t *testing.T) {
	t.Parallel()
	run, _ := plannedRun(t, "--systems", "single", "--set", "disk.kind=files", "--duration", "5s",
		"--set", "faults=[{at: 100ms, for: 4s, fault: kill(leader)}]")
	dir := run.Dir()
	tampered := false
	child := trialproc.Child{OnMessage: func(m console.TrialStatus) {
		if m.Phase != trial.Measuring || m.At < 300*time.Millisecond || tampered {
			return
		}
		tampered = true
		disk := filepath.Join(m.Dir, setup.DisksDir, "n1")
		if err := os.RemoveAll(disk); err != nil {
			t.Error(err)
		}
		write(t, disk, "no directory")
	}}
	if err := child.Run(t.Context(), run.Dir(), "single-1"); err != nil || !tampered {
		t.Fatalf("%v; tampered: %v", err, tampered)
	}
	f := clitest.TrialFacts(t, dir, "single-1")
	if !strings.Contains(f.Failure, "kill(leader)") || f.Cut {
		t.Errorf("the failure is %q", f.Failure)
	}
	golden.Open(t).Check(t, "failure", f.Failure)
	sum, err := analysis.Trial(resultdir.TrialPath(dir, "single-1"), analysis.Options{})
	if err != nil || sum.Valid || sum.Counts.Due < 100 {
		t.Errorf("%v: %+v", err, sum.Counts)
	}
	if got := clitest.TrialStates(t, dir); got != "single-1 failed" {
		t.Errorf("trials: %s", got)
	}
	clitest.WantNoLeftovers(t, dir)
}

// TestInterrupted checks that finished trials are kept and reported, and that the unfinished trial
// leaves no files.
func TestInterrupted(t *testing.T) {
	clitest.Slow(t)
	dir, p := startSecondTrial(t)
	if code, _ := p.signal(t, syscall.SIGINT); code != exit.Interrupted {
		t.Errorf("exit code %d, want %d", code, exit.Interrupted)
	}
	ending := finalError(t, p.err.String())
	if !strings.Contains(ending, "single-1") || !strings.Contains(ending, "nines run --resume "+dir) {
		t.Errorf("says %s", &p.err)
	}
	golden.Open(t).Check(t, "error", ending)
	if got := clitest.TrialStates(t, dir); got != "null-1 done, single-1 planned" {
		t.Errorf("trials: %s", got)
	}
	if got := reported(t, dir); got != "null-1" || !clitest.Exists(filepath.Join(dir, results.ReportFile)) {
		t.Errorf("reported: %s", got)
	}
	run, err := results.Open(dir)
	if err != nil || run.Manifest().Ended != nil {
		t.Errorf("%v; the manifest says that the run came to its end", err)
	}
	clitest.WantNoLeftovers(t, dir)
	checkResumes(t, dir, "null-1 done, single-1 done", "null-1")
}

// startSecondTrial starts a run of two trials, and returns when the second has begun.
func startSecondTrial(t *testing.T) (dir string, p *process) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "run")
	p = startProcess(t, shortRunArgs(dir, "--systems", "null,single", "--duration", "3s", "--rate", "200")...)
	clitest.Await(t, "the second trial runs", func() bool { return clitest.Exists(resultdir.TrialPath(dir, "single-1.partial")) })
	return dir, p
}

func TestAccuracyOfInterrupt(t *testing.T) {
	testenv.Accuracy(t)
	for clock, start := range map[string]func(*testing.T) (string, *process){"real": startSecondTrial, "virtual": startVirtualTrial} {
		_, p := start(t)
		if _, took := p.signal(t, syscall.SIGINT); took > 10*time.Second {
			t.Errorf("a run in %s time took %v to exit after SIGINT, want at most 10s", clock, took)
		}
	}
}

// TestInterruptedAtOnce checks that nothing is kept if no trial has finished.
func TestInterruptedAtOnce(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "run")
	p := startProcess(t, shortRunArgs(dir, "--systems", "null", "--set", "warmup=2m")...)
	clitest.Await(t, "the trial runs", func() bool { return clitest.Exists(resultdir.TrialPath(dir, "null-1.partial")) })
	code, _ := p.signal(t, syscall.SIGTERM)
	if code != exit.Interrupted {
		t.Errorf("exit code %d: %s", code, &p.err)
	}
	golden.Open(t).Check(t, "error", finalError(t, p.err.String()))
	if clitest.Exists(dir) {
		t.Error("the directory was left behind")
	}
}

// TestInterruptedWhileHung interrupts a trial whose goroutines hang. One signal must end a run of
// several trials. A run of a single trial must exit at the second signal.
func TestInterruptedWhileHung(t *testing.T) {
	t.Parallel()
	for systems, twice := range map[string]bool{"{system: null, hangs: 10ms}, single": false, "{system: null, hangs: 10ms}": true} {
		t.Run(systems, func(t *testing.T) {
			t.Parallel()
			dir := filepath.Join(t.TempDir(), "run")
			p := startProcess(t, shortRunArgs(dir, "--set", "systems=["+systems+"]", "--set", "duration=1m", "--metrics", "127.0.0.1:0")...)
			awaitMetrics(t, p, "all sessions hang, so that operations are dropped", func(values map[string]float64) bool {
				return values[series(`nines_operations_total{trial="null-1",system="null",period="measured",outcome="dropped"}`)] > 0
			})
			if twice {
				before := len(p.err.String())
				if err := p.Process.Signal(os.Interrupt); err != nil {
					t.Fatal(err)
				}
				notice := regexp.MustCompile(`(?m)^\pL`) // a progress line begins with a bracket
				clitest.Await(t, "it has been heard", func() bool { return notice.MatchString(p.err.String()[before:]) })
				time.Sleep(duplicateSignalWindow) // an earlier signal would count as a duplicate
			}
			code, took := p.signal(t, syscall.SIGINT)
			if code != exit.Interrupted {
				t.Errorf("exit code %d after %v: %s", code, took, &p.err)
			}
			if left := len(clitest.ChildProcesses(dir)); twice && left == 0 && runtime.GOOS == "linux" {
				t.Errorf("it waited for the process of the trial, %v", took)
			}
			clitest.AwaitNoChild(t, dir)
			if clitest.Exists(resultdir.TrialPath(dir, "null-1.partial")) {
				t.Error("left a part of a trial")
			}
		})
	}
}

// TestKilled checks that the child process exits and removes its trial when the parent is killed.
func TestKilled(t *testing.T) {
	clitest.Slow(t)
	dir, p := startSecondTrial(t)
	p.signal(t, syscall.SIGKILL)
	clitest.WantNoLeftovers(t, dir)
	if got := clitest.TrialStates(t, dir); got != "null-1 done, single-1 planned" {
		t.Errorf("trials: %s", got)
	}
	_, errs := exitsWith(t, exit.Invalid, "report", dir, "-q")
	if reported(t, dir) != "null-1" || !strings.Contains(errs, "single-1 did not finish") {
		t.Errorf("reported %s, want null-1 and a warning about single-1:\n%s", reported(t, dir), errs)
	}
}

// TestFullDisk checks that a run can be resumed after the disk was full. It needs permission to mount a
// small file system; TestFileSizeLimit does not.
func TestFullDisk(t *testing.T) {
	testenv.Integration(t)
	t.Setenv("NINES_RESOURCE_CHECK", "off") // the resource check would refuse these runs before the disk is full
	// The manifest grows with the metrics and the libraries, and an update needs room for a second copy.
	planned, _ := plannedRun(t, "--systems", "null")
	file, err := os.Stat(planned.Path(results.ManifestFile))
	if err != nil {
		t.Fatal(err)
	}
	const page = 4 << 10
	manifest := file.Size() + page
	for _, c := range []struct {
		name  string
		size  int64
		args  []string
		names string // the file, trial or command that the error names
		kept  string // the trials that must be kept
	}{
		{"at once", page, nil, "manifest.json", ""},
		{"start of a trial", manifest, []string{"--systems", "null"}, "manifest.json", ""},
		{"samples", 2*manifest + page, []string{"--systems", "null", "--rate", "20000"}, "samples.parquet", ""},
		{"nodes", 2*manifest + 140<<10, []string{"--systems", "null,single", "--set", "disk.kind=files", "--set", "workload.value_size=2000"},
			"single-1", "null-1 done, single-1 planned"},
		{"report", 2*manifest + 120<<10, []string{"--systems", "null"}, "nines report ", "null-1 done"},
	} {
		at := filepath.Join(t.TempDir(), "full")
		if err := os.Mkdir(at, 0o755); err != nil {
			t.Fatal(err)
		}
		testenv.Require(t, os.NewSyscallError("mount", syscall.Mount("tmpfs", at, "tmpfs", 0, "size="+strconv.FormatInt(c.size, 10))))
		t.Cleanup(func() {
			if err := syscall.Unmount(at, 0); err != nil {
				t.Error(err)
			}
		})
		dir := filepath.Join(at, "run")
		out, errs, code := nines(t, shortRunArgs(dir, c.args...)...)
		if code != exit.Usage || out != "" || !strings.Contains(errs, syscall.ENOSPC.Error()) || !strings.Contains(errs, c.names) {
			t.Errorf("%s: exit code %d, output %q:\n%s", c.name, code, out, errs)
		}
		if strings.Count(errs, results.ManifestFile) > 1 {
			t.Errorf("%s: the file is named twice:\n%s", c.name, errs)
		}
		if c.name == "nodes" { // the other errors name temporary files
			cause, _, _ := strings.Cut(finalError(t, errs), "\n")
			golden.Open(t).Check(t, c.name, cause)
		}
		if c.kept == "" {
			if clitest.Exists(dir) {
				t.Errorf("%s: the directory was left behind", c.name)
			}
			continue
		}
		if got := clitest.TrialStates(t, dir); got != c.kept {
			t.Errorf("%s: trials: %s", c.name, got)
		}
		if clitest.Exists(filepath.Join(dir, results.ReportFile)) || clitest.Exists(filepath.Join(dir, results.ChartsDir)) {
			t.Errorf("%s: half a report", c.name)
		}
		clitest.WantNoLeftovers(t, dir)
		if err := syscall.Mount("tmpfs", at, "tmpfs", syscall.MS_REMOUNT, "size=64m"); err != nil {
			t.Fatal(err)
		}
		checkResumes(t, dir, strings.ReplaceAll(c.kept, "planned", "done"), "null-1")
	}
}

// TestFileSizeLimit uses RLIMIT_FSIZE, which needs no privileges, to fail the writes of the second
// trial's samples and of the charts. The run must stop, keep the finished trial, and resume once the
// limit is lifted.
func TestFileSizeLimit(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "run")
	var args []string
	var all []assembly.Trial
	for seed := 1; len(all) == 0 || all[0].Scenario.Load.Rate != 900; seed++ { // find a seed that runs the small trial first
		args = shortRunArgs(dir, "--systems", "null", "--set", "matrix={load.rate: [900, 20000]}", "--seed", strconv.Itoa(seed))
		all = assembly.Plan(effective(t, flags(t, args[1:]...)))
	}
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	p := exec.CommandContext(t.Context(), "sh", append([]string{"-c", `ulimit -f 200 && exec "$0" "$@"`, program}, args...)...) // ulimit -f counts 512-byte blocks
	p.Env = append(p.Environ(), withPNG)
	out, err := p.CombinedOutput()
	if text := string(out); p.ProcessState.ExitCode() != exit.Usage || !strings.Contains(text, "samples.parquet") ||
		!strings.Contains(text, syscall.EFBIG.Error()) || !strings.Contains(text, "nines report "+dir) {
		t.Errorf("%v: %s", err, out)
	}
	if clitest.Exists(filepath.Join(dir, results.ReportFile)) || clitest.Exists(filepath.Join(dir, results.ChartsDir)) {
		t.Error("half a report")
	}
	first, second := all[0].Name, all[1].Name
	if got := clitest.TrialStates(t, dir); got != first+" done, "+second+" planned" {
		t.Errorf("trials: %s", got)
	}
	clitest.WantNoLeftovers(t, dir)
	checkResumes(t, dir, first+" done, "+second+" done", first)
}

// checkResumes resumes a run, and checks that the wanted trials are reported and that the finished trial
// is byte-identical.
func checkResumes(t *testing.T, dir, want, finished string) {
	t.Helper()
	was := contents(t, resultdir.TrialPath(dir, finished))
	_, errs, code := nines(t, "run", "--resume", dir)
	clitest.WantCompleted(t, dir, code, errs)
	if got := clitest.TrialStates(t, dir); got != want {
		t.Errorf("after going on: %s, want %s", got, want)
	}
	if got := reported(t, dir); got != strings.ReplaceAll(want, " done", "") || !clitest.Exists(filepath.Join(dir, results.ReportFile)) {
		t.Errorf("after going on it reports %s", got)
	}
	now := contents(t, resultdir.TrialPath(dir, finished))
	for path, text := range was {
		if now[path] != text {
			t.Errorf("going on changed %s of %s, which had finished", path, finished)
		}
	}
	if was[results.SamplesFile] == "" || was[results.FactsFile] == "" {
		t.Errorf("%s had nothing to keep", finished)
	}
	clitest.WantNoLeftovers(t, dir)
}

// contents reads all files below a directory.
func contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := make(map[string]string)
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		b, err := os.ReadFile(path)
		all[strings.TrimPrefix(path, dir+"/")] = string(b)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}
