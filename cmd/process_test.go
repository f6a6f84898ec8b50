package cmd

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"nines/bench/run/assembly"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/trialproc"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// shortRunArgs returns the arguments for trials of about a second, with just enough requests for a p99. A
// busy machine can make them invalid.
func shortRunArgs(dir string, args ...string) []string {
	all := []string{"run", "steady", "--set", "warmup=0s", "--set", "load.abandon=1s", "--set", "settle=5s",
		"--set", "disk.kind=memory", "--set", "workload.keys=50", "--out", dir}
	for _, flag := range [][]string{{"--duration", "600ms"}, {"--rate", "900"}} {
		if !slices.Contains(args, flag[0]) {
			all = append(all, flag...)
		}
	}
	return append(all, args...)
}

// plannedRun creates the results directory for [shortRunArgs], and returns it with its trials, which have
// not run.
func plannedRun(t *testing.T, args ...string) (*results.Run, []assembly.Trial) {
	t.Helper()
	c := flags(t, shortRunArgs(filepath.Join(t.TempDir(), "run"), args...)[1:]...)
	s := effective(t, c)
	run, _, err := createRun(c, s)
	if err != nil {
		t.Fatal(err)
	}
	return run, assembly.Plan(s)
}

// A process is nines running as a child process.
type process struct {
	*exec.Cmd
	err clitest.SyncBuffer
}

func startProcess(t *testing.T, args ...string) *process {
	t.Helper()
	p := &process{Cmd: exec.CommandContext(t.Context(), trialproc.Executable(), args...)}
	p.Stderr = &p.err
	p.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // a process group of its own, as a shell would create
	if err := p.Start(); err != nil {
		t.Fatal(err)
	}
	return p
}

// signal signals the process group, as a terminal does. It returns the exit code and the time that the
// process took to exit.
func (p *process) signal(t *testing.T, s syscall.Signal) (code int, took time.Duration) {
	t.Helper()
	if err := syscall.Kill(-p.Process.Pid, s); err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	_ = p.Wait() // the caller checks the exit code
	return p.ProcessState.ExitCode(), time.Since(began)
}

// reported lists the trials in summary.csv.
func reported(t *testing.T, dir string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(dir, results.SummaryFile))
	if err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(bytes.NewReader(b)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	var out []string
	for _, r := range rows[1:] {
		out = append(out, r[0])
	}
	return strings.Join(out, ", ")
}

// TestRun runs two systems from the command line to the report, and checks that the report regenerated
// from the files is byte-identical.
func TestRun(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "run")
	out, errs, code := nines(t, shortRunArgs(dir, "--systems", "null,single", "--repeat", "2",
		"--set", "disk.kind=files", "--duration", "1500ms", "--set", "faults=[{at: 1100ms, for: 100ms, fault: kill(leader)}]")...)
	clitest.WantCompleted(t, dir, code, errs)
	for _, want := range []string{filepath.Join(dir, results.ReportFile), "single", "kill(leader)"} {
		if !strings.Contains(out, want) {
			t.Errorf("nothing of %q in:\n%s", want, out)
		}
	}
	outline, progress, _ := strings.Cut(errs, "[1/4]")
	if !strings.Contains(outline, dir) || !strings.Contains(progress, "[4/4]") {
		t.Errorf("want the directory, and the progress of four trials, in:\n%s", errs)
	}
	golden.Open(t).Check(t, "outline", joinWords(outline))
	clitest.WantNoLeftovers(t, dir)
	if got := clitest.TrialStates(t, dir); strings.Count(got, " done") != 4 {
		t.Errorf("trials: %s", got)
	}
	was := derived(t, dir)
	for _, path := range was.paths {
		if err := os.Remove(filepath.Join(dir, path)); err != nil {
			t.Fatal(err)
		}
	}
	again, errs, recode := nines(t, "report", dir)
	if recode != code || again != out {
		t.Errorf("nines report: exit code %d, before %d: %s\n%s", recode, code, errs, again)
	}
	now := derived(t, dir)
	if !slices.Equal(was.paths, now.paths) {
		t.Errorf("made again: %v, before %v", now.paths, was.paths)
	}
	for i, path := range was.paths {
		if i < len(now.text) && !bytes.Equal(was.text[i], now.text[i]) {
			t.Errorf("another %s", path)
		}
	}
}

type files struct {
	paths []string
	text  [][]byte
}

// derived reads the files that are generated from the recorded data.
func derived(t *testing.T, dir string) (f files) {
	t.Helper()
	for _, pattern := range []string{
		results.SummaryFile, results.BenchFile, results.TablesFile, results.ReportFile, results.ChartsDir + "/*",
		results.TrialsDir + "/*/" + results.TrialSummaryFile, results.TrialsDir + "/*/" + results.LatencyFile,
	} {
		paths, err := filepath.Glob(filepath.Join(dir, pattern))
		if err != nil || len(paths) == 0 {
			t.Fatalf("no %s: %v", pattern, err)
		}
		for _, p := range paths {
			b, err := os.ReadFile(p)
			if err != nil {
				t.Fatal(err)
			}
			rel, err := filepath.Rel(dir, p)
			if err != nil {
				t.Fatal(err)
			}
			f.paths, f.text = append(f.paths, rel), append(f.text, b)
		}
	}
	return f
}

// TestOutputs checks that --json prints only JSON, that --quiet prints nothing, and that a closed pipe
// does no harm.
func TestOutputs(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "run")
	out, errs, code := nines(t, shortRunArgs(dir, "--systems", "null", "--json")...)
	clitest.WantCompleted(t, dir, code, errs)
	var got struct {
		Dir    string
		Trials []struct{ Verdict string }
	}
	if err := json.Unmarshal([]byte(out), &got); err != nil || got.Dir != dir || len(got.Trials) != 1 || !strings.Contains(errs, "[1/1] null") {
		t.Errorf("%v: %+v; beside it %s", err, got, errs)
	}
	for _, flags := range [][]string{{"-q"}, {"--quiet", "--json"}} {
		again, errs, recode := nines(t, append([]string{"report", dir}, flags...)...)
		if recode != code || errs != "" || (again == "") != (len(flags) == 1) || again != "" && again != out {
			t.Errorf("%v: exit code %d, %q, %d bytes", flags, recode, errs, len(again))
		}
	}
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	p := exec.CommandContext(t.Context(), trialproc.Executable(), "report", dir)
	p.Stdout = w
	_ = p.Run()
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	if status := p.ProcessState.Sys().(syscall.WaitStatus); !status.Signaled() || status.Signal() != syscall.SIGPIPE {
		t.Errorf("a closed pipe: %v, want the usual end of a program whose output nobody reads", p.ProcessState)
	}
	clitest.WantNoLeftovers(t, dir)
}

// TestReportRefuses checks that truncated files, unrelated files and other format versions are rejected.
func TestReportRefuses(t *testing.T) {
	clitest.Slow(t)
	messages := golden.Open(t)
	run, plan := plannedRun(t, "--systems", "null")
	clitest.FinishAll(t, run, plan)
	dir := run.Dir()
	if _, errs, code := nines(t, "report", dir); code != exit.Invalid { // the trial has one request
		t.Fatalf("exit code %d: %s", code, errs)
	}
	trial := results.TrialsDir + "/null-1/"
	for _, c := range []struct {
		name, file string
		change     func(text string) string
	}{
		{"half a manifest", results.ManifestFile, func(s string) string { return s[:len(s)/2] }},
		{"manifest of schema 7", results.ManifestFile, func(s string) string { return strings.Replace(s, `"schema": 1`, `"schema": 7`, 1) }},
		{"facts that are a list", trial + results.FactsFile, func(string) string { return "[]" }},
		{"facts of schema 0", trial + results.FactsFile, func(s string) string { return strings.Replace(s, `"schema": 2`, `"schema": 0`, 1) }},
		{"truncated samples", trial + results.SamplesFile, func(s string) string { return s[:len(s)-9] }},
		{"foreign samples", trial + results.SamplesFile, func(string) string { return "PAR1 and so on PAR1" }},
		{"foreign faults", trial + results.FaultsFile, func(string) string { return "nothing\n" }},
	} {
		path := filepath.Join(dir, c.file)
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		write(t, path, c.change(string(text)))
		before := derived(t, dir)
		out, errs, code := nines(t, "report", dir)
		if code != exit.Usage || out != "" || !strings.Contains(errs, dir) || !strings.Contains(errs, filepath.Base(path)) {
			t.Errorf("%s: exit code %d: %s", c.name, code, errs)
		}
		messages.Check(t, c.name, regexp.MustCompile(`\d+ of its \d+`).ReplaceAllString(errs, "N of its N")) // the sizes vary by machine
		for i, b := range derived(t, dir).text {
			if !bytes.Equal(b, before.text[i]) {
				t.Errorf("%s: refused, and changed %s", c.file, before.paths[i])
			}
		}
		write(t, path, string(text))
	}
	if err := os.RemoveAll(filepath.Join(dir, results.TrialsDir, "null-1")); err != nil {
		t.Fatal(err)
	}
	_, errs, code := nines(t, "report", dir)
	if code != exit.Usage {
		t.Errorf("nothing to report: exit code %d: %s", code, errs)
	}
	messages.Check(t, "no trial", errs)
}
