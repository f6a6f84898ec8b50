package stats

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat/distuv"
)

// MannWhitney returns the two-sided p-value of the Mann-Whitney test (Ann. Math. Statist. 18, 1947) of
// the hypothesis that neither sample tends to have larger values. It is exact, also with ties, for up to
// 40 values per sample, and for more if one sample is small. Beyond that it uses the normal
// approximation with tie and continuity corrections (Lehmann, Nonparametrics, 1975, §1.2, §1.4).
// Infinite values are ranked like any others. It is NaN if a sample is empty, and 1 if all values are
// equal.
//
// Without ties, p is at least 2/C(n+m,n): 1 for one value per sample, 0.1 for three and 0.03 for four.
// Fewer than four trials each can therefore never be significant at 5%.
func MannWhitney(a, b []float64) (p float64) {
	a, b = withoutNaN(a), withoutNaN(b)
	if len(a) > len(b) {
		a, b = b, a
	}
	if len(a) == 0 {
		return math.NaN()
	}
	ranks, sum := jointRanks(a, b)
	n, m, N := float64(len(a)), float64(len(b)), float64(len(ranks))
	mean := n * (N + 1) // expected rank sum; ranks are doubled so that the mean ranks of ties are integers
	off := math.Abs(float64(sum) - mean)
	if isExactFeasible(len(a), len(b)) {
		all, far := 0.0, 0.0
		for s, ways := range rankSums(ranks, len(a)) {
			all += ways
			if math.Abs(float64(s)-mean) >= off {
				far += ways
			}
		}
		return far / all
	}
	// The variance of the sum is n·m/N times the variance of the ranks, even with ties.
	spread := 0.0
	for _, r := range ranks {
		spread += (float64(r) - (N + 1)) * (float64(r) - (N + 1))
	}
	sd := math.Sqrt(n * m / N * spread / (N - 1))
	if sd == 0 {
		return 1
	}
	return min(1, 2*distuv.UnitNormal.Survival(max(0, off-1)/sd)) // continuity correction: half a doubled rank is 1
}

// isExactFeasible reports whether the exact distribution of rank sums takes at most about ten million
// steps to compute.
func isExactFeasible(n, m int) bool {
	steps := float64(min(n, m)) * float64(n+m)
	return steps*steps <= 1.1e7
}

// jointRanks returns the doubled ranks of the pooled samples in ascending order, and their sum over a.
// Tied values share their mean rank.
func jointRanks(a, b []float64) (ranks []int, sum int) {
	all := slices.Sorted(slices.Values(slices.Concat(a, b)))
	for i := 0; i < len(all); {
		j := i
		for j < len(all) && all[j] == all[i] {
			j++
		}
		for range j - i {
			ranks = append(ranks, i+1+j)
		}
		i = j
	}
	for _, v := range a {
		k, _ := slices.BinarySearch(all, v)
		sum += ranks[k]
	}
	return ranks, sum
}

// rankSums returns, for each sum, the number of ways to choose k of the ascending ranks with that sum.
func rankSums(ranks []int, k int) []float64 {
	most := 0
	for _, r := range ranks[len(ranks)-k:] { // the k largest ranks give the highest possible sum
		most += r
	}
	ways := make([][]float64, k+1) // indexed by the number chosen and their sum
	for i := range ways {
		ways[i] = make([]float64, most+1)
	}
	ways[0][0] = 1
	first := make([]int, len(ranks)+1) // first[n] is the sum of the n lowest ranks
	for i, r := range ranks {
		first[i+1] = first[i] + r
	}
	for seen, r := range ranks {
		fewest := max(1, k-(len(ranks)-1-seen)) // with fewer, the remaining ranks cannot make k
		for taken := min(k, seen+1); taken >= fewest; taken-- {
			before := taken - 1
			lowest, highest := first[before], first[seen]-first[seen-before]
			for sum := lowest; sum <= highest; sum++ {
				ways[taken][sum+r] += ways[before][sum]
			}
		}
	}
	return ways[k]
}

// uDistribution returns the null distribution function of the Mann-Whitney U statistic, for samples of n
// and m values without ties.
func uDistribution(n, m int) (atMost func(u int) float64) {
	if !isExactFeasible(n, m) {
		mean := float64(n) * float64(m) / 2
		sd := math.Sqrt(mean * float64(n+m+1) / 6)
		return func(u int) float64 { return distuv.UnitNormal.CDF((float64(u) + 0.5 - mean) / sd) }
	}
	k := min(n, m)
	ranks := make([]int, n+m)
	for i := range ranks {
		ranks[i] = i + 1
	}
	share := rankSums(ranks, k)[k*(k+1)/2:] // U is the rank sum minus its minimum
	total := 0.0
	for u, ways := range share {
		total += ways
		share[u] = total
	}
	return func(u int) float64 {
		if u < 0 {
			return 0
		}
		return share[min(u, len(share)-1)] / total
	}
}
