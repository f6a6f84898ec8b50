// Package mismatch represents an operation of an imported history that was served, and declined because of
// a state that the history does not record: a compare-and-swap that found another value, a poll that got no
// element, or a transfer without sufficient funds. Such an operation counts as a success in every metric. It
// had no effect and reveals nothing, so the consistency checks ignore it. A transaction has no reply.
package mismatch

import "nines/bench"

// Result is the [bench.Sample].Result of such an operation. No imported value has this ID. It is stored in
// result files, so it must not change.
const Result uint64 = 1<<63 - 2

// Is reports whether s is such an operation.
func Is(s *bench.Sample) bool {
	conditional := s.Kind == bench.CAS || s.Kind == bench.Transact
	return conditional && s.Outcome == bench.OK && s.Result == Result && s.Expect != Result
}
