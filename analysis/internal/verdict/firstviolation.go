package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"nines/analysis/linear"
	"nines/analysis/txn"
	"nines/bench"
	"nines/internal/humanize"
)

// For an imported history, the checks report the first violation: the response up to which the history
// is legal, and with which it is not. Excluding that response and repeating the search counts the
// violations.

const (
	maxOpsExamined   = 10_000_000 // total operations over all prefixes that are checked
	maxViolations    = 1000       // violations that are counted
	maxCountingSteps = 1_000_000  // total search steps for counting, for keys with repeated values
	maxHints         = 8          // guided probes before the search falls back to bisection

	prefixSearchTime = time.Second // search limit per prefix, for keys with repeated values
)

// A checkResult is the result of a check, with the operations that prove a violation. bad is empty
// unless the history is illegal.
type checkResult[R any] struct {
	result    R
	bad       []int
	undecided bool
	steps     int // number of steps that the check's search took
}

// A prefixCheck checks a prefix of a history. whole includes the later responses, for explanations.
type prefixCheck[R any] func(beginning, whole []bench.Sample) checkResult[R]

// firstViolation returns the first violation, and a suffix that says how many there are. The suffix is
// empty if there is only one.
func firstViolation[R any](samples []bench.Sample, all checkResult[R], check prefixCheck[R]) (earliest checkResult[R], count string) {
	if len(all.bad) == 0 {
		return all, ""
	}
	b := newPrefix(samples)
	look := func(answers int) checkResult[R] { return check(b.upTo(answers), samples) }
	if again := look(len(b.answers)); len(again.bad) > 0 {
		all = again // use the prefix check's wording
	}
	earliest, at := shortestIllegalPrefix(b, 0, all, look)
	switch n, exact := countViolations(b, at, look); {
	case !exact:
		return earliest, fmt.Sprintf("; the history has at least %s", humanize.Count(n, "violation"))
	case n > 1:
		return earliest, fmt.Sprintf("; it is the first of %d violations", n)
	}
	return earliest, ""
}

// countViolations counts the violations, given the length of the shortest illegal prefix. Each excluded
// response makes the search harder, and the verdict is already known, so it stops early with a lower
// bound rather than take long.
func countViolations[R any](b *prefix, at int, check func(answers int) checkResult[R]) (n int, exact bool) {
	steps, stopped := 0, false
	look := func(answers int) (r checkResult[R]) {
		if stopped = stopped || steps > maxCountingSteps; !stopped {
			r = check(answers)
			steps, stopped = steps+r.steps, r.undecided
		}
		return r
	}
	for n = 1; ; n++ {
		b.exclude(at)
		next := look(len(b.answers))
		if len(next.bad) == 0 {
			return n, !stopped
		}
		if n < maxViolations && b.examined <= maxOpsExamined {
			_, at = shortestIllegalPrefix(b, at, next, look)
		} else {
			stopped = true
		}
		if stopped {
			return n + 1, false
		}
	}
}

// shortestIllegalPrefix returns the shortest illegal prefix, measured in responses. The prefix of length
// legal must be legal. r is the result for the whole history, and its operations guide the search.
func shortestIllegalPrefix[R any](b *prefix, legal int, r checkResult[R], look func(answers int) checkResult[R]) (checkResult[R], int) {
	illegal := len(b.answers)
	for tries := 0; illegal-legal > 1; tries++ {
		at := (legal + illegal) / 2
		switch last := b.last(r.bad, illegal); {
		case tries >= maxHints:
		case last > legal: // try the prefix that ends just before the witness's last response
			at = last
		case last == legal && last+1 < illegal: // try the prefix that ends with the witness's last response
			at = last + 1
		}
		if now := look(at); len(now.bad) > 0 {
			r, illegal = now, at
		} else {
			legal = at
		}
	}
	return r, illegal
}

// A prefix is a history up to some response. Operations that completed later count as unanswered.
type prefix struct {
	samples  []bench.Sample
	part     []bench.Sample
	answers  []int32 // indices of samples, in order of response
	place    []int32 // each sample's position in answers
	until    int     // the number of responses in part
	excluded map[int]bool
	examined int
}

func newPrefix(samples []bench.Sample) *prefix {
	b := &prefix{samples: samples, part: slices.Clone(samples), place: make([]int32, len(samples)), excluded: map[int]bool{}}
	for i := range samples {
		if samples[i].Outcome == bench.OK {
			b.answers = append(b.answers, int32(i))
		}
	}
	slices.SortStableFunc(b.answers, func(x, y int32) int {
		return cmp.Or(cmp.Compare(samples[x].Done, samples[y].Done), cmp.Compare(samples[x].Sent, samples[y].Sent))
	})
	for at, i := range b.answers {
		b.place[i] = int32(at)
	}
	b.until = len(b.answers)
	return b
}

// upTo returns the history in which only the given number of earliest responses have arrived.
func (b *prefix) upTo(answers int) []bench.Sample {
	b.examined += len(b.samples)
	for ; b.until < answers; b.until++ {
		if !b.excluded[b.until] {
			b.part[b.answers[b.until]] = b.samples[b.answers[b.until]]
		}
	}
	for ; b.until > answers; b.until-- {
		b.forget(b.until - 1)
	}
	return b.part
}

func (b *prefix) forget(at int) {
	s := &b.part[b.answers[at]]
	s.Outcome, s.Done = bench.Unknown, bench.Never
}

// exclude permanently removes the last response of the prefix with this length.
func (b *prefix) exclude(answers int) {
	b.excluded[answers-1] = true
	b.forget(answers - 1)
}

// last returns the position of the latest response among ops that is before until.
func (b *prefix) last(ops []int, until int) (at int) {
	for _, i := range ops {
		if p := int(b.place[i]); b.samples[i].Outcome == bench.OK && p < until {
			at = max(at, p)
		}
	}
	return at
}

// earliest runs a check on the samples. For an imported history, it returns the first violation.
func (t *trial) earliest(samples []bench.Sample, check func(samples, whole []bench.Sample) linear.Result) linear.Result {
	r := check(samples, nil)
	if !t.Kind().IsImported() || r.Verdict != linear.Illegal {
		return r
	}
	got, count := firstViolation(samples, checkResult[linear.Result]{result: r, bad: r.Bad}, func(beginning, whole []bench.Sample) checkResult[linear.Result] {
		r := check(beginning, whole)
		if r.Verdict != linear.Illegal {
			r.Bad = nil
		}
		return checkResult[linear.Result]{r, r.Bad, r.Verdict == linear.Unknown, r.Steps}
	})
	got.result.Why += count
	return got.result
}

// earliestOf is earliest for checks of transactions.
func (t *trial) earliestOf(check func([]bench.Sample, []bench.TxnRecord, txn.Options) txn.Result) txn.Result {
	r := check(t.Samples, t.Txns, t.txnOptions())
	if !t.Kind().IsImported() || r.Verdict != txn.Illegal || len(r.Anomalies) == 0 {
		return r
	}
	got, count := firstViolation(t.Samples, checkResult[txn.Result]{result: r, bad: r.Anomalies[0].Bad}, func(beginning, whole []bench.Sample) checkResult[txn.Result] {
		opts := t.txnOptions()
		opts.Whole = whole
		r := check(beginning, t.Txns, opts)
		if r.Verdict != txn.Illegal || len(r.Anomalies) == 0 {
			return checkResult[txn.Result]{result: r, undecided: r.Verdict == txn.Unknown}
		}
		return checkResult[txn.Result]{result: r, bad: r.Anomalies[0].Bad}
	})
	got.result.Why += count
	return got.result
}

// registerOptions returns the options for checks of plain operations. whole is nil unless the operations
// are a prefix of a history.
func (t *trial) registerOptions(whole []bench.Sample) linear.Options {
	o := linear.Options{Nodes: t.NodeNames(), Names: t.names(), Whole: whole}
	if whole != nil || t.parts != nil {
		o.SearchTime = prefixSearchTime
	}
	return o
}

// names returns the names that an imported history uses for keys, values and sessions. If it is nil,
// they are shown as numbers.
func (t *trial) names() *bench.Names {
	switch f := &t.Facts; {
	case f.Elsewhere != nil:
		return f.Elsewhere.Names
	case f.Wire != nil:
		return &bench.Names{Wire: f.Wire}
	}
	return nil
}
