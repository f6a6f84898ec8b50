// Package testenv separates integration tests from the tests that need only Go.
//
// An integration test needs something else, such as a real server, sshd, a browser, namespaces or
// FUSE, or it builds another program. It says so by calling [Program], [Require] or [Integration]
// before it starts any work. The environment variable NINES_INTEGRATION decides what happens then:
//
//	unset, off  the test is skipped, whatever is installed (go test, make test)
//	on          the test runs if the machine has what it needs, and is skipped if not (make ci, make test-all)
//	required    the test fails if the machine lacks what it needs (.ci/run)
//
// No test may depend on an idle machine, except those that call [Accuracy].
package testenv

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// The environment variables that select tests and seeds.
const (
	Variable          = "NINES_INTEGRATION"
	SlowVariable      = "NINES_SLOW"
	AccuracyVariable  = "NINES_ACCURACY"
	SeedsVariable     = "NINES_SEEDS"
	FirstSeedVariable = "NINES_FIRST_SEED"
)

// Prefixes of the skip messages, which the test report matches.
const (
	Deferred         = "integration test, which runs with NINES_INTEGRATION=on"
	Unavailable      = "not available on this machine: "
	NeedsIdleMachine = "needs an idle machine, left to make accuracy"
	RandomSearch     = "random search, which runs with NINES_SEEDS=many"
	TooSlow          = "slow test, which runs with NINES_SLOW=on"
)

// GoOnly reports whether integration tests are off. It is for a TestMain that would enter a namespace.
func GoOnly() bool {
	mode := os.Getenv(Variable)
	if mode == "" {
		return os.Getenv(AccuracyVariable) == "" // most accuracy tests need a server
	}
	return mode == "off"
}

// Require marks an integration test. missing says what the machine lacks for it, and is nil if it has
// everything.
func Require(t testing.TB, missing error) {
	t.Helper()
	switch mode := os.Getenv(Variable); {
	case GoOnly():
		t.Skip(Deferred)
	case mode != "" && mode != "on" && mode != "required":
		t.Fatalf("%s=%s: want off, on or required", Variable, mode)
	case missing != nil && mode == "required":
		t.Fatalf("%s%v", Unavailable, missing)
	case missing != nil:
		t.Skipf("%s%v", Unavailable, missing)
	}
}

// Integration marks an integration test that builds another program, or that finds out only later whether
// it can run.
func Integration(t testing.TB) {
	t.Helper()
	Require(t, nil)
}

// Program marks an integration test that needs a program on the PATH, and returns its path.
func Program(t testing.TB, name string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	Require(t, err)
	return path
}

// Accuracy marks a test that compares measured times with tight bounds, and so needs an idle machine. It
// runs only if NINES_ACCURACY is set. Its name must begin with TestAccuracy, by which make accuracy finds it.
func Accuracy(t testing.TB) {
	t.Helper()
	switch {
	case !strings.HasPrefix(t.Name(), "TestAccuracy"):
		t.Fatalf("make accuracy would not find %s: begin its name with TestAccuracy", t.Name())
	case os.Getenv(AccuracyVariable) == "":
		t.Skip(NeedsIdleMachine)
	}
}

// Slow marks a test that needs only Go, but so much CPU time that make test leaves it out. It runs with
// NINES_SLOW=on, which make check, make golden and CI set.
func Slow(t testing.TB) {
	t.Helper()
	if os.Getenv(SlowVariable) != "on" {
		t.Skip(TooSlow)
	}
}

// Size returns the size of a benchmark's input: full, or a fiftieth of that with -short, which CI uses to
// check that every benchmark still runs.
func Size[T ~int | ~int64](full T) T {
	if testing.Short() {
		return full / 50
	}
	return full
}
