package report

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"nines/internal/test/testenv"
)

// Files in the directory of a run.
const (
	usageFile  = "cpu-times.json" // one usage per line
	notRunFile = "not-run.txt"
)

// A Run records steps. Its steps can run concurrently.
type Run struct {
	dir    string
	module Module

	mu    sync.Mutex
	steps []step // in the order in which they ended
}

// A Module is the main module. The summary names packages by their directories in it.
type Module struct{ Path, Dir string }

// A Command is what a step runs.
type Command struct {
	Name string
	Args []string // the binary and its arguments
	Dir  string
	Env  []string // added to the environment
}

// A step is the record of one command.
type step struct {
	Name     string
	Began    time.Time
	Took     time.Duration
	CPU      time.Duration // of the command and the descendants that it waited for
	Tests    []test        // the top-level tests
	Failures []failure     // empty if the step passed
}

// A test is the result of a top-level test.
type test struct {
	Package, Name string
	Action        string   // pass, fail or skip
	Skip          string   // the message of a test that was skipped as a whole
	NotRun        []string // why the test or its subtests were left to another target, or what the machine lacks for them
}

// A failure is a failed test, or a package or a command that failed outside any test.
type failure struct {
	Package, Test string
	Messages      [][]string // the lines of each message that may explain the failure, in order
}

// NewRun begins a run that keeps its files in dir, and removes those of the previous run.
func NewRun(dir string, module Module) (*Run, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	r := &Run{dir: dir, module: module}
	for _, name := range []string{usageFile, notRunFile} {
		if err := os.Remove(r.path(name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	return r, os.MkdirAll(dir, 0o755)
}

func (r *Run) path(name string) string { return filepath.Join(r.dir, name) }

// Step runs a command, prints its output, and records its result.
func (r *Run) Step(ctx context.Context, out io.Writer, c Command) {
	fmt.Fprintf(out, "\n== %s\n", c.Name)
	began := time.Now()
	events := newEventReader(out)
	cmd := exec.CommandContext(ctx, c.Args[0], c.Args[1:]...)
	cmd.Dir = c.Dir
	cmd.Env = append(cmd.Environ(), c.Env...)
	cmd.Stdout = events
	cmd.Stderr = events
	cmd.WaitDelay = 10 * time.Second // a process that a test left behind can hold the pipe open
	exit := cmd.Run()
	s := events.finish(errors.Join(exit, ctx.Err()))
	s.Name = c.Name
	s.Began = began
	s.Took = time.Since(began)
	s.CPU = cpuTime(cmd)

	r.mu.Lock()
	defer r.mu.Unlock()
	r.steps = append(r.steps, s)
}

func (r *Run) ended() []step {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.steps)
}

// A TestName identifies a top-level test.
type TestName struct{ Package, Test string }

// IntegrationTests returns the integration tests that the steps so far have turned off, so that a later step
// can run exactly those.
func (r *Run) IntegrationTests() (names []TestName) {
	for _, t := range resultsByTest(r.ended()) {
		if slices.Contains(t.NotRun, testenv.Deferred) {
			names = append(names, TestName{t.Package, t.Name})
		}
	}
	return names
}
