package record

import (
	"slices"
	"time"

	"nines/bench"
)

// Load is a [Trial] with the requests of its workload, which have the class Main, sorted by time.
type Load struct {
	*Trial
	TimelineBin time.Duration   // width of a bin of the timeline
	Workload    Ops             // all requests, including those of the warm-up
	Requests    Ops             // those that were due in the measured period
	Counted     Ops             // those of Requests that the values of the whole trial cover: all but any [LeadIn]
	Probes      Ops             // all probes, including those of the warm-up
	Due         Times           // the due times of Requests
	Served      Times           // the subset of Due whose requests were good
	Done        Times           // completion times of the successful requests, whenever they were due
	Good        Times           // the subset of Done that met the deadline
	LeastLag    time.Duration   // negative if an operation was sent before it was due, and otherwise 0
	Unobserved  uint64          // requests that were due while the prober was suspended, offline or out of connections
	Forgotten   []time.Duration // when those of them were due that nines did not send, or ended early

	unfinished unfinishedTimes
	ends       ends
}

// NewLoad indexes the requests of a trial.
func NewLoad(trial *Trial) *Load {
	operations := int64(len(trial.Samples))
	if file, long := trial.File(); long {
		operations = file.Operations
	}
	t := &Load{Trial: trial, TimelineBin: timelineBinOf(trial.End, operations)}
	for s := range t.Each {
		if s.Sent < s.Due {
			t.LeastLag = min(t.LeastLag, s.Sent-s.Due)
		}
	}
	t.Probes = Select(&t.Input, trial.IsProbe)
	all := Select(&t.Input, func(s *bench.Sample) bool { return s.Class == bench.Main })
	// A closed loop is recorded session by session, so every pass in the order of time would miss the CPU cache.
	if t.Facts.Arrivals == ClosedLoop && t.IsSmall() {
		all = all.contiguous()
	}
	succeeded := all.Where(func(s *bench.Sample) bool { return s.Outcome == bench.OK })
	t.Done, t.Good = t.timesOf(succeeded, func(s *bench.Sample) time.Duration { return s.Done })
	t.Workload = all
	t.Requests = all.DueIn(0, t.End)
	if len(t.Facts.Away) > 0 {
		t.remove(func(s *bench.Sample) bool { return wasAway(&t.Facts, s.Due) })
	}
	t.indexDueTimes()
	return t
}

// remove removes requests, and counts them as unobserved.
func (t *Load) remove(unobserved func(*bench.Sample) bool) {
	before := t.Requests.Len()
	t.Requests = t.Requests.Where(func(s *bench.Sample) bool { return !unobserved(s) })
	t.Unobserved += uint64(before - t.Requests.Len())
}

func (t *Load) indexDueTimes() {
	t.Counted = t.counted(t.Requests)
	t.Due, t.Served = t.timesOf(t.Requests, func(s *bench.Sample) time.Duration { return s.Due })
}

// Counts describes [Load.Counted], including the requests that a long trial does not keep.
func (t *Load) Counts() Counts {
	if exact := t.Exact(); exact != nil {
		return exact.counts
	}
	return t.countsOf(t.Counted)
}

// CountsWithLeadIn is like [Load.Counts] for [Load.Requests].
func (t *Load) CountsWithLeadIn() Counts {
	if exact := t.Exact(); exact != nil {
		return exact.withLeadIn
	}
	return t.countsOf(t.Requests)
}

func (t *Load) countsOf(requests Ops) Counts {
	c := CountsOf(requests, t.Facts.Deadline)
	c.Unfinished = t.UnfinishedIn(0, t.End)
	return c
}

// CountsIn describes the requests that were due in [from, to).
func (t *Load) CountsIn(from, to time.Duration) Counts {
	c := CountsOf(t.DueIn(from, to), t.Facts.Deadline)
	c.Unfinished = t.UnfinishedIn(from, to)
	return c
}

// TimelineBin is the usual width of a bin of the timeline. A long or sparse trial has wider bins.
const TimelineBin = 100 * time.Millisecond

// UnaffectedUntil returns the due time of the earliest operation that was in flight at a given time,
// such as the start of a fault, and could still have met its deadline. Such operations are attributed to
// the period after that time. With cross-region latencies, they could otherwise make up the slowest 1%
// of the period before it.
func (t *Load) UnaffectedUntil(at time.Duration) time.Duration {
	for s := range t.DueIn(at-t.Facts.Deadline+1, at).All {
		if s.Done > at {
			return s.Due
		}
	}
	return at
}

// CountBetween counts the values of a sorted list that lie in [from, to).
func CountBetween(rising []time.Duration, from, to time.Duration) int {
	lo, _ := slices.BinarySearch(rising, from)
	hi, _ := slices.BinarySearch(rising, to)
	return max(0, hi-lo)
}

const (
	// minTimelineBins is the number of bins that any trial may have, which is one hour of TimelineBin.
	minTimelineBins = 36_000
	maxTimelineBins = 1_000_000
)

// timelineBinOf returns the width of the timeline's bins for a period. It widens them by factors of ten
// until they are no more than the operations, so that memory follows the data rather than the period.
func timelineBinOf(period time.Duration, operations int64) time.Duration {
	bin := TimelineBin
	for int64(period/bin) > min(max(operations, minTimelineBins), maxTimelineBins) {
		bin *= 10
	}
	return bin
}

// DueIn returns the workload requests that were due in [from, to).
func (t *Load) DueIn(from, to time.Duration) Ops { return t.Requests.DueIn(from, to) }

// A Period is the time range [from, to).
type Period struct{ From, To time.Duration }
