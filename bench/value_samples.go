package bench

// Mismatch is the Result of an operation of an imported history that was served, and declined because of a state
// that the history does not record: a compare-and-swap that found another value, a poll that got no element, or a
// transfer without sufficient funds. No imported value has this ID.
//
// Such an operation counts as a success in every metric. It had no effect and reveals nothing, so the consistency
// checks ignore it. A transaction has no reply.
const Mismatch uint64 = 1<<63 - 2

// IsMismatch reports whether s is such an operation.
func IsMismatch(s *Sample) bool {
	conditional := s.Kind == CAS || s.Kind == Transact
	return conditional && s.Outcome == OK && s.Result == Mismatch && s.Expect != Mismatch
}
