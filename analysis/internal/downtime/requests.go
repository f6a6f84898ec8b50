package downtime

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/internal/radixsort"
	"nines/results/measure/outage"
)

// A request is a request of the workload, as evidence of an outage.
type request struct {
	outage.Probe
	write       bool // it tried to write
	severalKeys bool
	aborted     bool
	excused     bool // its node or contention explains whatever became of it
	probeFailed bool // it was not served, and a probe of its node failed just before or after it
}

func (r *request) latency() time.Duration { return r.Done - r.Sent }

func (r *request) committed() bool { return r.Outcome == outage.Succeeded && !r.aborted }

// unserved reports whether a request failed or took longer than some time, without an excuse.
func (r *request) unserved(maxLatency time.Duration) bool {
	return !r.excused && (r.Outcome == outage.Failed || r.aborted || r.latency() > maxLatency)
}

// A requestStream is some of the workload's requests, in the order of their send times.
type requestStream struct {
	requests   []request
	usual      time.Duration // the latency before the first fault
	maxLatency time.Duration // a request that took longer had to wait
	closed     bool          // the sessions of a closed loop send nothing while they wait
}

// maxLatencyFor returns the latency above which a request had to wait.
func maxLatencyFor(usual time.Duration) time.Duration { return usual + outage.ShortSilence }

// servedAll reports whether every request that was sent succeeded within some time. None is then [request.unserved].
func (t *trial) servedAll(within time.Duration) bool {
	for s := range t.Workload.All {
		if s.Sent != bench.Never && (s.Outcome != bench.OK || s.Done-s.Sent+s.Queued > within) {
			return false
		}
	}
	return true
}

// workloadStream returns the requests that were sent, apart from those that failed because their node was down. A client
// that is pinned to a dead node therefore makes no outage, and neither does a route that is slow to leave one. In a
// thinned trial, the requests are a random sample of the workload.
func (t *trial) workloadStream(usual time.Duration) *requestStream {
	st := &requestStream{
		requests:   make([]request, 0, t.Workload.Len()),
		usual:      usual,
		maxLatency: maxLatencyFor(usual),
		closed:     t.Facts.Arrivals == record.ClosedLoop,
	}
	intents := t.Intents()
	nodes := t.probedNodes()
	interrupted := t.episodesThatInterrupt()
	for s := range t.Workload.All {
		if s.Sent == bench.Never {
			continue
		}
		intent := intents.Of(s)
		r := request{write: intent.Writes, severalKeys: intent.SeveralKeys, aborted: s.Reason() == bench.ReasonAborted,
			Sent: s.Sent - s.Queued, Done: s.Done, Outcome: outage.Succeeded}
		if s.Done == bench.Never { // an imported history may not say when its client gave up
			r.Done = r.Sent
		}
		// An abort counts as a response, except after a fault that can interrupt a transaction.
		switch {
		case s.Outcome == bench.OK:
		case r.aborted && !outage.Intersects(interrupted, outage.Outage{From: r.Sent, To: r.Done}):
			r.excused = true // it has lost to another transaction, which is a response
		case r.aborted || s.Reason() == bench.ReasonCanceled:
			r.Outcome = outage.Canceled // it shows only that nothing succeeded while it ran
		default:
			r.Outcome = outage.Failed
		}
		if r.unserved(st.maxLatency) && nodes.fellBehind(int(s.Node), r.write, r.Sent) {
			if s.Outcome != bench.OK {
				continue
			}
			r.excused = true
		}
		r.probeFailed = r.unserved(st.maxLatency) && int(s.Node) < nodes.nodes && nodes.delay(int(s.Node), r.write, r.Sent) == bench.Never
		st.requests = append(st.requests, r)
	}
	bySendTime := func(a, b request) int { return cmp.Compare(a.Sent, b.Sent) }
	if !slices.IsSortedFunc(st.requests, bySendTime) {
		slices.SortFunc(st.requests, bySendTime)
	}
	return st
}

// episodesThatInterrupt returns the episodes of the faults that can interrupt a transaction, and so leave its locks behind.
func (t *trial) episodesThatInterrupt() (all []outage.Outage) {
	for _, f := range t.Spans {
		if !t.onlySlows(f) {
			all = outage.Merge(all, outage.Outage{From: f.Start, To: max(f.End, f.Limit)})
		}
	}
	return all
}

func (st *requestStream) only(member func(*request) bool) *requestStream {
	part := *st
	part.requests = nil
	for i := range st.requests {
		if member(&st.requests[i]) {
			part.requests = append(part.requests, st.requests[i])
		}
	}
	return &part
}

// probes yields the requests for the meter.
func (st *requestStream) probes(yield func(outage.Probe) bool) {
	for i := range st.requests {
		if !yield(st.requests[i].Probe) {
			return
		}
	}
}

// hasUnserved reports whether some request was not served whose send time, or time of completion, is of interest.
func (st *requestStream) hasUnserved(matters func(at time.Duration) bool) bool {
	return slices.ContainsFunc(st.requests, func(r request) bool { return r.unserved(st.maxLatency) && (matters(r.Sent) || matters(r.Done)) })
}

// sentBefore returns the number of requests that were sent before a time.
func (st *requestStream) sentBefore(at time.Duration) int {
	return sort.Search(len(st.requests), func(i int) bool { return st.requests[i].Sent >= at })
}

// spacing returns the usual time between two requests. It is their upper quartile, which the pauses between bursts do
// not raise.
func (st *requestStream) spacing() time.Duration {
	between := make([]time.Duration, 1, len(st.requests)+1)
	for i := 1; i < len(st.requests); i++ {
		between = append(between, st.requests[i].Sent-st.requests[i-1].Sent)
	}
	radixsort.Times(between)
	return max(1, between[len(between)*3/4])
}

// idle returns the periods from a success until the next request, in which no other success was pending. They are
// no part of the ordinary pause.
func (st *requestStream) idle() (all []outage.Outage) {
	busyUntil := -bench.Never
	for i := 1; i < len(st.requests); i++ {
		previous := &st.requests[i-1]
		if previous.Outcome != outage.Succeeded {
			continue
		}
		busyUntil = max(busyUntil, previous.Done)
		if next := st.requests[i].Sent; next > busyUntil {
			all = append(all, outage.Outage{From: busyUntil, To: next})
		}
	}
	return all
}

// latencyAround returns the median latency in the times of the same length before and after a period, whichever is higher.
func (st *requestStream) latencyAround(o outage.Outage) (longest time.Duration) {
	first, end := st.firstOf(o), st.sentBefore(o.To)
	before := st.requests[max(0, min(first-minResponses, st.sentBefore(o.From-o.Length()))):first]
	after := st.requests[end:min(len(st.requests), max(end+minResponses, st.sentBefore(o.To+o.Length())))]
	for _, near := range [][]request{before, after} {
		var latencies []time.Duration
		for _, r := range near {
			if r.committed() {
				latencies = append(latencies, r.latency())
			}
		}
		longest = max(longest, outage.Median(latencies))
	}
	return longest
}

// trimmed returns a period without the times at its ends in which no request failed or waited. An outage of the workload
// thus begins with the first request that it affects.
func (st *requestStream) trimmed(o outage.Outage, spacing time.Duration) outage.Outage {
	witnesses := st.witnesses(o)
	if len(witnesses) == 0 {
		return outage.Outage{From: o.From, To: o.From}
	}
	until := o.From
	for _, r := range witnesses {
		until = max(until, r.Done)
	}
	margin := max(spacing, st.maxLatency)
	if first := witnesses[0].Sent; first-o.From > margin {
		o.From = first
	}
	if o.To-until > margin {
		o.To = until
	}
	return o
}

// succeedsAfter reports whether a request that was sent after one time had succeeded by another.
func (st *requestStream) succeedsAfter(sent, by time.Duration) bool {
	return slices.ContainsFunc(st.requests[st.sentBefore(sent):], func(r request) bool { return r.Outcome == outage.Succeeded && r.Done <= by })
}
