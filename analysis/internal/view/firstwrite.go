package view

import (
	"math"

	"nines/analysis/internal/metric"
	"nines/results"
)

// FirstWrite returns the time from the fault to the first successful write. ok is true if that adds to what
// the write downtime says. It is shorter if writes stopped again, and longer if they stopped late.
func (in Injections) FirstWrite() (first Value, ok bool) {
	const leastDifference = 0.05 // as a fraction of the write downtime
	first, downtime := in.Value(metric.FirstWrite.Metric()), in.Value(metric.WriteDowntime.Metric())
	switch {
	case !(first.Estimate > 0 && downtime.Estimate > 0) || first.Censored:
		return first, false
	case first.Estimate > downtime.Estimate && (downtime.Censored || !results.KindOf(&in.Episodes[0].Trial.Facts).KnowsFaults()):
		return first, false // in a watch, the difference is only how early the annotation was typed
	}
	// Each of the two values may be off by its resolution.
	return first, math.Abs(first.Estimate-downtime.Estimate) > max(first.Resolution+downtime.Resolution, leastDifference*downtime.Estimate)
}
