package saturation

import (
	"math"
	"slices"

	"nines/analysis"
	"nines/results"
)

// Outcome is the result of a trial at one rate.
type Outcome string

// The possible values of [Outcome].
const (
	Held   Outcome = "held"
	Failed Outcome = "failed" // the system did not sustain the rate
	Unfit  Outcome = "unfit"  // the measurement failed, which says nothing about the system
	Wrong  Outcome = "wrong"  // a consistency violation, which makes the speed irrelevant
)

// Limit is what kept the knee from being higher.
type Limit string

// The possible values of [Limit].
const (
	BySystem    Limit = "system"
	ByGenerator Limit = "generator" // no trial above the knee was valid; the system's knee may be higher
	ByMaximum   Limit = "maximum"   // the search's maximum rate was sustained
)

// State is how a search ended.
type State string

// The possible values of [State].
const (
	Unfinished  State = "unfinished"
	Confirmed   State = "confirmed"   // a rate was sustained, and a higher one was not or may not be tried
	Unconfirmed State = "unconfirmed" // a bisection confirmed no rate, although it lowered the knee repeatedly
	None        State = "none"        // no rate was sustained
	Void        State = "void"        // a trial had a consistency violation
)

// Knee is the result of a search: the maximum sustainable throughput.
type Knee struct {
	State State   `json:"state"`
	Rate  float64 `json:"rate_ops_s"`        // the estimate, which is a rate that was sustained; 0 if none
	Above float64 `json:"failed_at_ops_s"`   // the lowest rate above it that failed; 0 if none
	Limit Limit   `json:"limit,omitempty"`   // what kept the knee from being higher
	Held  int     `json:"held"`              // trials that sustained the rate
	Tried int     `json:"tried"`             // valid trials at the rate
	Lower []Refut `json:"lowered,omitempty"` // the candidates that a bisection did not confirm, in order

	// Low and High are the range of the knee. High is 0 if the range has no upper end. Both are 0 in
	// the result of a bisection.
	Low  float64 `json:"low_ops_s,omitempty"`
	High float64 `json:"high_ops_s,omitempty"`

	// Unverified means that a trial at the knee had an inconclusive consistency check.
	Unverified bool `json:"unverified,omitempty"`
}

// Found reports whether the search gave an answer, which may be only a lower bound.
func (k Knee) Found() bool { return k.State == Confirmed || k.Low > 0 }

// kneeOf estimates the knee from open-loop trials, whatever their order. Near the knee, a rate holds in
// some trials and fails in others. The range covers all rates at which the outcomes were mixed.
func kneeOf(trials []Open, p results.Search) Knee {
	held := ratesOf(trials, Held)
	failed := ratesOf(trials, Failed)
	missed := ratesOf(trials, Failed, Unfit)
	switch {
	case len(ratesOf(trials, Wrong)) > 0:
		return Knee{State: Void}
	case len(trials) == 0:
		return Knee{State: Unfinished}
	case len(held) == 0 && slices.Contains(failed, missed[0]):
		return Knee{State: None, Above: missed[0], Limit: BySystem}
	case len(held) == 0:
		return Knee{State: None, Above: missed[0], Limit: ByGenerator}
	}
	highest := held[len(held)-1]
	k := Knee{
		State: Confirmed,
		Rate:  bestThreshold(held, failed),
		Low:   lowerEnd(held, missed),
		High:  upperEnd(trials, highest),
	}
	k.Held = countIf(held, func(r float64) bool { return r == k.Rate })
	k.Tried = k.Held + countIf(failed, func(r float64) bool { return r == k.Rate })
	switch {
	case k.High > 0:
		k.Limit = BySystem
		k.Above = firstAbove(failed, k.Rate)
	case highest >= p.MaxRate:
		k.Limit = ByMaximum
	case firstAbove(missed, highest) > 0:
		k.Limit = ByGenerator
		k.Above = firstAbove(missed, highest)
	default:
		k.State = Unfinished
	}
	if slices.ContainsFunc(trials, sentLate) {
		k.allowForDrift(p)
	}
	return k
}

func sentLate(o Open) bool { return slices.Contains(o.Gates, analysis.GateLag) }

// allowForDrift widens the range of a knee that depends on the speed of the machine. That speed drifts over
// minutes, which the trials of one search cannot show: on a virtual machine, the knees of successive
// searches differed by up to four steps.
func (k *Knee) allowForDrift(p results.Search) {
	const steps = 3
	k.Low = min(k.Low, moved(p, k.Rate, -steps))
	if k.High > 0 {
		k.High = max(k.High, moved(p, k.Rate, steps))
	}
}

// bestThreshold returns the sustained rate that contradicts the fewest trials: those that held above it,
// and those that failed at or below it. Of several such rates it returns the lowest.
func bestThreshold(held, failed []float64) (best float64) {
	fewest := math.MaxInt
	for _, threshold := range held {
		heldAbove := countIf(held, func(r float64) bool { return r > threshold })
		failedBelow := countIf(failed, func(r float64) bool { return r <= threshold })
		if heldAbove+failedBelow < fewest {
			fewest = heldAbove + failedBelow
			best = threshold
		}
	}
	return best
}

// evidence is how many trials must agree with an end of the range, because one can be luck. If fewer are
// available, the end is the farthest of them.
const evidence = 2

// lowerEnd returns a rate that was sustained below every miss, or else the lowest rate that was tried.
func lowerEnd(held, missed []float64) float64 {
	below := countIf(held, func(r float64) bool { return len(missed) == 0 || r < missed[0] })
	if below == 0 {
		return missed[0]
	}
	return held[max(0, below-evidence)]
}

// upperEnd returns a rate that the system failed above the highest one that it sustained, or 0. The rate is
// raised by the CPU time that the machine withheld, with which the system might have kept up.
func upperEnd(trials []Open, highestHeld float64) float64 {
	var bounds []float64
	for _, o := range trials {
		if o.Outcome == Failed && o.Rate > highestHeld && o.Noise < 1 {
			bounds = append(bounds, max(o.Rate, round(o.Rate/(1-o.Noise))))
		}
	}
	if len(bounds) == 0 {
		return 0
	}
	slices.Sort(bounds)
	return bounds[min(evidence, len(bounds))-1]
}

// ratesOf returns the rate of each trial that had one of the outcomes, in ascending order.
func ratesOf(trials []Open, outcomes ...Outcome) (rates []float64) {
	for _, o := range trials {
		if slices.Contains(outcomes, o.Outcome) {
			rates = append(rates, o.Rate)
		}
	}
	slices.Sort(rates)
	return rates
}

// firstAbove returns the first of the rates that exceeds a limit, or 0.
func firstAbove(rates []float64, limit float64) float64 {
	for _, r := range rates {
		if r > limit {
			return r
		}
	}
	return 0
}

func countIf(rates []float64, match func(float64) bool) (n int) {
	for _, r := range rates {
		if match(r) {
			n++
		}
	}
	return n
}
