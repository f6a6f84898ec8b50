package record

import (
	"slices"

	"nines/bench"
	"nines/results"
)

// ChangesNothing reports whether an operation counts as a read for availability: it only reads, or its
// response says that it had no effect, as for a compare-and-swap that found another value. A replica can serve
// all of these while no write commits, so none of them shows that writes are available.
//
// A transaction must have passed through [markReadOnly].
func ChangesNothing(s *bench.Sample) bool {
	switch s.Kind {
	case bench.CAS:
		return s.Outcome == bench.OK && s.Result != s.Expect
	case bench.Transact:
		return s.Expect == readOnlyMark || bench.IsMismatch(s)
	}
	return s.Kind == bench.Read
}

// readOnlyMark is the Expect of a transaction that changes nothing. That field is otherwise unused, because the
// operands are in its record.
const readOnlyMark uint64 = 1

// markReadOnly returns the input with the marks that [ChangesNothing] needs. It leaves the caller's samples
// as they are. A trial that nines recorded gets no marks, because its probes are plain reads and writes.
func markReadOnly(in Input) Input {
	if results.KindOf(&in.Facts).KnowsWorkload() {
		return in
	}
	ids := map[uint64]bool{}
	for i := range in.Txns {
		if r := &in.Txns[i]; r.Txn != nil && onlyReads(r) {
			ids[r.ID] = true
		}
	}
	if len(ids) == 0 {
		return in
	}
	in.Samples = slices.Clone(in.Samples)
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Kind == bench.Transact && ids[s.TxnID()] && !bench.IsMismatch(s) {
			s.Expect = readOnlyMark
		}
	}
	return in
}

// onlyReads reports whether each step of a transaction is a read, or a pop that found its queue empty.
func onlyReads(r *bench.TxnRecord) bool {
	for i, m := range r.Txn.Micros {
		switch m.Kind {
		case bench.Read, bench.List, bench.Scan:
		case bench.Pop:
			if r.Reply == nil || i >= len(r.Reply.Found) || r.Reply.Found[i].Value != bench.IdleValue {
				return false
			}
		default:
			return false
		}
	}
	return true
}

// AvailabilityKind returns the kind under which an operation's availability is reported. A transaction that
// changes nothing is a read.
func AvailabilityKind(s *bench.Sample) bench.Kind {
	if s.Kind == bench.Transact && ChangesNothing(s) {
		return bench.Read
	}
	return s.Kind
}
