package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"
)

// A Run records the steps of a make target, which can run concurrently. A step is one command. If it is go test -json,
// its results are printed as go test prints them without -v. The zero value is ready for use.
type Run struct {
	mu       sync.Mutex
	steps    int
	ended    []result // in the order in which their steps ended
	failures []failure
}

// A Command is what a step runs.
type Command struct {
	Name string
	Args []string // the binary and its arguments
	Dir  string
	Env  []string // added to the environment
}

// Step runs a command, prints its output, and records its result.
func (r *Run) Step(ctx context.Context, out io.Writer, c Command) {
	fmt.Fprintf(out, "\n== %s\n", c.Name)
	began := time.Now()
	events := &eventReader{out: out, step: c.Name, running: map[TestName]*testOutput{}}
	cmd := exec.CommandContext(ctx, c.Args[0], c.Args[1:]...)
	cmd.Dir = c.Dir
	cmd.Env = append(cmd.Environ(), c.Env...)
	cmd.Stdout = events
	cmd.Stderr = events
	cmd.Cancel = func() error { return interrupt(cmd.Process) }
	cmd.WaitDelay = 10 * time.Second // a process that a test left behind can hold the pipe open
	events.finish(errors.Join(cmd.Run(), ctx.Err()))
	fmt.Fprintf(out, "-- %s took %.0f s\n", c.Name, time.Since(began).Seconds())

	r.mu.Lock()
	defer r.mu.Unlock()
	r.steps++
	r.ended = append(r.ended, events.ended...)
	r.failures = append(r.failures, events.failures...)
}

// interrupt signals a process and, on Linux, its children. The go command does not pass a signal on to the tests.
func interrupt(p *os.Process) error {
	err := p.Signal(os.Interrupt)
	lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", p.Pid)) // the pattern is valid
	for _, list := range lists {
		children, _ := os.ReadFile(list) // the thread may have ended
		for child := range strings.FieldsSeq(string(children)) {
			if pid, err := strconv.Atoi(child); err == nil {
				p, _ := os.FindProcess(pid) // cannot fail on Linux
				_ = p.Signal(os.Interrupt)  // it may have ended
			}
		}
	}
	return err
}
