package main

import (
	"regexp"
	"testing"

	"nines/cmd/nines/internal/exit"
)

// TestWatchUnresponsiveTarget checks that a command that always fails is tried for at least 5 s, and
// produces one error, with the command's exit code.
func TestWatchUnresponsiveTarget(t *testing.T) {
	t.Parallel()
	want := regexp.MustCompile(`^nines: the target did not respond within ([5-9]|\d\d)s: false: exit code 1\n$`)
	if _, errs, code := nines(t, "watch", "--exec", "false"); code != exit.Usage || !want.MatchString(errs) {
		t.Errorf("exit code %d and %q, want %d and a match of %s", code, errs, exit.Usage, want)
	}
}
