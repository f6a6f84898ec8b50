package history

import (
	"time"

	"nines/bench"
)

// inferInitialZero treats 0 as the value of an absent key, as many systems do. It does so if the keys
// hold integers, or if no initial value was given and the registers appear to start at 0 (see
// [builder.initialZeroEvidence]).
func (b *builder) inferInitialZero() {
	if !b.sawZero || !b.numeric && b.opts.Initial != "" {
		return
	}
	if !b.numeric {
		evidence := b.initialZeroEvidence()
		if evidence == "" {
			return
		}
		b.note("%s: it counts as the initial value", evidence)
	}
	b.addAbsentText([]byte("0"))
	absent := func(v *uint64) {
		if *v == zero {
			*v = bench.IdleValue
		}
	}
	b.eachFound(absent)
	for i := range b.samples {
		absent(&b.samples[i].Arg)
	}
	b.eachMicro(func(m *bench.Micro, _ *bench.Found) { absent(&m.Arg) })
}

// initialZeroEvidence says what shows that some register held 0 before 0 was written to it. It returns ""
// if nothing does, or if some register was read as absent.
func (b *builder) initialZeroEvidence() string {
	written, found := map[uint64]time.Duration{}, map[uint64]time.Duration{} // 0, by key
	sawAbsent, unansweredSwaps := b.readAbsentKey(), false
	b.eachAccess(func(s *bench.Sample, m *bench.Micro, f *bench.Found) {
		if m.Kind != bench.Read && m.Arg == zero {
			keepEarliest(written, m.Key, s.Sent)
		}
		value, ok := valueBefore(s, m, f)
		switch {
		case ok && value == bench.IdleValue:
			sawAbsent = true
		case ok && value == zero && s.Outcome == bench.OK:
			keepEarliest(found, m.Key, s.Done)
		case ok && value == zero:
			unansweredSwaps = true
		}
	})
	unwritten := func(key uint64, at time.Duration) bool {
		since, ok := written[key]
		return !ok || at < since
	}
	if sawAbsent {
		return ""
	}
	for key, at := range found {
		if unwritten(key, at) {
			return "reads found 0, which was never written"
		}
	}
	if unansweredSwaps && b.maySwapInitialZero(unwritten) {
		return "a compare-and-swap of unknown outcome expected 0 before it was written, and may have taken effect"
	}
	return ""
}

// maySwapInitialZero reports whether a compare-and-swap of unknown outcome may have replaced an initial 0
// that was still unwritten. It must have been sent before its key was known to have another value, and it
// matters only if its new value turned up.
func (b *builder) maySwapInitialZero(unwritten func(key uint64, at time.Duration) bool) (may bool) {
	type keyValue struct{ key, value uint64 }
	seen, changed := map[keyValue]bool{}, map[uint64]time.Duration{}
	b.eachAccess(func(s *bench.Sample, m *bench.Micro, f *bench.Found) {
		value, ok := valueBefore(s, m, f)
		if ok {
			seen[keyValue{m.Key, value}] = true
		}
		if s.Outcome == bench.OK && s.Kind != bench.Transact && !bench.IsMismatch(s) && (m.Kind == bench.Write || value != zero) {
			keepEarliest(changed, m.Key, s.Done)
		}
	})
	b.eachAccess(func(s *bench.Sample, m *bench.Micro, _ *bench.Found) {
		if m.Kind == bench.CAS && s.Outcome == bench.Unknown && m.Expect == zero && seen[keyValue{m.Key, m.Arg}] && unwritten(m.Key, s.Done) {
			since, ok := changed[m.Key]
			may = may || !ok || s.Sent <= since
		}
	})
	return may
}

// valueBefore returns the value that a read or a compare-and-swap found. For a compare-and-swap of unknown
// outcome, that is the value that it must have found if it took effect.
func valueBefore(s *bench.Sample, m *bench.Micro, f *bench.Found) (value uint64, ok bool) {
	if s.Outcome == bench.OK && f != nil {
		return f.Value, m.Kind == bench.Read || m.Kind == bench.CAS
	}
	return m.Expect, m.Kind == bench.CAS && s.Outcome == bench.Unknown
}

// eachAccess calls do with every plain operation and every micro-operation, and its result, which may be nil.
func (b *builder) eachAccess(do func(*bench.Sample, *bench.Micro, *bench.Found)) {
	var (
		plain  bench.Micro
		result bench.Found
	)
	for i := range b.samples {
		s := &b.samples[i]
		if s.Kind != bench.Transact {
			plain, result.Value = bench.Micro{Kind: s.Kind, Key: s.Key, Arg: s.Arg, Expect: s.Expect}, s.Result
			do(s, &plain, &result)
			continue
		}
		if s.TxnID() == 0 { // a dropped transaction has no record
			continue
		}
		r := &b.txns[s.TxnID()-1]
		for i := range r.Txn.Micros {
			var f *bench.Found
			if r.Reply != nil {
				f = &r.Reply.Found[i]
			}
			do(s, &r.Txn.Micros[i], f)
		}
	}
}
