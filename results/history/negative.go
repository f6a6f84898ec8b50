package history

import (
	"slices"
	"time"

	"nines/bench"
	"nines/internal/humanize"
	"nines/internal/mismatch"
	"nines/results/history/edn"
)

// A negative response is a :fail that the system served correctly: a compare-and-swap found another value,
// or the key was absent. It counts as a success. It takes part in the consistency check only as far as its
// meaning is certain, because Jepsen's checkers ignore it and so no test depends on its name.

// A negative is an operation that failed with a reason that is not an error.
type negative struct {
	sample, line int
	meaning      meaning
}

// unexplained tracks the failures without a reason since the last :ok. That is how most tests record a
// compare-and-swap that found another value, but some record every error that way. A compare-and-swap
// is therefore an error if a read or a write failed likewise between the same two successes.
type unexplained struct {
	swaps  []negative
	others bool
	errors int // the compare-and-swaps of the whole history that count as errors for that reason
}

// failed records a :fail.
func (j *jepsen) failed(v *edn.Value, sample int) {
	kind := j.samples[sample].Kind
	switch n := (negative{sample, v.Line, meaningOfFailure(v, kind)}); {
	case n.meaning == noReason && j.hasDue && j.hasUser: // an export of nines marks negative responses with :found or :error
	case n.meaning == noReason && kind == bench.CAS:
		j.unexplained.swaps = append(j.unexplained.swaps, n)
	case n.meaning == noReason:
		j.unexplained.others = true
	case n.meaning == otherValue && kind == bench.CAS, n.meaning >= maybeAbsent && (kind == bench.CAS || kind == bench.Read):
		j.negatives = append(j.negatives, n)
	}
}

// settleUnexplained classifies the failures without a reason, at an :ok or at the end of the history.
func (j *jepsen) settleUnexplained() {
	u := &j.unexplained
	if u.others {
		u.errors += len(u.swaps)
	} else {
		j.negatives = append(j.negatives, u.swaps...)
	}
	u.swaps, u.others = u.swaps[:0], false
}

// readAbsentKey reports whether the response to some read said that its key does not exist. A swap does
// not count: a client may report an absent key as 0 in its reads only.
func (b *builder) readAbsentKey() bool {
	return slices.ContainsFunc(b.negatives, func(n negative) bool { return n.meaning == keyAbsent && b.samples[n.sample].Kind == bench.Read })
}

// serveNegatives turns the negative responses into successes. The initial value must be known by now.
func (b *builder) serveNegatives() {
	if len(b.negatives) == 0 {
		return
	}
	registers := b.object == "" && len(b.txns) == 0 && !b.mutex
	exists := b.firstExistence()
	var swaps, absent int
	var vanished, doubtful []int // lines
	for _, n := range b.negatives {
		s := &b.samples[n.sample]
		since, known := exists[s.Key]
		existed := known && since < s.Sent
		switch {
		case n.meaning < maybeAbsent || !registers && s.Kind == bench.CAS:
			s.Outcome, s.Result, swaps = bench.OK, mismatch.Result, swaps+1
		case !registers:
		case existed && n.meaning == maybeAbsent:
			doubtful = append(doubtful, n.line)
		default: // unless the key existed, an absent key fits every order of the other operations
			s.Outcome, s.Result, absent = bench.OK, bench.IdleValue, absent+1
			if s.Kind == bench.CAS && s.Expect == bench.IdleValue { // that result would mean that it swapped
				s.Result = mismatch.Result
			} else if existed {
				vanished = append(vanished, n.line)
			}
		}
	}
	if swaps > 0 {
		b.note("counted as served, not as errors: %s with :fail whose comparison failed, which the consistency check ignores", humanize.Count(swaps, "operation"))
	}
	if absent > 0 {
		b.note("counted as served, not as errors: %s with :fail whose key was absent", humanize.Count(absent, "operation"))
	}
	if len(vanished) > 0 {
		b.note("%s found that a key does not exist after it had a value, the first in line %d: Jepsen's checkers ignore :fail, but nines checks it as a read of nil",
			humanize.Count(len(vanished), "operation"), vanished[0])
	}
	if len(doubtful) > 0 {
		b.note("a write may have been lost: %s failed as not found after the key had a value, the first in line %d. The error may not be about the key, so it counts as an error and is not checked",
			humanize.Count(len(doubtful), "operation"), doubtful[0])
	}
}

// firstExistence returns, for each register, when the first response showed that it had a value.
func (b *builder) firstExistence() map[uint64]time.Duration {
	first := map[uint64]time.Duration{}
	for i := range b.samples {
		s := &b.samples[i]
		if s.Outcome != bench.OK || s.Kind == bench.Read && s.Result == bench.IdleValue {
			continue
		}
		if s.Kind == bench.CAS && s.Result == bench.IdleValue && s.Expect != bench.IdleValue {
			continue
		}
		keepEarliest(first, s.Key, s.Done)
	}
	return first
}

func keepEarliest[K comparable](times map[K]time.Duration, key K, at time.Duration) {
	if have, ok := times[key]; !ok || at < have {
		times[key] = at
	}
}
