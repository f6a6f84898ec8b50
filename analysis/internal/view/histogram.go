package view

import (
	"math"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/record"
)

// A Histogram counts the requests of a system's trials by their latency.
type Histogram struct {
	Buckets  []record.Bucket // ascending and adjacent; empty if no request succeeded
	Failed   uint64
	Requests uint64 // 0 if the latency is unknown or withheld
	Trials   []*analysis.Summary
	Status   Status
}

// Histogram adds up the histograms of the trials behind the system's p99 latency.
func (s *System) Histogram() (h Histogram) {
	p99 := metric.LatencyP99.Metric()
	h.Trials, h.Status = s.Behind(p99)
	for _, t := range h.Trials {
		untimed := t.Facts.Elsewhere != nil && t.Facts.Elsewhere.Untimed
		fromEarlierRelease := t.Counts.OK > 0 && len(t.Responses.Histogram) == 0
		if untimed || fromEarlierRelease || p99.WithheldIn(&t.Facts) {
			return Histogram{}
		}
		h.Requests += t.Counts.Due
		h.Failed += t.Counts.Due - t.Counts.OK
		for _, b := range t.Responses.Histogram {
			h.Buckets = record.AddToHistogram(h.Buckets, b.To, b.Count)
		}
	}
	for i := 0; i+1 < len(h.Buckets); i++ { // fill the gaps with empty buckets
		next := math.Nextafter(float64(h.Buckets[i].To), math.Inf(1))
		h.Buckets = record.AddToHistogram(h.Buckets, analysis.MS(next), 0)
	}
	return h
}

// Share returns a number of requests as a fraction of all.
func (h Histogram) Share(n uint64) float64 { return float64(n) / float64(h.Requests) }

// Coarse merges the buckets, so that the limits between them are 1, 2 or 5 times a power of ten.
func (h Histogram) Coarse() (merged []record.Bucket) {
	for i, b := range h.Buckets {
		digits := math.Round(1000 * float64(b.From) * 10) // a whole number for every limit
		for digits >= 100 {
			digits /= 10
		}
		if i == 0 || digits == 10 || digits == 20 || digits == 50 {
			merged = append(merged, record.Bucket{From: b.From})
		}
		last := &merged[len(merged)-1]
		last.To = b.To
		last.Count += b.Count
	}
	return merged
}
