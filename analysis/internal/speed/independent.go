package speed

import (
	"math"
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/stats"
	"nines/bench"
)

// Independent is the effective number of independent operations behind a percentile.
type Independent struct {
	Of   string  `json:"of"` // response or service
	Q    float64 `json:"q"`
	N    float64 `json:"effective_n"`
	Need int     `json:"need"` // minimum for a two-sided 95% confidence interval
}

// ShownQuantiles are the quantiles in reports.
var ShownQuantiles = []float64{0.5, 0.9, 0.99, 0.999, 0.9999}

// A latencyOf returns the response time or the service time of an operation.
type latencyOf func(*bench.Sample) time.Duration

// independent returns the effective sample size of each percentile that has enough operations to be
// reported.
func (t *trial) independent(of string, ops record.Ops, took latencyOf, sorted []time.Duration) (out []Independent) {
	for _, q := range ShownQuantiles {
		if !Supported(q, len(sorted)) {
			continue
		}
		n := t.effective(ops, took, sorted[stats.Rank(q, len(sorted))-1], 0, t.End)
		out = append(out, Independent{of, q, n, stats.SampleSizeFor(q, number.Confidence)})
	}
	return out
}

// effective returns the effective sample size for the fraction of operations, due in [from, until), that
// took at least bound. Slow operations come in clusters, especially in an outage, so each adds little
// information after the first. The result is their number, scaled by the ratio of the variance under
// independence to the observed variance between bins, allowing for autocorrelation
// ([stats.EffectiveSize]). It never exceeds the number of operations.
func (t *trial) effective(ops record.Ops, took latencyOf, bound, from, until time.Duration) float64 {
	bins := int((until - from + t.TimelineBin - 1) / t.TimelineBin)
	slow, due, all := make([]float64, bins), make([]float64, bins), 0.0
	for s := range ops.All {
		due[(s.Due-from)/t.TimelineBin]++
		if took(s) >= bound {
			slow[(s.Due-from)/t.TimelineBin]++
			all++
		}
	}
	n := float64(ops.Len())
	share := all / n
	squares := 0.0
	for i := range slow {
		slow[i] -= share * due[i] // the residuals sum to 0 over all bins
		squares += slow[i] * slow[i]
	}
	eff := stats.EffectiveSize(slow)
	if squares == 0 || math.IsNaN(eff) {
		return n
	}
	variance := squares * float64(bins) / eff
	return min(n, n*n*share*(1-share)/variance)
}

// Weak reports whether there are too few independent operations for a confidence interval of the
// q-quantile. of is "response" or "service". A quantile without a sample size of its own, such as the p95, takes
// that of the next higher one.
func Weak(all []Independent, of string, q float64) bool {
	i := slices.IndexFunc(all, func(i Independent) bool { return i.Of == of && i.Q >= q })
	if i >= 0 && !slices.Contains(ShownQuantiles, q) {
		return !Supported(q, int(all[i].N))
	}
	return i >= 0 && all[i].Q == q && all[i].N < float64(all[i].Need)
}
