package rounds

import (
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/stats"
)

// Fewest is the number of rounds that a confidence interval and a result need.
const Fewest = 4

// confidence is the level of the interval of a ratio.
const confidence = 0.95

// leastLevel is the confidence that every difference needs.
const leastLevel = 0.99

// A Ratio is one throughput divided by another. Low and High are 0 if it has no confidence interval.
type Ratio struct {
	Value float64 `json:"value"`
	Low   float64 `json:"low,omitempty"`
	High  float64 `json:"high,omitempty"`
}

// logRatios returns the logarithm of the ratio of a to b for each round that both have.
func logRatios(a, b []*analysis.Summary) (logs []float64) {
	for _, x := range a {
		sameRound := func(y *analysis.Summary) bool { return y.Facts.Repeat == x.Facts.Repeat }
		if i := slices.IndexFunc(b, sameRound); i >= 0 && sameChances(x, b[i]) {
			logs = append(logs, math.Log(x.Throughput/b[i].Throughput))
		}
	}
	return logs
}

// sameChances reports whether the locations of the leaders favour neither trial.
func sameChances(a, b *analysis.Summary) bool {
	return a.Facts.Adapter == b.Facts.Adapter || !unplaced(a) && !unplaced(b)
}

// unplaced reports whether a trial on unequal links chose its own leader.
func unplaced(t *analysis.Summary) bool {
	p := t.Facts.Placement
	return p != nil && p.Regions != nil && (p.Failure != "" || p.Leader == "" && t.Facts.Guarantees.Led())
}

func ratioOf(logs []float64) Ratio {
	if len(logs) == 0 {
		return Ratio{}
	}
	mean, margin := trimmedMean(logs, confidence)
	if math.IsNaN(margin) {
		return Ratio{Value: math.Exp(mean)}
	}
	return Ratio{Value: math.Exp(mean), Low: math.Exp(mean - margin), High: math.Exp(mean + margin)}
}

// levelFor returns the confidence that a difference needs if several pairs may be equal. They share a risk of
// 5% (Bonferroni). Only a third of it is spent, because far in its tails a trimmed mean errs about twice as often as
// Student's t predicts, and the stopping rule adds to that. No pair gets more than 1%, because users repeat
// comparisons too.
func levelFor(pairs int) float64 {
	return max(leastLevel, 1-(1-confidence)/float64(3*max(1, pairs)))
}

// levelAmong returns the confidence that a difference between two of the systems needs. A pair that clearly differs
// passes its share of the risk on to the others, which is Holm's step-down method.
func levelAmong(systems []Series) float64 {
	var pairs [][]float64
	for i, a := range systems {
		for _, b := range systems[:i] {
			pairs = append(pairs, logRatios(a.usable(), b.usable()))
		}
	}
	for {
		before := len(pairs)
		level := levelFor(before)
		pairs = slices.DeleteFunc(pairs, func(logs []float64) bool { return resultOf(logs, level) != Tie })
		if len(pairs) == before {
			return level
		}
	}
}

func resultOf(logs []float64, level float64) Result {
	mean, margin := trimmedMean(logs, level)
	switch {
	case math.IsNaN(margin):
		return Unknown
	case mean > margin:
		return Faster
	case mean < -margin:
		return Slower
	}
	return Tie
}

// trimmedMean returns the mean without the lowest and the highest fifth of the values, so that a few stalls of
// the machine decide nothing. The margin is half the width of its confidence interval, or NaN. It follows from
// the winsorized variance (Tukey and McLaughlin, 1963).
func trimmedMean(values []float64, level float64) (mean, margin float64) {
	n := len(values)
	kept := slices.Sorted(slices.Values(values))[n/5 : n-n/5]
	h := float64(len(kept))
	for _, x := range kept {
		mean += x / h
	}
	if n < Fewest {
		return mean, math.NaN()
	}
	var winsorized []float64
	for _, x := range values {
		winsorized = append(winsorized, min(max(x, kept[0]), kept[len(kept)-1]))
	}
	standardError := stats.Deviation(winsorized) * math.Sqrt(float64(n-1)/(h*(h-1)))
	return mean, stats.Student(h-1, level) * standardError
}

// Margin returns how far the widest confidence interval extends above its ratio, as a fraction of the ratio.
func (c *Comparison) Margin() (widest float64) {
	for _, y := range c.Systems {
		if y.Ratio.High > 0 {
			widest = max(widest, y.Ratio.High/y.Ratio.Value-1)
		}
	}
	return widest
}
