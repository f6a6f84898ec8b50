package bounded

import "nines/analysis/stats"

// This file holds the one rule by which nines calls two sets of samples different: a
// two-sided Mann-Whitney test whose p-value, adjusted for all tests that are reported together, is
// at most [Alpha].

// Alpha is the largest adjusted p-value that is significant.
const Alpha = 0.05

// permutations is enough to resolve the third digit of an adjusted p-value of 0.05.
const permutations = 10_000

// Testable reports whether n and m samples can give a significant result at all. A comparison
// that cannot is not tested, and is not adjusted for (Tarone, Biometrics 46, 1990).
func Testable(n, m int) bool { return leastP(n, m) <= Alpha }

// Attainable reports whether n and m samples can give a significant result among independent tests.
func Attainable(n, m, tests int) bool { return leastP(n, m)*float64(max(1, tests)) <= Alpha }

// SamplesFor is the number of samples per side with which a clear difference is significant even
// if all the given tests are independent. Correlated tests need fewer.
func SamplesFor(tests int) int {
	n := 1
	for !Attainable(n, n, tests) {
		n++
	}
	return n
}

// leastP is the smallest p-value that n and m samples can have: 2/C(n+m, n).
func leastP(n, m int) float64 {
	ways := 1.0
	for k := 1; k <= n; k++ {
		ways *= float64(m+k) / float64(k)
	}
	return min(1, 2/ways)
}

// AdjustedP returns a p-value for each metric of each family, adjusted for all of them by
// [stats.FamilyWise]. None is smaller than the exact p-value of its own test.
func AdjustedP(families []stats.Family) [][]float64 {
	adjusted := stats.FamilyWise(families, permutations, 1)
	for i, f := range families {
		for j, samples := range f.Figures {
			adjusted[i][j] = max(adjusted[i][j], stats.MannWhitney(samples[:f.N], samples[f.N:]))
		}
	}
	return adjusted
}
