package testenv

import (
	"sync"
	"testing"
)

// An Effort is the number of generated cases in one run of the conformance suite, which the tests of this repository
// run some forty times. A test that calls neither [Primary] nor [Variant], such as that of a user's own adapter, gets
// the full suite, always with the same seeds.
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
	set(t, Effort{Storms: Seeds(2, full.Storms), Thinning: Seeds(8, full.Thinning), EveryFault: true})
}

// Variant marks a test that shares most of its code with a primary one, such as that of another configuration.
func Variant(t *testing.T) {
	set(t, Effort{Storms: Seeds[uint64](1, 5), Thinning: 8, EveryFault: Seeds(0, 1) == 1})
}

// MarkEffort calls [Primary] if primary is true, and otherwise [Variant].
func MarkEffort(t *testing.T, primary bool) {
	if primary {
		Primary(t)
	} else {
		Variant(t)
	}
}

// InheritEffort marks a subtest as a variant if its parent is marked at all.
func InheritEffort(t, parent *testing.T) {
	if _, marked := efforts.Load(parent); marked {
		Variant(t)
	}
}

func set(t *testing.T, e Effort) {
	e.SeedOffset = FirstSeed()
	efforts.Store(t, e)
	t.Cleanup(func() { efforts.Delete(t) })
}

// EffortOf returns the effort of a test.
func EffortOf(t *testing.T) Effort {
	if e, marked := efforts.Load(t); marked {
		return e.(Effort)
	}
	return full
}
