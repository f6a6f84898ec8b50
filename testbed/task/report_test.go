package main

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/internal/testenv"
)

const module = "nines"

// goTest returns the command that runs packages below testdata/sample, which fail on purpose.
func goTest(integration string, args ...string) Command {
	c := Command{
		Args: []string{"go", "test", "-json", "-fullpath", "-vet=off"},
		Env:  []string{testenv.AccuracyVariable + "=", testenv.SlowVariable + "=", testenv.Variable + "=" + integration},
	}
	for _, a := range args {
		if !strings.HasPrefix(a, "-") {
			a = "./testdata/sample/" + a
		}
		c.Args = append(c.Args, a)
	}
	return c
}

func mustRun(t *testing.T, r *Run, name string, wantPass bool, c Command) (output string) {
	t.Helper()
	var out strings.Builder
	c.Name = name
	before := len(r.failures)
	r.Step(t.Context(), &out, c)
	if passed := len(r.failures) == before; passed != wantPass {
		t.Fatalf("%s: passed %v, want %v\n%s", name, passed, wantPass, &out)
	}
	return out.String()
}

func wantSummary(t *testing.T, r *Run, wantPass bool, patterns ...string) (summary, notRun string) {
	t.Helper()
	var out strings.Builder
	file := filepath.Join(t.TempDir(), "not-run.txt")
	if passed, err := r.Summarize(&out, []string{"a check without a step"}, file); err != nil || passed != wantPass {
		t.Fatalf("passed %v, want %v; error %v\n%s", passed, wantPass, err, &out)
	}
	for _, p := range patterns {
		if !regexp.MustCompile(p).MatchString(out.String()) {
			t.Errorf("the summary does not match %s:\n%s", p, &out)
		}
	}
	list, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return out.String(), string(list)
}

// The last screen has the reason for each kind of failure, however much the tests printed.
func TestFailuresFitOnOneScreen(t *testing.T) {
	testenv.Integration(t)
	t.Parallel()
	r := new(Run)
	if out := mustRun(t, r, "unit", false, goTest("off", "asserts", "broken", "leaks", "panics")); !strings.Contains(out, "log line 1999") {
		t.Error("the step did not print the whole log of the failed test")
	}
	mustRun(t, r, "integration", false, goTest("off", "-timeout=1s", "hangs"))
	mustRun(t, r, "vet", false, Command{Args: []string{"sh", "-c", "echo a.go:1: unreachable code >&2; exit 1"}})
	summary, _ := wantSummary(t, r, false,
		`FAIL \S+/asserts TestNoisy \(unit\)\n    \S+/asserts_test.go:12: got 3 outages, want 2\nFAIL`,
		`FAIL \S+/asserts TestSubtests/case0 \(unit\)\n.*: case 0 is wrong\n`,
		`TestQuotesOutput.*\n.*: exit code 3:\n(.*\n)*    nines: no space left on device\n`,
		`Example \(unit\)\n(.*\n)+    ok\n`,
		`FAIL \S+/broken \(unit\)\n(.*\n)?.*undefined: notDeclared`,
		`FAIL \S+/leaks \(unit\)\n    goleak: .*\n    \S+/leaks/leaks_test.go:12`,
		`TestPanics \(unit\)\n    panic: assignment to entry in nil map.*\n    \S+/panics/panics_test.go:7`,
		`TestHangs \(integration\)\n    panic: test timed out after 1s\n`,
		`FAIL \(vet\)\n    a.go:1: unreachable code\n`,
		`\n1 passed, 9 failed, 0 skipped wholly or in part\n$`)
	if n := strings.Count(summary[strings.Index(summary, "\nFAIL "):], "\n"); n > screenLines+3 {
		t.Errorf("the failures take %d lines:\n%s", n, summary)
	}
}

func TestSummaryOfTestsThatPass(t *testing.T) {
	testenv.Integration(t)
	t.Parallel()
	r := new(Run)
	if out := mustRun(t, r, "unit", true, goTest("off", "passes")); !regexp.MustCompile(`^\n== unit\nok .*\n-- unit took .*\n$`).MatchString(out) {
		t.Errorf("the step printed more than the package's result:\n%s", out)
	}
	const pkg = module + "/testbed/task/testdata/sample/passes"
	if got, want := r.IntegrationTests(), []TestName{{pkg, "TestServer"}, {pkg, "TestSSH"}}; !slices.Equal(got, want) {
		t.Errorf("integration tests: got %v, want %v", got, want)
	}
	// TestServer has only skipped subtests, which go test calls a pass.
	_, list := wantSummary(t, r, true, `TestSlow: `+testenv.TooSlow, `\n  3 tests: `+testenv.Deferred, testenv.NeedsIdleMachine,
		`\n  a check without a step\n`, `\n1 passed, 0 failed, 5 skipped wholly or in part\n$`)
	if !strings.Contains(list, pkg+" TestServer/b: "+testenv.Deferred) {
		t.Errorf("the list of tests that did not run: %q", list)
	}

	mustRun(t, r, "integration", true, goTest("on", "-run=TestS(erver|SH)", "passes"))
	summary, _ := wantSummary(t, r, true, `TestSSH: .*no sshd\n`, `TestSkips: no terminal\n`, `\n2 passed, 0 failed, 4 skipped`)
	if strings.Contains(summary, testenv.Deferred) {
		t.Errorf("the integration tests have run, but the summary still lists them:\n%s", summary)
	}
}

func TestInterruptEndsTheChildren(t *testing.T) {
	if lists, _ := filepath.Glob("/proc/self/task/*/children"); lists == nil {
		t.Skip("the kernel does not list the children of a process")
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	// Like the go command, the shell survives the signal and waits for its child.
	const script = `trap : INT; sh -c 'echo started; exec sleep 60'; echo "the child has ended"`
	var out strings.Builder
	r := new(Run)
	r.Step(ctx, writerFunc(func(p []byte) (int, error) {
		if string(p) == "started\n" {
			cancel()
		}
		return out.Write(p)
	}), Command{Args: []string{"sh", "-c", script}})
	if !strings.Contains(out.String(), "the child has ended") || len(r.failures) != 1 {
		t.Errorf("got the failures %q, want one after the end of the child:\n%s", r.failures, &out)
	}
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

func TestNoStepIsNoPass(t *testing.T) {
	if passed, err := new(Run).Summarize(io.Discard, nil, ""); passed || err == nil {
		t.Errorf("passed %v, error %v", passed, err)
	}
}

// FuzzSummary checks that any output of a failed command gives a failure that fits its share of the screen.
func FuzzSummary(f *testing.F) {
	f.Add(`{"Action":"output","Package":"p","Test":"T","Output":"    a.go:1: wrong\n        more\npanic: x\n\t/a.go:2 +0x1\n"}`+"\n"+`{"Action":"fail","Package":"p","Test":"T"}`, 3)
	f.Add("not JSON\n", 1)
	f.Fuzz(func(t *testing.T, output string, n int) {
		r := &eventReader{out: io.Discard, running: map[TestName]*testOutput{}}
		_, _ = io.WriteString(r, output)
		r.finish(io.ErrUnexpectedEOF)
		n = 1 + max(n%screenLines, 0)
		if len(r.failures) == 0 {
			t.Fatal("the command failed, but the step has no failure")
		}
		for _, f := range r.failures {
			if got := excerpt(f.cause, n); len(got) > n {
				t.Errorf("%d lines, want at most %d", len(got), n)
			}
		}
	})
}
