package view

import (
	"cmp"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/saturation"
)

// StatusOfPoint is the status of one trial of a saturation search.
func StatusOfPoint(s saturation.Standing) Status {
	return StatusOf(&analysis.Summary{Valid: len(s.Gates) == 0, Verdict: s.Verdict})
}

// A RatePoint has the medians of a search's usable trials at one offered rate, or of all of them if none is usable.
type RatePoint struct {
	Rate, Throughput float64 // in op/s
	P50, P99         float64 // in ms; +Inf if the percentile falls among failed requests
	Unusable         bool
	Status           Status
}

// RatePoints returns a point for each offered rate, in ascending order.
func RatePoints(trials []saturation.Open) (points []RatePoint) {
	byRate := map[float64][]saturation.Open{}
	for _, o := range trials {
		byRate[o.Rate] = append(byRate[o.Rate], o)
	}
	for _, same := range byRate {
		points = append(points, ratePoint(same))
	}
	slices.SortFunc(points, func(a, b RatePoint) int { return cmp.Compare(a.Rate, b.Rate) })
	return points
}

func ratePoint(trials []saturation.Open) RatePoint {
	usable := slices.DeleteFunc(slices.Clone(trials), func(o saturation.Open) bool { return o.Outcome == saturation.Unfit })
	p := RatePoint{Rate: trials[0].Rate, Unusable: len(usable) == 0}
	if !p.Unusable {
		trials = usable
	}
	var throughput, p50, p99 []float64
	for _, o := range trials {
		throughput = append(throughput, o.Throughput)
		p50 = append(p50, float64(o.P50))
		p99 = append(p99, float64(o.P99))
		p.Status = max(p.Status, StatusOfPoint(o.Standing))
	}
	p.Throughput = median(throughput)
	p.P50 = median(p50)
	p.P99 = median(p99)
	return p
}

func median(numbers []float64) float64 { return MedianOf(metric.Plain, numbers, Validity{}).Estimate }
