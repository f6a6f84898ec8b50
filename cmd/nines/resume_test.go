package main

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"nines/bench"
	"nines/cmd/nines/internal/clitest"
	"nines/cmd/nines/internal/exit"
	"nines/cmd/nines/internal/resultdir"
	"nines/internal/assembly"
	"nines/results"
)

// TestResume kills all processes of a run during its second trial. Resuming must run that trial again,
// but not the first.
func TestResume(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "run")
	p := startProcess(t, shortRunArgs(dir, "--systems", "null,single", "--repeat", "2", "--seed", "3", "--duration", "3s", "--rate", "200")...)
	var first, second string // the seed determines the order
	for i, q := range assembly.Plan(effective(t, flags(t, shortRunArgs(dir, "--systems", "null,single", "--repeat", "2", "--seed", "3", "--duration", "3s", "--rate", "200")[1:]...))) {
		if i == 0 {
			first = q.Name
		} else if i == 1 {
			second = q.Name
		}
	}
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
	if !strings.Contains(errs, "[2/4]") || strings.Contains(errs, "[1/4]") || !strings.Contains(out, "Report: ") {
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
	dir := filepath.Join(t.TempDir(), "run")
	c := flags(t, shortRunArgs(dir, "--systems", "null")[1:]...)
	run, _, err := c.create(effective(t, c))
	if err != nil {
		t.Fatal(err)
	}
	path := run.Path(results.ManifestFile)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		args   []string
		change [2]string // the text to replace in the manifest, and its replacement
		says   string
		absent bool // the manifest may lack the field, such as the module list or the CPU model
	}{
		{args: []string{"quickstart"}, says: "unchanged: remove quickstart"},
		{args: []string{"--rate", "5", "--systems", "single", "--set", "nodes=5", "--out", "x"}, says: "unchanged: remove --systems, --rate, --set, --out"},
		{change: [2]string{`"schema": 1`, `"schema": 2`}, says: "schema 2; this version of nines reads schema 1"},
		{change: [2]string{`"go": "go`, `"go": "gone`}, says: "was started by another version (Go gone"},
		{change: [2]string{`"go.etcd.io/raft/v3": "v`, `"go.etcd.io/raft/v3": "v0`}, says: "was started by another version (go.etcd.io/raft/v3 v0", absent: true},
		{change: [2]string{`"cores": `, `"cores": 9`}, says: "was started on another machine (cores 9"},
		{change: [2]string{`"cpu": "`, `"cpu": "Z`}, says: "was started on another machine (CPU Z", absent: true},
		{change: [2]string{"nodes: 3", "nodes: three"}, says: "the scenario in " + path},
	} {
		changed := strings.Replace(string(text), tc.change[0], tc.change[1], 1)
		if tc.change[0] != "" && changed == string(text) {
			if tc.absent {
				continue
			}
			t.Fatalf("nothing of %q in the manifest", tc.change[0])
		}
		write(t, path, changed)
		out, errs, code := nines(t, append([]string{"run", "--resume", dir}, tc.args...)...)
		if code != exit.Usage || out != "" || !strings.Contains(errs, tc.says) {
			t.Errorf("%v: exit code %d: %s\nwant %q", tc, code, errs, tc.says)
		}
		if now, _ := os.ReadFile(path); string(now) != changed {
			t.Errorf("%v: refused, and the manifest is changed", tc)
		}
	}
	if _, errs, code := nines(t, "run", "--resume", t.TempDir()); code != exit.Usage || !strings.Contains(errs, "not a results directory") {
		t.Errorf("an empty directory: exit code %d: %s", code, errs)
	}
}

// TestEpisodesInVirtualTime isolates a follower 12 times for 300 ms. All episodes must be in one trial,
// each with evidence and a recovery, and the measured period must end after the last.
func TestEpisodesInVirtualTime(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "run")
	_, errs, code := nines(t, "run", "steady", "--systems", "etcdraft", "--time", "virtual", "--set", "duration=",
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
	_, errs, _ := nines(t, "run", "steady", "--systems", "etcdraft", "--time", "virtual", "--set", "duration=",
		"--rate", "100", "--set", "timing.election=5s", "--set", "faults=[{at: 2s, for: 300ms, fault: kill(leader), episodes: 3, recover: 2s}]", "--out", dir)
	if got := reported(t, dir); got != "etcdraft-1, etcdraft-1.2, etcdraft-1.3" {
		t.Errorf("trials: %s\n%s", got, errs)
	}
	if !strings.Contains(errs, "[3/3] etcdraft part 3") {
		t.Errorf("says\n%s", errs)
	}
	clitest.WantNoLeftovers(t, dir)
}
