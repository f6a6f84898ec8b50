// Package clitest has the helpers that the tests of several commands share.
package clitest

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/bench/run/assembly"
	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/results"
)

// Scenario parses a scenario with the real catalog.
func Scenario(t *testing.T, text string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse("test.yaml", []byte(text), assembly.Catalog())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Slow marks a test that renders reports, which is slow under the race detector. The test is skipped
// with -short, and otherwise runs in parallel.
func Slow(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("too slow for -short: renders HTML reports")
	}
	t.Parallel()
}

// A SyncBuffer is a buffer that is safe for concurrent use.
type SyncBuffer struct {
	mu   sync.Mutex
	text []byte
}

// Write implements [io.Writer].
func (b *SyncBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.text = append(b.text, p...)
	return len(p), nil
}

// String returns what was written so far.
func (b *SyncBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return string(b.text)
}

// Await polls until is returns true, and fails the test after a timeout that only a bug should reach.
func Await(t *testing.T, what string, is func() bool) {
	t.Helper()
	AwaitEvery(t, 10*time.Millisecond, what, is)
}

// AwaitEvery is [Await] with another interval, for a condition that takes CPU time to check.
func AwaitEvery(t *testing.T, interval time.Duration, what string, is func() bool) {
	t.Helper()
	const timeout = 3 * time.Minute
	for end := time.Now().Add(timeout); time.Now().Before(end); time.Sleep(interval) {
		if is() {
			return
		}
	}
	t.Fatalf("timed out after %v, waiting until %s", timeout, what)
}

// Exists reports whether a file exists.
func Exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// ChildProcesses returns the IDs of the trial processes that use a results directory. It reads /proc, so
// it finds none outside Linux.
func ChildProcesses(dir string) (pids []int) {
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, f := range files {
		b, _ := os.ReadFile(f)
		if words := strings.Split(string(b), "\x00"); len(words) > 2 && words[1] == "trial" && words[2] == dir {
			pid, _ := strconv.Atoi(strings.Split(f, "/")[2])
			pids = append(pids, pid)
		}
	}
	return pids
}

// AwaitNoChild waits until no trial process uses a results directory.
func AwaitNoChild(t *testing.T, dir string) {
	t.Helper()
	AwaitEvery(t, 200*time.Millisecond, "no child runs", func() bool { return len(ChildProcesses(dir)) == 0 })
}

// WantNoLeftovers checks that no trial process and no temporary file remains for a results directory.
func WantNoLeftovers(t *testing.T, dir string) {
	t.Helper()
	AwaitNoChild(t, dir)
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if name := d.Name(); strings.HasSuffix(name, ".partial") || strings.HasSuffix(name, ".tmp") || strings.HasPrefix(name, ".") || name == setup.DisksDir {
			t.Errorf("left behind: %s", path)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

// TrialStates lists the name and state of each trial in the manifest.
func TrialStates(t *testing.T, dir string) string {
	t.Helper()
	run, err := results.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	var out []string
	for _, e := range run.Manifest().Trials {
		out = append(out, e.Trial+" "+string(e.State))
	}
	return strings.Join(out, ", ")
}

// TrialFacts reads the metadata of a trial.
func TrialFacts(t *testing.T, dir, name string) results.Facts {
	t.Helper()
	r, err := results.ReadTrial(filepath.Join(dir, results.TrialsDir, name))
	if err != nil {
		t.Fatal(err)
	}
	return r.Facts
}

// FinishAll records each trial as complete, with one operation.
func FinishAll(t *testing.T, run *results.Run, all []assembly.Trial) {
	t.Helper()
	for _, p := range all {
		x, err := assembly.Specify(p)
		if err != nil {
			t.Fatal(err)
		}
		files, err := run.Begin(p.Name, p.Label, p.Repeat)
		if err != nil {
			t.Fatal(err)
		}
		if err := files.Samples.Record([]bench.Sample{{Class: bench.Main, Kind: bench.Read, Outcome: bench.OK, Due: 1, Sent: 1, Done: 2}}); err != nil {
			t.Fatal(err)
		}
		if _, err := files.Finish(x.Facts(), nil, nil); err != nil {
			t.Fatal(err)
		}
	}
}

// TrialNames joins the names of the trials with spaces.
func TrialNames(all []analysis.Summary) string {
	var names []string
	for i := range all {
		names = append(names, all[i].Facts.Trial)
	}
	return strings.Join(names, " ")
}

// A Tripwire is a writer that calls Call once, at the first write after it has received the text After.
// If that is empty, it is the very first write.
type Tripwire struct {
	After string
	Call  func()
	Text  SyncBuffer
}

// Write implements [io.Writer].
func (s *Tripwire) Write(b []byte) (int, error) {
	if s.Call != nil && strings.Contains(s.Text.String(), s.After) {
		s.Call()
		s.Call = nil
	}
	return s.Text.Write(b)
}

// Samples is a recorder that keeps all samples in memory.
type Samples struct {
	mu   sync.Mutex
	List []bench.Sample
}

// Record implements [bench.Recorder].
func (s *Samples) Record(batch []bench.Sample) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.List = append(s.List, batch...)
	return nil
}

// Len returns the number of samples so far.
func (s *Samples) Len() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.List)
}
