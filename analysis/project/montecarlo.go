package project

import (
	"hash/fnv"
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/stat"

	"nines/analysis/stats"
)

// numDraws is the number of Monte Carlo draws of each class's uncertain cost.
const numDraws = 2000

// low and high return the ends of the central interval of x.
func low(x []float64) float64  { return quantile(x, (1-Level)/2) }
func high(x []float64) float64 { return quantile(x, (1+Level)/2) }

func quantile(x []float64, q float64) float64 {
	x = slices.Clone(x)
	slices.Sort(x)
	return stats.Quantile(x, q)
}

// randFor returns an independent, reproducible random source for each text.
func randFor(seed uint64, text string) *rand.Rand {
	h := fnv.New64a()
	h.Write([]byte(text)) // never fails
	return rand.New(rand.NewPCG(seed, h.Sum64()))
}

// deviation returns the standard deviation of the midpoints between lo and hi.
func deviation(lo, hi []float64) float64 {
	middle := make([]float64, len(lo))
	for i := range lo {
		middle[i] = (lo[i] + hi[i]) / 2
	}
	return stat.StdDev(middle, nil)
}
