package record

import (
	"time"

	"nines/bench"
)

// attemptCounts counts the attempts at the workload's requests in each bin of the timeline. An attempt counts when it was
// sent if the history has that time, and otherwise when its request was due.
type attemptCounts struct {
	bins     []int64
	bin, end time.Duration
	repeated bool // some request had more than one attempt
}

func newAttemptCounts(end, bin time.Duration) attemptCounts {
	return attemptCounts{bins: make([]int64, (end+bin-1)/bin), bin: bin, end: end}
}

func (a *attemptCounts) add(s *bench.Sample) {
	switch {
	case s.Class == bench.Main && s.Outcome != bench.Dropped:
		a.addAt(s.Due, max(1, int64(s.Tries))) // an imported history has no tries
		a.repeated = a.repeated || s.Tries > 1
	case s.Class == bench.Attempt: // it is done when the next one is sent
		a.addAt(s.Done, 1)
		a.addAt(s.Due, -int64(s.Tries)) // the request's tries include that one
		a.repeated = true
	}
}

func (a *attemptCounts) addAt(at time.Duration, n int64) {
	if at >= 0 && at < a.end {
		a.bins[at/a.bin] += n
	}
}

// AttemptsByBin returns the attempts in each bin of the timeline, or nil if no request had more than one.
func (t *Load) AttemptsByBin() []int64 {
	var a attemptCounts
	if exact := t.Exact(); exact != nil {
		a = exact.attempts
	} else {
		a = newAttemptCounts(t.End, t.TimelineBin)
		for s := range t.Each {
			a.add(s)
		}
	}
	if !a.repeated {
		return nil
	}
	return a.bins
}
