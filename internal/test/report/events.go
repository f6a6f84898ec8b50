package report

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"nines/internal/test/testenv"
)

// An event is a line of go test -json.
type event struct {
	Action, Package, Test, Output string
	ImportPath, FailedBuild       string // the package of build output, and the package that did not compile
}

// A testID names a test or a subtest. The name is empty for the package itself.
type testID struct{ pkg, name string }

// An eventReader collects a step from the output of its command, and prints that output without the
// logs of tests that passed. Lines that are not events are printed as they are.
type eventReader struct {
	out      io.Writer
	partial  []byte                      // the incomplete last line
	plain    []string                    // the lines that were not events
	builds   map[string]string           // compiler output, by import path
	running  map[testID]*strings.Builder // the output of the tests that have not ended
	tests    map[testID]*test            // the top-level tests
	failures []failure
}

func newEventReader(out io.Writer) *eventReader {
	return &eventReader{out: out, builds: map[string]string{}, running: map[testID]*strings.Builder{}, tests: map[testID]*test{}}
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
		fmt.Fprintf(r.out, "%s\n", line)
		r.plain = append(r.plain, string(line))
		return
	}
	id := testID{e.Package, e.Test}
	if r.running[id] == nil {
		r.running[id] = new(strings.Builder)
	}
	switch e.Action {
	case "build-output":
		fmt.Fprint(r.out, e.Output)
		r.builds[e.ImportPath] += e.Output
	case "output":
		if !strings.HasPrefix(e.Output, "=== ") {
			r.running[id].WriteString(e.Output)
		}
	case "pass", "fail", "skip":
		output := r.running[id].String()
		delete(r.running, id)
		if e.Test == "" {
			r.endPackage(e, output)
		} else {
			r.endTest(e, output)
		}
	}
}

func (r *eventReader) endTest(e event, output string) {
	name, _, isSubtest := strings.Cut(e.Test, "/")
	t := r.topLevel(e.Package, name)
	if !isSubtest {
		t.Action = e.Action
	}
	switch e.Action {
	case "fail":
		fmt.Fprint(r.out, output)
		if messages := explain(output); len(messages) > 0 {
			r.failures = append(r.failures, failure{e.Package, e.Test, messages})
		} else if !r.hasFailure(e.Package, e.Test+"/") { // an example, or a test that only logged its reason
			r.failures = append(r.failures, failure{e.Package, e.Test, [][]string{lines(output)}})
		}
	case "skip":
		if messages := explain(output); !isSubtest && len(messages) > 0 {
			t.Skip = messages[len(messages)-1][0]
		}
		for _, reason := range []string{testenv.TooSlow, testenv.Deferred, testenv.RandomSearch, testenv.NeedsIdleMachine, testenv.Unavailable} {
			if _, detail, found := strings.Cut(output, reason); found {
				detail, _, _ = strings.Cut(detail, "\n")
				if !slices.Contains(t.NotRun, reason+detail) {
					t.NotRun = append(t.NotRun, reason+detail)
				}
			}
		}
	}
}

func (r *eventReader) topLevel(pkg, name string) *test {
	id := testID{pkg, name}
	if r.tests[id] == nil {
		r.tests[id] = &test{Package: pkg, Name: name}
	}
	return r.tests[id]
}

// hasFailure reports whether a test of the package has failed whose name has the prefix.
func (r *eventReader) hasFailure(pkg, prefix string) bool {
	return slices.ContainsFunc(r.failures, func(f failure) bool { return f.Package == pkg && strings.HasPrefix(f.Test, prefix) })
}

func (r *eventReader) endPackage(e event, output string) {
	if e.Action != "fail" {
		if e.Action == "pass" { // the last line is the result
			fmt.Fprint(r.out, output[strings.LastIndex(strings.TrimSuffix(output, "\n"), "\n")+1:])
		}
		return
	}
	// A timeout, a fatal error or a panic in another goroutine leaves its output with a test that never ends.
	for _, id := range slices.SortedFunc(maps.Keys(r.running), compareIDs) {
		if id.pkg != e.Package {
			continue
		}
		unfinished := r.running[id].String()
		fmt.Fprint(r.out, unfinished)
		if messages := explain(unfinished); len(messages) > 0 {
			r.failures = append(r.failures, failure{id.pkg, id.name, messages})
		}
	}
	fmt.Fprint(r.out, output)
	switch messages := explain(output); {
	case e.FailedBuild != "": // this fails every package that imports it, so it is listed once
		if pkg, _, _ := strings.Cut(e.FailedBuild, " "); !r.hasFailure(pkg, "") {
			r.failures = append(r.failures, failure{pkg, "", [][]string{lines(r.builds[e.FailedBuild])}})
		}
	case len(messages) > 0:
		r.failures = append(r.failures, failure{e.Package, "", messages})
	case !r.hasFailure(e.Package, ""):
		r.failures = append(r.failures, failure{e.Package, "", [][]string{lines(output)}})
	}
}

func compareIDs(a, b testID) int { return strings.Compare(a.pkg+" "+a.name, b.pkg+" "+b.name) }

// finish returns the step, given the error with which its command exited.
func (r *eventReader) finish(exit error) step {
	if len(r.partial) > 0 {
		r.readLine(r.partial)
	}
	s := step{Failures: r.failures}
	for _, id := range slices.SortedFunc(maps.Keys(r.tests), compareIDs) {
		s.Tests = append(s.Tests, *r.tests[id])
	}
	if exit != nil && len(s.Failures) == 0 {
		s.Failures = []failure{{Messages: [][]string{append(r.plain, exit.Error())}}}
	}
	return s
}
