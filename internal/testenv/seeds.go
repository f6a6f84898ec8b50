package testenv

import (
	"fmt"
	"iter"
	"os"
	"strconv"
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

// Long marks a test that waits too long for make ci. Like a search, it runs only with [ManySeeds].
func Long(t testing.TB) {
	t.Helper()
	if !ManySeeds() {
		t.Skip("long test, which runs with NINES_SEEDS=many")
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

// maxFirstSeed leaves room for the seeds that follow it in an int of 32 bits.
const maxFirstSeed = 1_000_000_000

// FirstSeed returns the value of NINES_FIRST_SEED, which make test-all draws at random, or 0 if it is unset. It
// panics if the value is malformed.
//
// Only a test whose assertions hold for every seed may start from it. A test of a rate or a count that chance
// can miss keeps fixed seeds, so that every failure means a bug.
func FirstSeed() uint64 {
	text := os.Getenv(FirstSeedVariable)
	if text == "" {
		return 0
	}
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil || seed > maxFirstSeed {
		panic(fmt.Sprintf("%s=%s: want an integer from 0 to %d", FirstSeedVariable, text, maxFirstSeed))
	}
	return seed
}

// SeedRange yields consecutive seeds from [FirstSeed], as many as [Seeds] chooses. A failure must name its seed.
func SeedRange(few, many int) iter.Seq[uint64] { return ConsecutiveSeeds(Seeds(few, many)) }

// ConsecutiveSeeds yields n seeds from [FirstSeed]. It is [SeedRange] for a test that also needs their number.
func ConsecutiveSeeds[T ~int | ~uint64](n T) iter.Seq[uint64] {
	first := FirstSeed()
	return func(yield func(uint64) bool) {
		for i := range uint64(n) {
			if !yield(first + i) {
				return
			}
		}
	}
}
