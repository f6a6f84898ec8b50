package view

import (
	"math"

	"nines/analysis"
	"nines/analysis/stats"
)

// A TimePoint is one point of a chart over time. Rates are in op/s, and latencies in ms.
type TimePoint struct {
	At                float64 // midpoint, in seconds since the start of the measured period
	Due, Good, Done   float64
	Attempts          float64 // 0 unless the trial [Retried]
	DoneLow, DoneHigh float64 // lowest and highest throughput among the merged bins
	P50, P99, Max     float64
}

// Timeline converts a trial's bins to at most the given number of points, and returns the number of bins per point.
// When bins are merged, rates are averaged, P50 is the median, and P99 and Max are the maximum.
func Timeline(t *analysis.Summary, most int) (points []TimePoint, per int) {
	width := float64(t.BinMS)
	if !(width > 0) || len(t.Timeline) == 0 {
		return nil, 1
	}
	all := t.Timeline
	// A watch can end just after a bin has begun. The rates of that bin would look like an outage.
	covered := t.Facts.Duration.Seconds()*1000/width - float64(len(all)-1)
	if len(all) > 1 && covered > 0 && covered < 0.5 {
		all = all[:len(all)-1]
	}
	// The rate of a few random arrivals is mostly noise: that of 16 varies by a quarter. A short trial still needs enough
	// points to show an outage, but with more points than requests a steady rate would be a sawtooth.
	const requestsPerPoint, fewestPoints = 16, 50
	if due := int(t.Counts.Due); due > 0 {
		most = min(most, due, max(due/requestsPerPoint, fewestPoints))
	}
	per = (len(all) + most - 1) / most
	for i := 0; i < len(all); i += per {
		bins := all[i:min(i+per, len(all))]
		points = append(points, MergeBins(bins, (float64(i)+float64(len(bins))/2)*width/1000, width))
	}
	return points, per
}

// MergeBins returns one point for consecutive bins of the given width.
func MergeBins(bins []analysis.Bin, at, widthMS float64) TimePoint {
	p := TimePoint{At: at, DoneLow: math.Inf(1), P99: math.NaN(), Max: math.NaN()}
	rate := func(n uint32) float64 { return float64(n) * 1000 / widthMS }
	var p50 []float64
	for _, b := range bins {
		p.Due += rate(b.Due) / float64(len(bins))
		p.Good += rate(b.Good) / float64(len(bins))
		p.Done += rate(b.Done) / float64(len(bins))
		p.Attempts += rate(b.Attempts) / float64(len(bins))
		p.DoneLow = min(p.DoneLow, rate(b.Done))
		p.DoneHigh = max(p.DoneHigh, rate(b.Done))
		if b.Due == 0 {
			continue
		}
		if v := float64(b.P50); !math.IsNaN(v) {
			p50 = append(p50, v)
		}
		p.P99 = slower(p.P99, float64(b.P99))
		p.Max = slower(p.Max, float64(b.Max))
	}
	p.P50 = stats.Median(p50)
	return p
}

// slower returns the higher of two latencies, ignoring NaN.
func slower(a, b float64) float64 {
	if math.IsNaN(a) || b > a {
		return b
	}
	return a
}
