// Package mismatch represents a compare-and-swap that was served and did not swap, in an imported history
// that does not say which value it found. Such an operation counts as a success in every metric. It had no
// effect and reveals nothing, so the consistency checks ignore it.
package mismatch

import "nines/bench"

// Result is the [bench.Sample].Result of such an operation. No imported value has this ID. It is stored in
// result files, so it must not change.
const Result uint64 = 1<<63 - 2

// Is reports whether s is such an operation.
func Is(s *bench.Sample) bool {
	return s.Kind == bench.CAS && s.Outcome == bench.OK && s.Result == Result && s.Expect != Result
}
