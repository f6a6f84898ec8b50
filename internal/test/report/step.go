package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// Files in the directory of a run.
const (
	stepsFile    = "steps"    // one step per line, as JSON
	deferredFile = "deferred" // the integration tests that were turned off
)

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
	Action        string        // pass, fail or skip
	Took          time.Duration // the longest of the test and its subtests, because go test does not add parallel subtests to their parent
	Skip          string        // the message of a test that was skipped as a whole
	NotRun        []string      // why the test or its subtests were left to another target, or what the machine lacks for them
}

// A failure is a failed test, or a package or a command that failed outside any test.
type failure struct {
	Package, Test string
	Messages      [][]string // the lines of each message that may explain the failure, in order
}

// run runs a command, prints its output, and appends its record to dir.
func run(dir, name string, argv []string, out io.Writer) (passed bool, err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return false, err
	}
	fmt.Fprintf(out, "\n== %s\n", name)
	began := time.Now()
	r := newEventReader(out)
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Stdout, cmd.Stderr = r, r
	cmd.WaitDelay = 10 * time.Second // a process that a test left behind can hold the pipe open
	exit := cmd.Run()
	s := r.finish(exit)
	s.Name = name
	s.Began = began
	s.Took = time.Since(began)
	if p := cmd.ProcessState; p != nil {
		s.CPU = p.UserTime() + p.SystemTime()
	}
	record, err := json.Marshal(s)
	if err != nil {
		return false, err
	}
	return len(s.Failures) == 0, errors.Join(
		appendTo(filepath.Join(dir, stepsFile), string(record)+"\n"),
		appendTo(filepath.Join(dir, deferredFile), strings.Join(r.deferred, "")))
}

func appendTo(path, text string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	return errors.Join(err, f.Close())
}

// readSteps returns the steps that were recorded in dir, in the order in which they ended.
func readSteps(dir string) (steps []step, err error) {
	f, err := os.Open(filepath.Join(dir, stepsFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, errors.New("no step was run")
	} else if err != nil {
		return nil, err
	}
	defer f.Close()
	for d := json.NewDecoder(f); d.More(); {
		var s step
		if err := d.Decode(&s); err != nil {
			return nil, fmt.Errorf("%s: %w", f.Name(), err)
		}
		steps = append(steps, s)
	}
	return steps, nil
}
