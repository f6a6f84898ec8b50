package record

import (
	"slices"
	"time"

	"nines/bench"
	"nines/internal/base/radixsort"
)

// Load is a [Trial] with the requests of its workload, which have the class Main, sorted by time.
type Load struct {
	*Trial
	TimelineBin time.Duration   // width of a bin of the timeline
	Requests    []*bench.Sample // those that were due in the measured period, sorted by due time
	Due         []time.Duration // the due times of Requests
	Served      []time.Duration // the subset of Due whose requests were good
	Done        []time.Duration // completion times of the successful requests, whenever they were due
	Good        []time.Duration // the subset of Done that met the deadline
	Unobserved  uint64          // requests that were due while the prober was suspended, offline or out of connections
	Unsent      []time.Duration // when those of them were due that the prober had no connection for
}

// NewLoad indexes the requests of a trial.
func NewLoad(trial *Trial) *Load {
	operations := int64(len(trial.Samples))
	if trial.Thinned != nil {
		operations = trial.Thinned.Operations
	}
	t := &Load{Trial: trial, TimelineBin: timelineBinOf(trial.End, operations)}
	t.allocate()
	for i := range t.Samples {
		if s := &t.Samples[i]; s.Class == bench.Main {
			t.add(s)
		}
	}
	radixsort.Times(t.Done)
	radixsort.Times(t.Good)
	radixsort.By(t.Requests, func(s *bench.Sample) time.Duration { return s.Due })
	t.indexDueTimes()
	return t
}

// allocate sizes the indexes in advance, because growing them would briefly double their memory.
func (t *Load) allocate() {
	var all, succeeded int
	for i := range t.Samples {
		if s := &t.Samples[i]; s.Class == bench.Main {
			all++
			if s.Outcome == bench.OK {
				succeeded++
			}
		}
	}
	t.Requests = make([]*bench.Sample, 0, all)
	t.Due = make([]time.Duration, 0, all)
	t.Served = make([]time.Duration, 0, succeeded)
	t.Done = make([]time.Duration, 0, succeeded)
	t.Good = make([]time.Duration, 0, succeeded)
}

func (t *Load) add(s *bench.Sample) {
	if s.Outcome == bench.OK {
		t.Done = append(t.Done, s.Done)
	}
	if s.Good(t.Facts.Deadline) {
		t.Good = append(t.Good, s.Done)
	}
	switch {
	case s.Due < 0 || s.Due >= t.End:
	case wasAway(&t.Facts, s.Due):
		t.Unobserved++
	default:
		t.Requests = append(t.Requests, s)
	}
}

func (t *Load) indexDueTimes() {
	t.Due = t.Due[:0]
	t.Served = t.Served[:0]
	for _, s := range t.Requests {
		t.Due = append(t.Due, s.Due)
		if s.Good(t.Facts.Deadline) {
			t.Served = append(t.Served, s.Due)
		}
	}
}

// Forget removes the requests that the prober had no connection for, and counts them as unobserved.
func (t *Load) Forget(unsent func(*bench.Sample) bool) {
	for _, s := range t.Requests {
		if unsent(s) {
			t.Unsent = append(t.Unsent, s.Due)
		}
	}
	if len(t.Unsent) == 0 {
		return
	}
	t.Unobserved += uint64(len(t.Unsent))
	t.Requests = slices.DeleteFunc(t.Requests, unsent)
	t.indexDueTimes()
	if t.Thinned != nil { // it has all samples, because the load is the probes
		t.Thinned.exact = newExactCounts(&t.Facts, t.Thinned.Operations)
		for i := range t.Samples {
			if s := &t.Samples[i]; !unsent(s) {
				t.Thinned.exact.add(s)
			}
		}
	}
}

// Counts counts the requests of the measured period, including those that a long trial does not keep.
func (t *Load) Counts() Counts {
	if exact := t.Exact(); exact != nil {
		return exact.counts
	}
	return CountsOf(t.Requests, t.Facts.Deadline)
}

// TimelineBin is the usual width of a bin of the timeline. A long or sparse trial has wider bins.
const TimelineBin = 100 * time.Millisecond

// UnaffectedUntil returns the due time of the earliest operation that was in flight at a given time,
// such as the start of a fault, and could still have met its deadline. Such operations are attributed to
// the period after that time. With cross-region latencies, they could otherwise make up the slowest 1%
// of the period before it.
func (t *Load) UnaffectedUntil(at time.Duration) time.Duration {
	first := at
	for i := CountBetween(t.Due, 0, at) - 1; i >= 0 && at-t.Due[i] < t.Facts.Deadline; i-- {
		if t.Requests[i].Done > at {
			first = t.Due[i]
		}
	}
	return first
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
func (t *Load) DueIn(from, to time.Duration) []*bench.Sample {
	return t.Requests[CountBetween(t.Due, 0, max(0, from)):CountBetween(t.Due, 0, max(0, from, to))]
}

// Where returns the requests that member selects.
func (t *Load) Where(member func(*bench.Sample) bool) []*bench.Sample {
	n := 0
	for _, s := range t.Requests {
		if member(s) {
			n++
		}
	}
	ops := make([]*bench.Sample, 0, n)
	for _, s := range t.Requests {
		if member(s) {
			ops = append(ops, s)
		}
	}
	return ops
}

// A Period is the time range [from, to).
type Period struct{ From, To time.Duration }
