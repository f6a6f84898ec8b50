package cmd

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"nines/bench"
	"nines/bench/run/assembly"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// TestResume kills all processes of a run during its second trial. Resuming must run that trial again,
// but not the first.
func TestResume(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "run")
	args := shortRunArgs(dir, "--systems", "null,single", "--repeat", "2", "--seed", "3", "--duration", "2s", "--rate", "300")
	plan := assembly.Plan(effective(t, flags(t, args[1:]...))) // the seed determines the order
	first, second := plan[0].Name, plan[1].Name
	p := startProcess(t, args...)
	clitest.Await(t, "the second trial runs", func() bool {
		return clitest.Exists(filepath.Join(resultdir.TrialPath(dir, second+".partial"), results.NodesDir))
	})
	trials := clitest.ChildProcesses(dir)
	if code, _ := p.signal(t, syscall.SIGKILL); code != -1 {
		t.Fatalf("killed, and exit code %d", code)
	}
	for _, pid := range trials { // kill the trial processes before they notice the parent's death and clean up
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
	began := clitest.TrialFacts(t, dir, first).Started

	out, errs, code := nines(t, "run", "--resume", dir)
	clitest.WantCompleted(t, dir, code, errs)
	if !strings.Contains(errs, "[2/4]") || strings.Contains(errs, "[1/4]") || !strings.Contains(out, results.ReportFile) {
		t.Errorf("says\n%s\n%s", errs, out)
	}
	if again := clitest.TrialFacts(t, dir, first).Started; !again.Equal(began) {
		t.Errorf("the trial that had finished was run again, at %v after %v", again, began)
	}
	const all = "null-1 done, single-1 done, null-2 done, single-2 done"
	if got := clitest.TrialStates(t, dir); got != all {
		t.Errorf("trials: %s", got)
	}
	if got := reported(t, dir); got != "null-1, single-1, null-2, single-2" {
		t.Errorf("reported: %s", got)
	}
	clitest.WantNoLeftovers(t, dir)
	run, err := results.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if m := run.Manifest(); len(m.Resumed) != 1 || m.Ended == nil {
		t.Errorf("the manifest: resumed %v, ended %v", m.Resumed, m.Ended)
	}

	// Resuming a complete run regenerates an identical report.
	was := derived(t, dir)
	again, errs, recode := nines(t, "run", "--resume", dir)
	if recode != code || again != out {
		t.Errorf("once more: exit code %d, before %d: %s", recode, code, errs)
	}
	for i, now := range derived(t, dir).text {
		if was.paths[i] != results.ReportFile && was.paths[i] != results.TablesFile && string(now) != string(was.text[i]) {
			t.Errorf("another %s", was.paths[i])
		}
	}
}

// TestResumeRefuses checks that changes that would make it a different run are rejected, and leave the
// directory unchanged.
func TestResumeRefuses(t *testing.T) {
	messages := golden.Open(t)
	run, _ := plannedRun(t, "--systems", "null")
	path := run.Path(results.ManifestFile)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		message string // its name, unless it depends on the machine or the build
		args    []string
		change  [2]string // the text to replace in the manifest, and its replacement
		names   string    // the argument or the value that the error names
		absent  bool      // the manifest may lack the field, such as the module list or the CPU model
	}{
		{message: "a scenario", args: []string{"quickstart"}, names: "quickstart"},
		{message: "flags", args: []string{"--rate", "5", "--systems", "single", "--set", "nodes=5", "--out", "x"}, names: "--systems, --rate, --set, --out"},
		{message: "schema 2", change: [2]string{`"schema": 1`, `"schema": 2`}, names: path},
		{message: "invalid scenario", change: [2]string{"nodes: 3", "nodes: three"}, names: path},
		{change: [2]string{`"go": "go`, `"go": "gone`}, names: "gone"},
		{change: [2]string{`"go.etcd.io/raft/v3": "v`, `"go.etcd.io/raft/v3": "v0`}, names: "go.etcd.io/raft/v3 v0", absent: true},
		{change: [2]string{`"cores": `, `"cores": 987`}, names: " 987"},
		{change: [2]string{`"cpu": "`, `"cpu": "Z80`}, names: "Z80", absent: true},
	} {
		changed := strings.Replace(string(text), tc.change[0], tc.change[1], 1)
		if tc.change[0] != "" && changed == string(text) {
			if tc.absent {
				continue
			}
			t.Fatalf("nothing of %q in the manifest", tc.change[0])
		}
		write(t, path, changed)
		out, errs, code := nines(t, append([]string{"run", "--resume", run.Dir()}, tc.args...)...)
		if code != exit.Usage || out != "" || !strings.Contains(errs, tc.names) {
			t.Errorf("%v: exit code %d: %s", tc, code, errs)
		}
		if tc.message != "" {
			messages.Check(t, tc.message, errs)
		}
		if now, _ := os.ReadFile(path); string(now) != changed {
			t.Errorf("%v: refused, and the manifest is changed", tc)
		}
	}
	_, errs, code := nines(t, "run", "--resume", t.TempDir())
	if code != exit.Usage {
		t.Errorf("an empty directory: exit code %d: %s", code, errs)
	}
	messages.Check(t, "an empty directory", errs)
}

// TestEpisodesInVirtualTime isolates a follower 12 times for 300 ms. All episodes must be in one trial,
// each with evidence and a recovery, and the measured period must end after the last.
func TestEpisodesInVirtualTime(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "run")
	_, errs, code := nines(t, "run", "steady", "--systems", "etcdraft", "--time", "virtual", "--set", "duration=", "--set", "probes.rate=25",
		"--rate", "100", "--set", "faults=[{at: 2s, for: 300ms, fault: isolate(follower), episodes: 12, recover: 5s}]", "--out", dir)
	if code != exit.OK {
		t.Fatalf("exit code %d:\n%s", code, errs)
	}
	r, err := results.ReadTrial(resultdir.TrialPath(dir, "etcdraft-1"))
	if err != nil {
		t.Fatal(err)
	}
	last := bench.Interval{}
	for i, v := range r.Faults {
		if v.Evidence == "" || v.Recovered <= v.End || v.Start < last.Recovered+time.Second && i > 0 {
			t.Errorf("episode %d: %+v after %+v", i, v, last)
		}
		last = v
	}
	if len(r.Faults) != 12 || r.Facts.Episodes.Left != 0 || r.Facts.Duration != last.Recovered+time.Second {
		t.Errorf("%d episodes, %+v, measured for %v, the last recovered at %v", len(r.Faults), r.Facts.Episodes, r.Facts.Duration, last.Recovered)
	}
	clitest.WantNoLeftovers(t, dir)
}

// TestNoRecoveryMakesParts kills the leader with an election timeout of 5 s, but allows only 2 s for
// recovery. Each episode therefore needs a new part of the trial.
func TestNoRecoveryMakesParts(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "run")
	_, errs, _ := nines(t, "run", "steady", "--systems", "etcdraft", "--time", "virtual", "--set", "duration=", "--set", "probes.rate=25",
		"--rate", "100", "--set", "timing.election=5s", "--set", "faults=[{at: 2s, for: 300ms, fault: kill(leader), episodes: 3, recover: 2s}]", "--out", dir)
	if got := reported(t, dir); got != "etcdraft-1, etcdraft-1.2, etcdraft-1.3" {
		t.Errorf("trials: %s\n%s", got, errs)
	}
	if !strings.Contains(errs, "[3/3] etcdraft") {
		t.Errorf("says\n%s", errs)
	}
	clitest.WantNoLeftovers(t, dir)
}
