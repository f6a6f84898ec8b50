package record

import (
	"slices"
	"sort"
	"time"

	"nines/analysis/internal/number"
	"nines/bench"
)

// Responses describes the responses to the successful requests of a load.
type Responses struct {
	Reads          uint64   `json:"reads"`
	EmptyReads     uint64   `json:"empty_reads"` // reads that returned no value
	Swaps          uint64   `json:"swaps"`
	UnmatchedSwaps uint64   `json:"unmatched_swaps"`     // swaps that found another value, and so wrote nothing
	Histogram      []Bucket `json:"histogram,omitempty"` // ascending, without the empty buckets
}

// A Bucket counts the requests whose latency was above From and at most To. A bucket from 0 includes 0.
type Bucket struct {
	From  number.MS `json:"from_ms"`
	To    number.MS `json:"to_ms"`
	Count uint64    `json:"count"`
}

// BucketAt returns the empty bucket of a latency. Each power of ten from 1 µs on has ten buckets, with round limits
// and about the same width on a logarithmic axis. All trials share the limits, so their histograms can be added.
func BucketAt(latency number.MS) Bucket {
	b := Bucket{To: number.Millis(time.Microsecond)}
	for nanos := 100.0; ; nanos *= 10 {
		for _, step := range [...]float64{12, 15, 20, 25, 30, 40, 50, 60, 80, 100} {
			if latency <= b.To {
				return b
			}
			b = Bucket{From: b.To, To: number.MS(step * nanos / float64(time.Millisecond))}
		}
	}
}

// AddToHistogram counts n requests with a latency, and returns the updated histogram.
func AddToHistogram(h []Bucket, latency number.MS, n uint64) []Bucket {
	at := sort.Search(len(h), func(i int) bool { return h[i].To >= latency })
	if at == len(h) || h[at].From > 0 && latency <= h[at].From {
		h = slices.Insert(h, at, BucketAt(latency))
	}
	h[at].Count += n
	return h
}

func (r *Responses) add(s *bench.Sample) {
	if s.Outcome != bench.OK {
		return
	}
	r.Histogram = AddToHistogram(r.Histogram, number.Millis(s.Response()), 1)
	switch s.Kind {
	case bench.Read:
		r.Reads++
		if s.Result == bench.IdleValue {
			r.EmptyReads++
		}
	case bench.CAS:
		r.Swaps++
		if s.Result != s.Expect {
			r.UnmatchedSwaps++
		}
	}
}

// Responses covers the same requests as [Load.Counts].
func (t *Load) Responses() (r Responses) {
	if exact := t.Exact(); exact != nil {
		r = exact.responses
	} else {
		for s := range t.Counted.All {
			r.add(s)
		}
	}
	if e := t.Facts.Elsewhere; t.Facts.Probing || t.Kind().IsWatch() || e != nil && e.Log != nil {
		return Responses{Histogram: r.Histogram} // probes and logged requests need not return values
	}
	return r
}
