package linear

import (
	"context"
	"fmt"
	"math"
	"time"

	"nines/bench"
)

// Verdict says whether a history passed a check.
type Verdict string

// The verdicts. Unknown is never a pass.
const (
	OK      Verdict = "ok"
	Illegal Verdict = "illegal"
	Unknown Verdict = "unknown"
)

// Defaults of [Options].
const (
	DefaultSearchTime   = 10 * time.Second
	DefaultSearchMemory = 256 << 20
)

// Options configure a check. The zero value is valid.
type Options struct {
	Nodes []string     // node names for explanations, by Sample.Node; the default is "n" plus the index
	Names *bench.Names // names of keys, values and sessions for explanations; nil prints numbers
	// Whole is the complete history, for use in explanations, if the samples are only its prefix up to
	// the first violation, with later responses counted as unanswered. It is nil otherwise.
	Whole []bench.Sample

	// The total search budget for all keys whose values are not unique. Zero or less means the default.
	// Memory use is estimated.
	SearchTime   time.Duration
	SearchMemory int64 // bytes
}

// Result is the outcome of a check.
type Result struct {
	Verdict Verdict
	Why     string // explanation; for a violation, a minimal witness with sessions, times and values
	Bad     []int  // ascending sample indices of the witness, which is illegal by itself
	Ops     int    // number of operations checked
	Keys    int    // number of distinct keys in them
	Steps   int    // number of steps taken by the search over keys whose values are not unique

	IllegalKeys int    // number of keys with a violation
	Anomaly     string // the name of the witness's violation, if the check gives one
	// Lost has the sample indices of the acknowledged updates of counters and queues that are missing.
	Lost []int

	tally Tally // kept for [Join]
}

// Check reports whether the samples, in any order, form a linearizable history, as defined in the
// package comment. If several keys are illegal, the witness is the earliest violation. Check does not
// modify samples. A history may be split by key and checked in parts: see [Join].
func Check(ctx context.Context, samples []bench.Sample, opts Options) Result {
	writes, why, bad := validate(samples)
	if why != "" {
		return Tally{Open: 1, Why: why, Bad: bad}.Result()
	}
	h := newHistory(samples, writes, opts)
	for _, phase := range []func(){h.addWrites, h.addReads, h.chain, h.order} {
		if err := ctx.Err(); err != nil {
			return Tally{Open: 1, Why: "the check was stopped: " + err.Error()}.Result()
		}
		phase()
	}
	undecided, steps := h.search(ctx, opts)

	t := Tally{Ops: h.ops, Keys: h.keys, Illegal: h.illegal, Says: Words{
		Legal:   "%d operations on %d keys have a legal order",
		Illegal: "%d keys have violations in total",
	}}
	if h.illegal > 0 {
		t.At = h.violation.at
		t.Why, t.Bad = h.violation.explain()
	} else if undecided != "" {
		t.Open, t.Why = 1, undecided
	}
	r := t.Result()
	r.Steps = steps
	return r
}

// validate counts the writes, or explains why the samples are not a valid history.
func validate(samples []bench.Sample) (writes int, why string, bad []int) {
	if len(samples) > math.MaxInt32 {
		return 0, fmt.Sprintf("%d samples are too many to check at once: check them by key", len(samples)), nil
	}
	for i := range samples {
		s := &samples[i]
		switch {
		case s.Outcome < bench.OK || s.Outcome > bench.Dropped:
			return 0, fmt.Sprintf("sample %d has the invalid outcome %v", i, s.Outcome), []int{i}
		case s.Kind < bench.Read || s.Kind > bench.CAS:
			return 0, fmt.Sprintf("sample %d has the invalid kind %v", i, s.Kind), []int{i}
		case s.Outcome == bench.OK && (s.Done < s.Sent || s.Done == bench.Never):
			return 0, fmt.Sprintf("sample %d was answered at %d ns but sent at %d ns", i, s.Done, s.Sent), []int{i}
		}
		if isRelevant(s) && writesValue(s) {
			writes++
		}
	}
	return writes, "", nil
}

// isRelevant reports whether s may have had an effect or returned a result.
func isRelevant(s *bench.Sample) bool {
	switch s.Outcome {
	case bench.OK:
		return !bench.IsMismatch(s)
	case bench.Unknown:
		return s.Kind != bench.Read && !isNoopCAS(s)
	}
	return false
}

// writesValue reports whether an operation wrote its Arg, or may have. The operation must satisfy
// [isRelevant].
func writesValue(s *bench.Sample) bool {
	switch s.Kind {
	case bench.Write:
		return true
	case bench.CAS:
		return (s.Outcome == bench.Unknown || s.Result == s.Expect) && !isNoopCAS(s)
	}
	return false
}

// isNoopCAS reports whether s is a compare-and-swap of a value for itself, which is equivalent to a
// read.
func isNoopCAS(s *bench.Sample) bool { return s.Kind == bench.CAS && s.Arg == s.Expect }

// done returns the latest time at which s can have taken effect.
func done(s *bench.Sample) time.Duration {
	if s.Outcome == bench.Unknown {
		return bench.Never
	}
	return s.Done
}
