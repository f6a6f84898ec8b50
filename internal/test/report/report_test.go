package main

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"nines/internal/test/testenv"
)

// goTest returns the command that runs packages below testdata/sample, which fail on purpose.
func goTest(env string, args ...string) []string {
	argv := []string{"env", "NINES_ACCURACY=", testenv.Variable + "=" + env, "go", "test", "-json", "-fullpath", "-vet=off", "-count=1"}
	for _, a := range args {
		if !strings.HasPrefix(a, "-") {
			a = "./testdata/sample/" + a
		}
		argv = append(argv, a)
	}
	return argv
}

func mustRun(t *testing.T, dir, name string, wantPass bool, argv ...string) (output string) {
	t.Helper()
	var out strings.Builder
	if passed, err := run(dir, name, argv, &out); err != nil || passed != wantPass {
		t.Fatalf("%s: passed %v, want %v; error %v\n%s", name, passed, wantPass, err, &out)
	}
	return out.String()
}

func wantSummary(t *testing.T, dir string, wantPass bool, patterns ...string) (summary string) {
	t.Helper()
	var out strings.Builder
	if passed, err := summarize(dir, &out); err != nil || passed != wantPass {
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
	dir := t.TempDir()
	if out := mustRun(t, dir, "unit", false, goTest("off", "asserts", "broken", "leaks", "panics")...); !strings.Contains(out, "log line 1999") {
		t.Error("the step did not print the whole log of the failed test")
	}
	mustRun(t, dir, "integration", false, goTest("off", "-timeout=1s", "hangs")...)
	mustRun(t, dir, "vet", false, "sh", "-c", "echo a.go:1: unreachable code >&2; exit 1")
	summary := wantSummary(t, dir, false,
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
	dir := t.TempDir()
	if out := mustRun(t, dir, "unit", true, goTest("off", "passes")...); !regexp.MustCompile(`^\n== unit\nok .*\n$`).MatchString(out) {
		t.Errorf("the step printed more than the package's result:\n%s", out)
	}
	const pkg = "nines/internal/test/report/testdata/sample/passes"
	if got, err := os.ReadFile(filepath.Join(dir, deferredFile)); string(got) != pkg+" TestServer\n"+pkg+" TestSSH\n" {
		t.Errorf("deferred: %q, %v", got, err)
	}
	wantSummary(t, dir, true, `Slowest tests\n +[1-9]\d* s  \S+ TestSlow \(unit\)`, `make test-all runs: 2\n`, `make accuracy runs: 1\n`)

	mustRun(t, dir, "integration", true, goTest("on", "-run=TestS(erver|SH)", "passes")...)
	summary := wantSummary(t, dir, true, `s  unit\n.*s  integration\n.*s  total\n`, `Not run\n  \S+ TestSSH: no sshd\n.* TestSkips: .*no terminal\n`, `\n3 passed, 0 failed, 3 skipped\n$`)
	if strings.Contains(summary, "make test-all") {
		t.Errorf("the integration tests have run, but the summary still lists them:\n%s", summary)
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
	if passed, err := summarize(t.TempDir(), io.Discard); passed || err == nil {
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
