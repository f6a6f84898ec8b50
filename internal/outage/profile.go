package outage

import (
	"math/bits"
	"time"
)

// A profile describes the usual timing of a [Traffic].
type profile struct {
	first, last time.Duration // the first send time and the last completion time
	mean        time.Duration // the mean time between two requests
	// spacing is the time between the two requests around a typical instant. It is longer than the mean
	// if the requests come in bursts.
	spacing time.Duration
	latency time.Duration // the latency of an undelayed successful request: the 10th percentile
}

// maxPauses is how many of the longest intervals between requests are treated as pauses and left out of
// the spacing.
const maxPauses = 3

func (t Traffic) profile() (p profile, ok bool) {
	intervals, latencies := new(histogram), new(histogram)
	n, previous := 0, time.Duration(0)
	for r := range t.Requests {
		if n++; n == 1 {
			p.first = r.Sent
		} else {
			intervals.add(r.Sent - previous)
		}
		previous, p.last = r.Sent, max(p.last, r.Done)
		if r.Outcome == Succeeded {
			latencies.add(r.Done - r.Sent)
		}
	}
	if n < minRequests {
		return p, false
	}
	for range min(maxPauses, (n-1)/2) {
		intervals.removeLongest()
	}
	p.mean = max(1, intervals.sum/time.Duration(intervals.n))
	p.spacing = intervals.find(func(below bucket) bool { return below.sum >= intervals.sum/2 })
	p.latency = latencies.find(func(below bucket) bool { return below.n >= latencies.n/10 })
	return p, true
}

// A histogram counts durations in eight buckets per power of two.
type histogram struct {
	bucket  // all durations
	buckets [64 * 8]bucket
}

type bucket struct {
	n   int
	sum time.Duration
}

func (b *bucket) change(n int, d time.Duration) { b.n, b.sum = b.n+n, b.sum+d }

func (b *bucket) mean() time.Duration { return b.sum / time.Duration(b.n) }

func (h *histogram) add(d time.Duration) {
	shift := max(0, bits.Len64(uint64(d))-4)
	h.buckets[8*shift+int(d>>shift)].change(1, d)
	h.change(1, d)
}

func (h *histogram) removeLongest() {
	for i := len(h.buckets) - 1; i >= 0; i-- {
		if b := &h.buckets[i]; b.n > 0 {
			h.change(-1, -b.mean())
			b.change(-1, -b.mean())
			return
		}
	}
}

// find scans the buckets in ascending order, and returns the mean of the first non-empty one at which
// the cumulative count and sum satisfy enough. It returns 0 if there is none.
func (h *histogram) find(enough func(below bucket) bool) time.Duration {
	var below bucket
	for i := range h.buckets {
		b := &h.buckets[i]
		if below.change(b.n, b.sum); b.n > 0 && enough(below) {
			return b.mean()
		}
	}
	return 0
}
