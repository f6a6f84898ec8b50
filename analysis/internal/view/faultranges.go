package view

import (
	"slices"

	"gonum.org/v1/gonum/stat/combin"

	"nines/analysis/internal/bounded"
	"nines/analysis/stats"
)

// unequal tests whether three or more values, in ascending order, are not all the same. Half of the risk goes to the
// pairs. The other half goes to the ways to divide the values into a better and a worse group, whose pooled samples can
// be significant where those of any pair are too few.
func unequal(values []Value, risk float64) bool {
	n := len(values)
	for i := range values {
		for j := n - 1; j > i; j-- {
			if pooledP(values[i:i+1], values[j:j+1])*float64(combin.Binomial(n, 2)) <= risk/2 {
				return true
			}
		}
	}
	for better := 1; better < n; better++ {
		// The order was chosen after seeing the data, so every group of this size counts, but in only one direction.
		divisions := float64(n-1) * combin.GeneralizedBinomial(float64(n), float64(better)) / 2
		if pooledP(values[:better], values[better:])*divisions <= risk/2 {
			return true
		}
	}
	return false
}

// pooledP is the two-sided p-value of the samples of two groups of values, at the bounds that are closest to each other.
func pooledP(better, worse []Value) float64 {
	var lower, upper []float64
	for _, v := range better {
		lower = slices.Concat(lower, bounded.Uppers(v.Evidence.ForComparison()))
	}
	for _, v := range worse {
		upper = slices.Concat(upper, bounded.Lowers(v.Evidence.ForComparison()))
	}
	if stats.Median(lower) >= stats.Median(upper) {
		return 1
	}
	return stats.MannWhitney(lower, upper)
}
