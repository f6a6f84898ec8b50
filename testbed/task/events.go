package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"nines/internal/testenv"
)

// An event is a line of go test -json.
type event struct{ Action, Package, Test, Output, OutputType, FailedBuild string }

// A TestName identifies a test or a subtest. Test is empty for the package itself.
type TestName struct{ Package, Test string }

// String returns the package and the test.
func (t TestName) String() string { return strings.TrimSpace(t.Package + " " + t.Test) }

func (t TestName) topLevel() TestName {
	t.Test, _, _ = strings.Cut(t.Test, "/")
	return t
}

// A result is the end of a test in one step.
type result struct {
	TestName
	skip string // why it did not run; empty if it passed or failed
}

// A failure is a failed test, or a package or a command that failed outside any test.
type failure struct {
	TestName
	step  string
	cause []string
}

var (
	// crash matches the first line of a failure that the runtime, the race detector or goleak reports.
	crash = regexp.MustCompile(`^\s*(panic: |fatal error: |WARNING: DATA RACE|goleak: )`)
	// crashDetail matches the position of a call in a stack trace, and a test that was running at a timeout.
	crashDetail = regexp.MustCompile(`^\s+/\S+\.go:\d+|^\t\t\S+ \(\S+\)`)
	// library matches a position in the standard library or in another module.
	library = regexp.MustCompile(`/src/(runtime|testing|time)/|/[^/]+@v\d`)
	// message matches the first line of what a test has logged, and captures it without its position.
	message = regexp.MustCompile(`^\s+\S+\.go:\d+: (.*)`)
)

// A testOutput is the lines that a test or a package has printed.
type testOutput struct {
	all, errors []string
	crashed     bool
	lastMessage string
}

func (o *testOutput) add(e event) {
	if e.OutputType == "frame" && strings.HasPrefix(e.Output, "=== ") {
		return
	}
	o.all = append(o.all, e.Output)
	// A cleanup can log after a skip. That must not hide an integration test from its step.
	if m := message.FindStringSubmatch(e.Output); m != nil && !strings.Contains(o.lastMessage, testenv.Deferred) {
		o.lastMessage = m[1]
	}
	isCrash := crash.MatchString(e.Output)
	o.crashed = o.crashed || isCrash
	isDetail := o.crashed && crashDetail.MatchString(e.Output) && !library.MatchString(e.Output)
	if isCrash || isDetail || strings.HasPrefix(e.OutputType, "error") {
		o.errors = append(o.errors, e.Output)
	}
}

// An eventReader collects the results of a step from the output of its command, and prints that output without the
// logs of tests that passed. Lines that are not events are printed as they are.
type eventReader struct {
	out     io.Writer
	step    string
	partial []byte   // the incomplete last line
	plain   []string // the compiler's output, and the lines that were not events
	running map[TestName]*testOutput

	ended    []result
	failures []failure
}

// Write implements [io.Writer].
func (r *eventReader) Write(p []byte) (int, error) {
	r.partial = append(r.partial, p...)
	for {
		line, rest, complete := bytes.Cut(r.partial, []byte("\n"))
		if !complete {
			return len(p), nil
		}
		r.partial = rest
		r.readLine(line)
	}
}

func (r *eventReader) readLine(line []byte) {
	var e event
	if json.Unmarshal(line, &e) != nil || e.Action == "" {
		e = event{Action: "build-output", Output: string(line) + "\n"}
	}
	name := TestName{e.Package, e.Test}
	if r.running[name] == nil {
		r.running[name] = new(testOutput)
	}
	output := r.running[name]
	switch e.Action {
	case "build-output":
		fmt.Fprint(r.out, e.Output)
		r.plain = append(r.plain, e.Output)
	case "output":
		output.add(e)
	case "pass", "fail", "skip":
		delete(r.running, name)
		r.end(e, output)
	}
}

func (r *eventReader) end(e event, output *testOutput) {
	name := TestName{e.Package, e.Test}
	switch {
	case e.Test != "" && e.Action == "skip":
		r.ended = append(r.ended, result{name, cmp.Or(output.lastMessage, "skipped without a reason")})
	case e.Test != "":
		r.ended = append(r.ended, result{TestName: name})
	case e.Action == "pass" && len(output.all) > 0:
		fmt.Fprint(r.out, output.all[len(output.all)-1]) // the result of the package
	case e.Action == "fail": // a timeout or a crash leaves its output with a test that never ends
		for unfinished, output := range r.running {
			if unfinished.Package == e.Package {
				r.fail(unfinished, output.all, output.errors)
			}
		}
	}
	if e.Action != "fail" {
		return
	}
	isExplained := slices.ContainsFunc(r.failures, func(f failure) bool {
		return f.Package == e.Package && (e.Test == "" || strings.HasPrefix(f.Test, e.Test+"/"))
	})
	switch {
	case e.FailedBuild != "": // this fails every package that imports it, so it is listed under its own name
		pkg, _, _ := strings.Cut(e.FailedBuild, " ")
		r.fail(TestName{Package: pkg}, output.all, r.plain)
	case len(output.errors) > 0 || isExplained:
		r.fail(name, output.all, output.errors)
	default: // an example, or a test that only logged its reason
		r.fail(name, output.all, output.all)
	}
}

// fail prints the output of a test, and records a failure if there is a cause.
func (r *eventReader) fail(name TestName, output, cause []string) {
	fmt.Fprint(r.out, strings.Join(output, ""))
	if len(cause) > 0 {
		r.failures = append(r.failures, failure{name, r.step, cause})
	}
}

// finish ends the step, given the error with which its command exited. That error always leaves a failure.
func (r *eventReader) finish(exit error) {
	if len(r.partial) > 0 {
		r.readLine(r.partial)
	}
	if exit != nil && len(r.failures) == 0 {
		r.fail(TestName{}, nil, append(r.plain, exit.Error()))
	}
}
