package verdict

import (
	"context"
	"slices"
	"sync/atomic"

	"nines/analysis/internal/record"
	"nines/analysis/linear"
	"nines/bench"
)

// A system whose reads may be stale can still guarantee that its writes are linearizable, or that a value
// which was read is never rolled back. Each of these is linearizability of a relaxed history, from which
// everything that the system does not guarantee has been removed. The linearizability checker is exact, so
// these checks accuse no system that keeps its guarantee.

// A relaxation removes from one operation what the system does not guarantee.
type relaxation func(*bench.Sample)

// weakerCheckers returns the checks of those guarantees. Linearizable reads imply both.
func (t *trial) weakerCheckers() (all []checker) {
	g := t.Facts.Guarantees
	if g.Linearizable() && t.readsWaiver() == "" || g.Reads == storesNothing {
		return nil
	}
	// If linearizability is guaranteed but waived, only an explicit guarantee remains to be checked.
	if g.LinearizableWrites && (!g.Linearizable() || g.Declared.Writes != "") {
		all = append(all, checker{"writes", t.linearizableWrites, t.writesWaiver()})
	}
	if g.CommittedReads && !g.Linearizable() {
		all = append(all, checker{"committed", t.committedReads, t.dependentWaiver(g.Declared.Reads)})
	}
	return all
}

func (t *trial) writesWaiver() string { return t.dependentWaiver(t.Facts.Guarantees.Declared.Writes) }

// linearizableWrites checks that the writes and the successful swaps have a legal order, which ends with
// the values of the final reads. Without swaps, that is what the durability check verifies.
func (t *trial) linearizableWrites(r registers) Check {
	swapped := func(s bench.Sample) bool {
		return s.Kind == bench.CAS && s.Outcome == bench.OK && record.MayHaveWritten(&s)
	}
	c, witness, examined := t.checkRelaxed(r, swapped, func(ops []bench.Sample) linear.Result {
		return t.checkWith(ops, t.withoutReads)
	})
	c.Name = "writes"
	switch {
	case !examined:
		return Check{Name: c.Name, Verdict: VerdictNA, Why: "no swap succeeded, so only the final reads show the order of the writes"}
	case c.Verdict == VerdictIllegal:
		c.Anomaly = t.nameAnomaly(witness)
	}
	return c
}

// committedReads checks that no value was rolled back after it had been read. It relies on the order of
// the writes only where that is guaranteed and intact, so that a defect of the writes is not blamed on reads.
func (t *trial) committedReads(r registers) Check {
	ordered := t.Facts.Guarantees.LinearizableWrites && t.writesWaiver() == ""
	read := func(s bench.Sample) bool { return isLoadRead(&s) && s.Result != bench.IdleValue }
	c, witness, examined := t.checkRelaxed(r, read, func(ops []bench.Sample) linear.Result {
		if !ordered {
			return t.checkWith(ops, t.withStaleReads, withUnorderedWrites)
		}
		got := t.checkWith(ops, t.withStaleReads)
		if got.Verdict == linear.Illegal && t.checkWith(ops, t.withoutReads).Verdict != linear.OK {
			return t.checkWith(ops, t.withStaleReads, withUnorderedWrites)
		}
		return got
	})
	c.Name = "committed"
	switch {
	case !examined:
		return Check{Name: c.Name, Verdict: VerdictNA, Why: "no read found a value, so none could be rolled back"}
	case c.Verdict == VerdictIllegal:
		c.Anomaly = AnomalyRolledBack
		if unwritten, _ := t.valuesOf(witness).unwrittenReads(); unwritten > 0 {
			c.Anomaly = AnomalyUnwritten
		}
	}
	return c
}

// checkRelaxed runs a check on each part of the history that has an operation for which it is meant.
// examined is false if no part has one.
func (t *trial) checkRelaxed(r registers, meant func(bench.Sample) bool, check func([]bench.Sample) linear.Result) (c Check, witness []bench.Sample, examined bool) {
	var found atomic.Bool // parts are checked concurrently
	got, shown := t.checkPerKey(r, func(ops []bench.Sample) linear.Result {
		if !slices.ContainsFunc(ops, meant) {
			return linear.Check(context.Background(), nil, linear.Options{})
		}
		found.Store(true)
		return check(ops)
	})
	c = Check{Verdict: Verdict(got.Verdict), Why: got.Why}
	if c.Verdict == VerdictIllegal {
		witness = pick(shown.ops, slices.Clone(got.Bad))
		t.addWitnesses(&c, shown, got.Bad)
	}
	return c, witness, found.Load() || c.Verdict == VerdictUnknown
}

// checkWith checks that a history is linearizable after some relaxations. The result refers to the
// operations as they were recorded.
func (t *trial) checkWith(ops []bench.Sample, relaxations ...relaxation) linear.Result {
	relaxed := slices.Clone(ops)
	for i := range relaxed {
		for _, relax := range relaxations {
			relax(&relaxed[i])
		}
	}
	options := t.registerOptions(nil)
	options.Whole = ops
	return linear.Check(context.Background(), relaxed, options)
}

// isLoadRead reports whether s is a successful read other than a final one.
func isLoadRead(s *bench.Sample) bool {
	return s.Kind == bench.Read && s.Outcome == bench.OK && s.Class != bench.Final
}

// mayBeStale reports whether an operation only found a value, in a copy that may lag. A swap that fails
// is such an operation, because a client may compare with the result of an ordinary read.
func (t *trial) mayBeStale(s *bench.Sample) bool {
	return record.FoundValue(s) && !record.MayHaveWritten(s) && (s.Class != bench.Final || t.FinalReadsMayLag())
}

// withoutReads drops the operations that may be stale.
func (t *trial) withoutReads(s *bench.Sample) {
	if t.mayBeStale(s) {
		s.Outcome = bench.Dropped
	}
}

// withStaleReads lets those operations take effect at any time before their response.
func (t *trial) withStaleReads(s *bench.Sample) {
	if t.mayBeStale(s) {
		s.Sent = -bench.Never
	}
}

// withUnorderedWrites lets a write take effect at any time after it was sent, or never. A swap's comparison
// then proves nothing.
func withUnorderedWrites(s *bench.Sample) {
	switch {
	case record.MayHaveWritten(s):
		s.Kind = bench.Write
		s.Outcome = bench.Unknown
	case s.Kind == bench.CAS:
		s.Outcome = bench.Dropped
	}
}
