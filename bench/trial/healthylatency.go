package trial

import (
	"maps"
	"slices"
	"time"

	"nines/bench"
)

// A healthyLatency learns how slow the cluster is before its first fault. By the deadline alone, a cluster across
// several regions would never be healthy, and so would get no faults.
type healthyLatency struct {
	deadline time.Duration
	bin      time.Duration
	until    time.Duration           // no fault begins before it
	slowest  map[int64]time.Duration // the slowest success of each bucket
	usual    time.Duration           // the median of slowest
}

// learnedBins is how many buckets before the first fault are examined.
const learnedBins = 50

func (h *healthyLatency) add(s *bench.Sample) {
	if s.Outcome != bench.OK || s.Done >= h.until {
		return
	}
	index := int64((h.until - s.Due) / h.bin)
	if index >= learnedBins || s.Service() <= h.slowest[index] {
		return
	}
	h.slowest[index] = s.Service()
	h.usual = slices.Sorted(maps.Values(h.slowest))[(len(h.slowest)-1)/2]
}

// limit is the latency up to which a request shows that the cluster is healthy.
func (h *healthyLatency) limit() time.Duration {
	if h.usual > h.deadline {
		return 2 * h.usual
	}
	return h.deadline
}
