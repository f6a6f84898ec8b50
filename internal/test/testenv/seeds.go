package testenv

import (
	"os"
	"testing"
)

// ManySeeds reports whether NINES_SEEDS=many is set.
func ManySeeds() bool { return os.Getenv(SeedsVariable) == "many" }

// Search marks a test that runs random trials until it finds a bug. It runs only with [ManySeeds].
func Search(t testing.TB) {
	t.Helper()
	if !ManySeeds() {
		t.Skip(RandomSearch)
	}
}

// Seeds returns how many seeds or generated cases a test runs: many with NINES_SEEDS=many, which make test-all
// sets, and few otherwise. With -short, as under the race detector, it is always few.
func Seeds[T ~int | ~uint64](few, many T) T {
	if ManySeeds() && !testing.Short() {
		return many
	}
	return few
}
