package benchtest_test

import (
	"fmt"
	"testing"

	"nines/bench/benchtest"
)

// This tries one random schedule of faults on a built-in system. Pass a [benchtest.System] to test your own.
func ExampleExplore() {
	var failed bool
	testing.Benchmark(func(b *testing.B) { // in a test file, pass the *testing.T of your test
		benchtest.Explore(b, "systems: [paxos]", benchtest.Search{Trials: 1, Faults: []string{"kill"}})
		failed = b.Failed()
		b.SkipNow() // one iteration is enough
	})
	fmt.Println("found a bug:", failed)
	// Output: found a bug: false
}
