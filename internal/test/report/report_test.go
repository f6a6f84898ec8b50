package report

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/internal/test/testenv"
)

// TestMain measures a command when go test starts this binary for that.
func TestMain(m *testing.M) {
	if IsMeasurement(os.Args[1:]) {
		os.Exit(Measure(os.Args[1:], os.Stdout, os.Stderr))
	}
	goleak.VerifyTestMain(m)
}

const module = "nines"

func newRun(t *testing.T) *Run {
	t.Helper()
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	r, err := NewRun(t.TempDir(), Module{Path: module, Dir: root})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// goTest returns the command that runs packages below testdata/sample, which fail on purpose.
func goTest(t *testing.T, r *Run, integration string, args ...string) Command {
	t.Helper()
	flags, err := r.MeasureFlags()
	if err != nil {
		t.Fatal(err)
	}
	c := Command{
		Args: append([]string{"go", "test", "-json", "-fullpath", "-vet=off"}, flags...),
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
	r.Step(t.Context(), &out, c)
	if passed := len(r.steps[len(r.steps)-1].Failures) == 0; passed != wantPass {
		t.Fatalf("%s: passed %v, want %v\n%s", name, passed, wantPass, &out)
	}
	return out.String()
}

func wantSummary(t *testing.T, r *Run, wantPass bool, patterns ...string) (summary string) {
	t.Helper()
	var out strings.Builder
	if passed, err := r.Summarize(&out, []string{"a check without a step"}); err != nil || passed != wantPass {
		t.Fatalf("passed %v, want %v; error %v\n%s", passed, wantPass, err, &out)
	}
	for _, p := range patterns {
		if !regexp.MustCompile(p).MatchString(out.String()) {
			t.Errorf("the summary does not match %s:\n%s", p, &out)
		}
	}
	return out.String()
}

// The last screen has the reason for each kind of failure, however much the tests printed.
func TestFailuresFitOnOneScreen(t *testing.T) {
	testenv.Integration(t)
	t.Parallel()
	r := newRun(t)
	if out := mustRun(t, r, "unit", false, goTest(t, r, "off", "asserts", "broken", "leaks", "panics")); !strings.Contains(out, "log line 1999") {
		t.Error("the step did not print the whole log of the failed test")
	}
	mustRun(t, r, "integration", false, goTest(t, r, "off", "-timeout=1s", "hangs"))
	mustRun(t, r, "vet", false, Command{Args: []string{"sh", "-c", "echo a.go:1: unreachable code >&2; exit 1"}})
	summary := wantSummary(t, r, false,
		`FAIL \S+/asserts TestNoisy \(unit\)\n    testdata/sample/asserts/asserts_test.go:12: got 3 outages, want 2\nFAIL`,
		`FAIL \S+/asserts TestSubtests/case0 \(unit, and 99 more .*\n.*: case 0 is wrong\n`,
		`TestQuotesOutput.*\n.*: exit code 3:\n(.*\n)*    nines: no space left on device\n`,
		`Example \(unit\)\n(.*\n)+    ok\n`,
		`FAIL \S+/broken \(unit\)\n(.*\n)?.*undefined: notDeclared`,
		`FAIL \S+/leaks \(unit\)\n    goleak: .*\n    at testdata/sample/leaks/leaks_test.go:12`,
		`TestPanics \(unit\)\n    panic: assignment to entry in nil map.*\n    at testdata/sample/panics/panics_test.go:7`,
		`TestHangs \(integration\)\n    panic: test timed out after 1s\n`,
		`FAIL vet\n    a.go:1: unreachable code\n`,
		`\d s  unit: FAILED\n`,
		`\n1 passed, 9 failed, 0 skipped\n$`)
	if n := strings.Count(summary[strings.Index(summary, "\nFAIL "):], "\n"); n > screenLines+3 {
		t.Errorf("the failures take %d lines:\n%s", n, summary)
	}
}

func TestSummaryOfTestsThatPass(t *testing.T) {
	testenv.Integration(t)
	t.Parallel()
	r := newRun(t)
	if out := mustRun(t, r, "unit", true, goTest(t, r, "off", "passes")); !regexp.MustCompile(`^\n== unit\nok .*\n$`).MatchString(out) {
		t.Errorf("the step printed more than the package's result:\n%s", out)
	}
	const pkg = module + "/internal/test/report/testdata/sample/passes"
	if got, want := r.IntegrationTests(), []TestName{{pkg, "TestSSH"}, {pkg, "TestServer"}}; !slices.Equal(got, want) {
		t.Errorf("integration tests: got %v, want %v", got, want)
	}
	wantSummary(t, r, true, `CPU time +Compile +Link +Run +Package\n(.*\n)*.* s  internal/test/report/testdata/sample/passes\n`,
		`slow tests, which make ci runs: 1\n +\S+/passes \(1\)\n`, `integration tests, which make ci runs: 2\n`,
		`make accuracy runs: 1\n`, `\n  a check without a step\n`)
	if list, err := os.ReadFile(r.path(notRunFile)); !strings.Contains(string(list), pkg+" TestSlow: "+testenv.TooSlow) {
		t.Errorf("the list of tests that did not run: %q, %v", list, err)
	}

	mustRun(t, r, "integration", true, goTest(t, r, "on", "-run=TestS(erver|SH)", "passes"))
	summary := wantSummary(t, r, true, `s  unit\n.*s  integration\n.*s  total\n`,
		`Not run.*\n  \S+ TestSSH: .*no sshd\n.* TestSkips: .*no terminal\n`, `\n2 passed, 0 failed, 4 skipped\n$`)
	if strings.Contains(summary, "integration tests") {
		t.Errorf("the integration tests have run, but the summary still lists them:\n%s", summary)
	}
}

func TestMeasuredResultsAreCached(t *testing.T) {
	testenv.Integration(t)
	t.Parallel()
	r := newRun(t)
	mustRun(t, r, "first", true, goTest(t, r, "off", "passes"))
	usages, err := readUsages(r.path(usageFile))
	for _, want := range []phase{linking, running} {
		if !slices.ContainsFunc(usages, func(u usage) bool { return u.Phase == want && u.CPU > 0 }) {
			t.Errorf("no CPU time to %s in %v, %v", want, usages, err)
		}
	}
	if out := mustRun(t, r, "second", true, goTest(t, r, "off", "passes")); !strings.Contains(out, "(cached)") {
		t.Errorf("the test ran again:\n%s", out)
	}
}

func TestUsageByPackage(t *testing.T) {
	got := usageByPackage([]usage{
		{compiling, "m/a", 1},
		{compiling, "m/a_test [m/a.test]", 2},
		{compiling, "m/b [m/a.test]", 4}, // b is compiled again for the tests of a
		{linking, "m/a.test", 8},
		{running, filepath.Join("src", "a"), 16},
		{running, filepath.Join("src", "b"), 128},
		{compiling, "net/http", 32},
		{compiling, "mother/a", 64},
	}, Module{Path: "m", Dir: "src"})
	want := []packageUsage{{name: "b", run: 128}, {name: libraries, compile: 96}, {name: "a", compile: 7, link: 8, run: 16}}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestOverlappingStepsCountOnce(t *testing.T) {
	start := time.Unix(0, 0)
	steps := []step{
		{Began: start.Add(2 * time.Second), Took: 3 * time.Second},
		{Began: start, Took: 10 * time.Second},
		{Began: start.Add(5 * time.Second), Took: 7 * time.Second},
	}
	if got := elapsed(steps); got != 12*time.Second {
		t.Errorf("got %v, want 12s", got)
	}
}

func TestNoStepIsNoPass(t *testing.T) {
	if passed, err := newRun(t).Summarize(io.Discard, nil); passed || err == nil {
		t.Errorf("passed %v, error %v", passed, err)
	}
}

// FuzzSummary checks that any output of a failed command gives a failure that fits its share of the screen.
func FuzzSummary(f *testing.F) {
	f.Add(`{"Action":"output","Package":"p","Test":"T","Output":"    a.go:1: wrong\n        more\npanic: x\n\t/a.go:2 +0x1\n"}`+"\n"+`{"Action":"fail","Package":"p","Test":"T"}`, 3)
	f.Add("not JSON\n", 1)
	f.Fuzz(func(t *testing.T, output string, n int) {
		r := newEventReader(io.Discard)
		_, _ = io.WriteString(r, output)
		s, n := r.finish(io.ErrUnexpectedEOF), 1+max(n%screenLines, 0)
		if len(s.Failures) == 0 {
			t.Fatal("the command failed, but the step has no failure")
		}
		for _, f := range s.Failures {
			if got := excerpt(f.Messages, n); len(got) > n {
				t.Errorf("%d lines, want at most %d", len(got), n)
			}
		}
	})
}
