package runner

import (
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"nines/analysis"
	"nines/analysis/claims"
	"nines/bench"
	"nines/bench/run/assembly"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/resultdir/resultdirtest"
	"nines/cmd/internal/trialproc"
	"nines/results"
	"nines/testbed/support/clitest"
)

// TestClaimsExit checks that a refuted claim fails the command only if it comes from the user's file.
func TestClaimsExit(t *testing.T) {
	for _, c := range []struct {
		file     string
		verdicts []claims.Verdict
		want     int
	}{
		{"my.yaml", []claims.Verdict{claims.Supported, claims.Supported}, exit.OK},
		{"my.yaml", []claims.Verdict{claims.Inconclusive, claims.Refuted}, exit.Breached},
		{"my.yaml", []claims.Verdict{claims.Inconclusive, claims.Supported}, exit.Invalid},
		{"", []claims.Verdict{claims.Refuted, claims.Supported}, exit.OK},
		{"", []claims.Verdict{claims.Refuted, claims.Inconclusive}, exit.Invalid},
	} {
		r := claims.Report{File: c.file}
		for _, v := range c.verdicts {
			r.Claims = append(r.Claims, claims.Claim{Parts: []claims.Part{{Verdict: claims.Supported}, {Verdict: v}}})
		}
		if got := exit.Report(claimsExit(&r), nil); got != c.want {
			t.Errorf("%+v: exit code %d", c, got)
		}
	}
}

// TestJobs checks that trials run in parallel only if competing for CPUs cannot affect their results.
func TestJobs(t *testing.T) {
	all := runtime.NumCPU() + 1
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(all)) // as in a container, it differs from the number of CPUs
	for text, want := range map[string]int{
		"{systems: [null], repeat: 2}":                   1,
		"{systems: [null], time: virtual}":               1,
		"{systems: [null], time: virtual, repeat: 1000}": min(all, 1000),
	} {
		if got := Jobs(0).Limit(assembly.Plan(clitest.Scenario(t, text)), false); got != want {
			t.Errorf("%s: %d at once, want %d", text, got, want)
		}
		if got := Jobs(0).Limit(assembly.Plan(clitest.Scenario(t, text)), true); got != 1 {
			t.Errorf("%s: %d trials run at once during live observation", text, got)
		}
	}
}

// TestTrialsAreInOrder checks that trials are listed in the scenario's order and their parts by number,
// regardless of the order in which they ran.
func TestTrialsAreInOrder(t *testing.T) {
	s := clitest.Scenario(t, "{systems: [null, single], repeat: 3, warmup: 0s, duration: 1s}")
	run, err := results.Create(filepath.Join(t.TempDir(), "run"), results.Manifest{})
	if err != nil {
		t.Fatal(err)
	}
	clitest.FinishAll(t, run, assembly.Plan(s))
	all, err := RunTrials(t.Context(), &LockedRun{Run: run}, s, console.NewDisplay(nil, true))
	if err != nil {
		t.Fatal(err)
	}
	if got := clitest.TrialNames(all); got != "null-1 single-1 null-2 single-2 null-3 single-3" {
		t.Errorf("%s", got)
	}
	part := func(name string, n int) analysis.Summary {
		return analysis.Summary{Facts: results.Facts{Trial: name, Episodes: &results.Episodes{Part: n}}}
	}
	all = []analysis.Summary{part("single-1", 1), part("null-1.10", 10), part("null-1.9", 9), part("null-1", 1)}
	sortSummaries(all, assembly.List(s))
	if got := clitest.TrialNames(all); got != "null-1 null-1.9 null-1.10 single-1" {
		t.Errorf("%s", got)
	}
}

// TestParts checks that a trial that completed 3 of 10 episodes is followed by a part for the other 7,
// and by another whenever the cluster does not recover. An interrupted run must resume at the right
// part.
func TestParts(t *testing.T) {
	s := clitest.Scenario(t, "{systems: [null, etcdraft], faults: [{at: 2s, for: 1s, fault: isolate(n1), episodes: 10}]}")
	dir := filepath.Join(t.TempDir(), "run")
	run, err := results.Create(dir, results.Manifest{})
	if err != nil {
		t.Fatal(err)
	}
	todo := assembly.Plan(s)
	keep := func(name string, first, left int) {
		p, err := resultdir.FindTrial(todo, dir, name)
		if err != nil {
			t.Fatal(err)
		}
		x, err := assembly.Specify(p)
		if err != nil {
			t.Fatal(err)
		}
		f := x.Facts()
		if f.Episodes.First != first || f.Trial != name || f.Seed != s.Seed || f.Repeat != 1 || f.System != "etcdraft" {
			t.Errorf("%s: %+v, %+v; want it to begin with episode %d", name, f, f.Episodes, first)
		}
		f.Episodes.Left = left
		files, err := run.Begin(p.Name, p.Label, p.Repeat)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := files.Finish(f, []bench.Interval{}, nil); err != nil {
			t.Fatal(err)
		}
	}
	wants := func(complete, missing string) {
		t.Helper()
		names := func(list []assembly.Trial) string {
			var out []string
			for _, p := range list {
				out = append(out, p.Name)
			}
			return strings.Join(out, " ")
		}
		c, m, err := splitComplete(dir, todo)
		if err != nil || names(c) != complete || names(m) != missing {
			t.Errorf("complete %q, missing %q, %v; want %q and %q", names(c), names(m), err, complete, missing)
		}
	}
	wants("", "null-1 etcdraft-1")
	keep("etcdraft-1", 0, 7)
	wants("etcdraft-1", "null-1 etcdraft-1.2")
	keep("etcdraft-1.2", 3, 6)
	wants("etcdraft-1 etcdraft-1.2", "null-1 etcdraft-1.3")
	keep("etcdraft-1.3", 4, 0)
	wants("etcdraft-1 etcdraft-1.2 etcdraft-1.3", "null-1")
	for _, name := range []string{"etcdraft-1.4", "etcdraft-2", "null-1.2"} {
		if _, err := resultdir.FindTrial(todo, dir, name); err == nil {
			t.Errorf("there is a trial %s", name)
		}
	}
}

// TestProcessIsKilled checks that a trial whose process is killed, as by the OOM killer, is kept with
// that reason.
func TestProcessIsKilled(t *testing.T) {
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("finding processes needs /proc")
	}
	s := clitest.Scenario(t, "{systems: [null], warmup: 0s, duration: 1m, load: {rate: 100}, workload: {keys: 10}}")
	run, _ := resultdirtest.NewRun(t, s)
	dir := run.Dir()
	ended := make(chan error)
	go func() {
		_, err := RunTrials(t.Context(), &LockedRun{Run: run}, s, console.NewDisplay(nil, true))
		ended <- err
	}()
	clitest.Await(t, "the trial runs", func() bool {
		return clitest.Exists(filepath.Join(resultdir.TrialPath(dir, "null-1.partial"), results.NodesDir))
	})
	for _, pid := range clitest.ChildProcesses(dir) {
		if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
			t.Error(err)
		}
	}
	if err := <-ended; err != nil {
		t.Error(err)
	}
	killed := trialproc.ExitError{Status: "signal: killed"}
	if f := clitest.TrialFacts(t, dir, "null-1"); f.Failure != killed.Error() || !f.Cut {
		t.Errorf("%+v", f)
	}
	clitest.WantNoLeftovers(t, dir)
}
