package view

import (
	"math"

	"nines/analysis/internal/metric"
	"nines/analysis/scorecard"
)

// A ScoreCost divides the messages or the fsyncs of a system into those that it has anyway, and those that requests add.
type ScoreCost struct {
	Idle        Value // per second
	Write, Read Value // per further request
}

// costOf draws a line through the cost per second at two rates: that of a nearly idle cluster, and the low rate.
func costOf(r *scorecard.Row, perRequest metric.ID) ScoreCost {
	idle := costPointOf(r, scorecard.IdleStep, perRequest)
	writes := costPointOf(r, scorecard.CostStep, perRequest)
	reads := costPointOf(r, scorecard.ReadStep, perRequest)
	const idleUnit, requestUnit = 1, 0.1 // the ends of a trial cut off a few messages, so further digits would be noise
	slope := (writes.perSecond - idle.perSecond) / (writes.rate - idle.rate)
	intercept := idle.perSecond - slope*idle.rate
	return ScoreCost{
		Idle:  derivedCost(intercept, idleUnit, idle, writes),
		Write: derivedCost(slope, requestUnit, idle, writes),
		Read:  derivedCost((reads.perSecond-intercept)/reads.rate, requestUnit, idle, writes, reads),
	}
}

// A costPoint is the cost of one step.
type costPoint struct {
	perRequest      Value
	rate, perSecond float64
}

func costPointOf(r *scorecard.Row, step string, perRequest metric.ID) costPoint {
	p := costPoint{perRequest: stepValue(r, step, perRequest)}
	if p.perRequest.Present() {
		p.rate = r.Steps.ByName()[step].Trials[0].Throughput
		p.perSecond = p.perRequest.Estimate * p.rate
	}
	return p
}

// derivedCost rounds x, and gives it the absence or the worst status of the points behind it.
func derivedCost(x, unit float64, from ...costPoint) Value {
	v := Exact(metric.Plain, max(0, math.Round(x/unit)/(1/unit)))
	for _, p := range from {
		if !p.perRequest.Present() {
			return p.perRequest
		}
		if p.perRequest.Validity.Status > v.Validity.Status {
			v.Validity = p.perRequest.Validity
		}
	}
	if !v.Present() || math.IsInf(x, 0) { // the system served no more at the higher rate
		return Absent(metric.Overloaded)
	}
	return v
}
