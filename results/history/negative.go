package history

import (
	"slices"
	"time"

	"nines/bench"
	"nines/internal/humanize"
	"nines/results/history/internal/edn"
)

// A negative response is a :fail that the system served correctly: a compare-and-swap found another value,
// the key was absent, a poll got no element, or a transfer lacked funds. It counts as a success. It takes part
// in the consistency check only as far as its meaning is certain, because Jepsen's checkers ignore it and so
// no test depends on its name.

// A negative is an operation that failed with a reason that is not an error.
type negative struct {
	sample, line int
	meaning      meaning
}

// unexplained tracks the failures without a reason since the last :ok. That is how most tests record a
// compare-and-swap that found another value, and some an empty poll, but others record every error that way.
// Such an operation is therefore an error if a read or a write failed likewise between the same two successes.
type unexplained struct {
	pending []negative
	others  bool
	errors  map[meaning]int // the operations of the whole history that count as errors for that reason
}

// usualNegative returns the negative response that an operation gets in a healthy system, or isError.
func usualNegative(f string, kind bench.Kind) meaning {
	switch {
	case kind == bench.CAS:
		return otherValue
	case f == dequeue:
		return queueEmpty
	case f == transfer:
		return noFunds
	}
	return isError
}

// failed records a :fail.
func (j *jepsen) failed(v *edn.Value, was invoked) {
	kind := j.samples[was.sample].Kind
	usual := usualNegative(was.f, kind)
	switch n := (negative{was.sample, v.Line, meaningOfFailure(v, was)}); {
	case n.meaning == isError:
	case n.meaning == noReason && j.hasDue && j.hasUser: // an export of nines marks negative responses with :found or :error
	case n.meaning == noReason && (kind == bench.CAS || was.f == dequeue):
		n.meaning = usual
		j.unexplained.pending = append(j.unexplained.pending, n)
	case n.meaning == noReason:
		j.unexplained.others = true
	case n.meaning == usual, n.meaning >= maybeAbsent && (kind == bench.CAS || kind == bench.Read):
		j.negatives = append(j.negatives, n)
	}
}

// settleUnexplained classifies the failures without a reason, at an :ok or at the end of the history.
func (j *jepsen) settleUnexplained() {
	u := &j.unexplained
	for _, n := range u.pending {
		if u.others {
			u.errors[n.meaning]++
		} else {
			j.negatives = append(j.negatives, n)
		}
	}
	u.pending, u.others = u.pending[:0], false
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
	served := map[meaning]int{}
	var vanished, doubtful []int // lines
	for _, n := range b.negatives {
		s := &b.samples[n.sample]
		since, known := exists[s.Key]
		existed := known && since < s.Sent
		switch {
		case n.meaning < maybeAbsent:
			s.Outcome, s.Result = bench.OK, bench.Mismatch
			served[n.meaning]++
		case !registers && s.Kind == bench.CAS:
			s.Outcome, s.Result = bench.OK, bench.Mismatch
			served[otherValue]++
		case !registers:
		case existed && n.meaning == maybeAbsent:
			doubtful = append(doubtful, n.line)
		default: // unless the key existed, an absent key fits every order of the other operations
			s.Outcome, s.Result = bench.OK, bench.IdleValue
			served[keyAbsent]++
			if s.Kind == bench.CAS && s.Expect == bench.IdleValue { // that result would mean that it swapped
				s.Result = bench.Mismatch
			} else if existed {
				vanished = append(vanished, n.line)
			}
		}
	}
	const ignored = ", which the consistency check ignores"
	for m, what := range map[meaning]string{
		otherValue: "whose comparison failed" + ignored,
		queueEmpty: "whose queue was empty" + ignored,
		noFunds:    "whose account had insufficient funds" + ignored,
		keyAbsent:  "whose key was absent",
	} {
		if served[m] > 0 {
			b.note("counted as served, not as errors: %s with :fail %s", humanize.Count(served[m], "operation"), what)
		}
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
