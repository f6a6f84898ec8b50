// Package efforttest sets how much work the conformance suite does in the tests of this repository, which run
// it some forty times. A test that calls neither [Primary] nor [Variant], such as that of a user's own adapter,
// gets the full suite, always with the same seeds.
package efforttest

import (
	"sync"
	"testing"

	"nines/internal/test/testenv"
)

// An Effort is the number of generated cases in one run of the suite.
type Effort struct {
	// Storms is the least number of seeds for each kind of storm. More follow, up to [MostStorms], while too few
	// operations have succeeded.
	Storms uint64
	// SeedOffset is added to the seed of each storm.
	SeedOffset uint64
	// Thinning divides the request rate outside storms, and so the length of the histories.
	Thinning int
	// EveryFault selects all faults, instead of a sample.
	EveryFault bool
}

// MostStorms is the number of seeds for each kind of storm in the full suite.
const MostStorms = 10

var full = Effort{Storms: MostStorms, Thinning: 1, EveryFault: true}

// efforts maps a running test to its Effort.
var efforts sync.Map

// Primary marks the test of a system's default configuration. It injects every fault, and is the full suite with
// NINES_SEEDS=many.
func Primary(t *testing.T) {
	set(t, Effort{Storms: testenv.Seeds(2, full.Storms), Thinning: testenv.Seeds(8, full.Thinning), EveryFault: true})
}

// Variant marks a test that shares most of its code with a primary one, such as that of another configuration.
func Variant(t *testing.T) {
	set(t, Effort{Storms: testenv.Seeds[uint64](1, 5), Thinning: 8, EveryFault: testenv.Seeds(0, 1) == 1})
}

// Mark calls [Primary] if primary is true, and otherwise [Variant].
func Mark(t *testing.T, primary bool) {
	if primary {
		Primary(t)
	} else {
		Variant(t)
	}
}

// Inherit marks a subtest as a variant if its parent is marked at all.
func Inherit(t, parent *testing.T) {
	if _, marked := efforts.Load(parent); marked {
		Variant(t)
	}
}

func set(t *testing.T, e Effort) {
	e.SeedOffset = testenv.FirstSeed()
	efforts.Store(t, e)
	t.Cleanup(func() { efforts.Delete(t) })
}

// Of returns the effort of a test.
func Of(t *testing.T) Effort {
	if e, marked := efforts.Load(t); marked {
		return e.(Effort)
	}
	return full
}
