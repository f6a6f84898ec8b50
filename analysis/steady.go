package analysis

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"time"

	"nines/analysis/stats"
	"nines/bench"
	"nines/internal/base/humanize"
	"nines/results"
)

// Steady describes the baseline before the first fault, with which episodes are compared. The baseline
// starts when the system has settled, according to MSER-5 (White, Cobb and Spratt, 2000; see
// [stats.MSER5]). MSER-5 is applied to throughput and to the logarithm of response time, from the start
// of the warm-up to the first fault, and the later of the two truncation points is used.
type Steady struct {
	From MS `json:"from_ms"` // start of the baseline: Cut, or the base instant if that is later
	To   MS `json:"to_ms"`   // its end: the first fault, or the end of the measured period
	// Cut is the truncation point of MSER-5, which is negative if it lies in the warm-up. It is NaN if
	// the system did not settle, or there is too little data.
	Cut     MS    `json:"cut_ms"`
	Refused bool  `json:"refused,omitempty"` // the truncation point is at its limit, so the system did not settle
	Bins    int   `json:"bins"`              // number of bins examined
	BinMS   MS    `json:"bin_ms"`
	Rate    Range `json:"throughput_ops_s"` // successful completions per second in the baseline, by batch means

	Response Quantiles `json:"response"` // response times of the operations due in the baseline, without the curve
	// P50 and P99 repeat two of these percentiles, with confidence intervals for the effective number of
	// independent operations.
	P50 Range `json:"p50_ms"`
	P99 Range `json:"p99_ms"`

	// Impacts says which baseline metrics the validity checks that failed or warned can affect.
	Impacts []Impact `json:"impacts,omitempty"`
}

// A Range is an estimate with its 95% confidence interval. Missing values are NaN.
type Range struct{ Mean, Lo, Hi float64 }

var noRange = Range{nan, nan, nan}

// rangeJSON is the JSON form of [Range].
type rangeJSON struct {
	Mean MS `json:"mean"`
	Lo   MS `json:"lo"`
	Hi   MS `json:"hi"`
}

// MarshalJSON writes missing values as null.
func (r Range) MarshalJSON() ([]byte, error) {
	return json.Marshal(rangeJSON{MS(r.Mean), MS(r.Lo), MS(r.Hi)})
}

// UnmarshalJSON reads what MarshalJSON writes.
func (r *Range) UnmarshalJSON(b []byte) error {
	var v rangeJSON
	if err := json.Unmarshal(b, &v); err != nil {
		return err
	}
	*r = Range{float64(v.Mean), float64(v.Lo), float64(v.Hi)}
	return nil
}

const (
	// steadyBins is the minimum number of bins for MSER-5. For a steady series with a lag-1
	// autocorrelation of 0.5, it wrongly rejects 1 in 200 at this length, but 1 in 10 at 50 bins.
	steadyBins = 350
	// maxSteadyBins limits the number of bins. They are widened for a long period.
	maxSteadyBins = 1400
	steadyBin     = 10 * time.Millisecond
	// perSteadyBin is the minimum mean number of operations per bin.
	perSteadyBin = 5
	confidence   = 0.95
)

// steady analyzes the warm-up and the time before the first fault.
func (t *trial) steady() Steady {
	until, from := t.healthyUntil(), -t.Facts.Warmup
	b := t.settling(from, until)
	out := Steady{From: 0, To: ms(until), Cut: MS(nan), Bins: len(b.throughput), BinMS: ms(b.width)}
	if len(b.throughput) >= steadyBins && t.Facts.Profile == nil && !onlyObserves(&t.Facts) {
		rate, settled := stats.MSER5(b.throughput)
		response, also := stats.MSER5(b.logResponse)
		switch {
		case settled && also:
			cut := from + time.Duration(max(rate, response))*b.width
			out.Cut, out.From = ms(cut), ms(max(0, cut))
		case slices.ContainsFunc(t.differences(stretch{0, until / 2}, stretch{until / 2, until}), func(g MetricGroup) bool { return g != groupTail }):
			out.Refused = true
		default: // MSER-5 has no scale, so it also reacts to a negligible change
			out.Cut = 0
		}
	}
	out.Rate = t.meanRate(out.From.duration(), until)
	ops := phase{ranges: []stretch{{out.From.duration(), t.unaffectedUntil(until)}}}.of(t)
	took := responses(ops)
	sorted := slices.Clone(took)
	out.Response = quantiles(sorted)
	out.Response.Curve = nil
	rangeOf := func(q float64) Range { return t.quantileRange(ops, took, sorted, q, out.From.duration(), until) }
	out.P50, out.P99 = rangeOf(0.5), rangeOf(0.99)
	return out
}

// differences returns the groups of throughput and latency metrics whose values in one period differ from
// those in a reference period by more than impactTolerance.
func (t *trial) differences(period, reference stretch) (groups []MetricGroup) {
	measure := func(s stretch) (Quantiles, float64) {
		ops := phase{ranges: []stretch{{s.from, t.unaffectedUntil(s.to)}}}.of(t)
		return quantiles(responses(ops)), ratio(float64(countBetween(t.done, s.from, s.to)), (s.to - s.from).Seconds())
	}
	compare := func(g MetricGroup, got, want float64) {
		if (got > want*(1+impactTolerance) || got < want*(1-impactTolerance)) && !slices.Contains(groups, g) {
			groups = append(groups, g)
		}
	}
	compareLatency := func(got, want *Quantiles) {
		compare(groupP50, float64(got.P50), float64(want.P50))
		compare(groupP90, float64(got.P90), float64(want.P90))
		compare(groupP99, float64(got.P99), float64(want.P99))
		compare(groupTail, float64(got.P999), float64(want.P999))
		compare(groupTail, float64(got.Max), float64(want.Max))
	}
	got, gotRate := measure(period)
	want, wantRate := measure(reference)
	compare(groupThroughput, gotRate, wantRate)
	compareLatency(&got, &want)
	compareLatency(got.ofSuccessful(), want.ofSuccessful())
	return groups
}

// quantileRange returns a latency quantile of the operations due in [from, until). Its confidence
// interval uses the order statistics of an evenly spaced subsample of the effective sample size.
func (t *trial) quantileRange(ops []*bench.Sample, took, sorted []time.Duration, q float64, from, until time.Duration) Range {
	if !supported(q, len(sorted)) {
		return noRange
	}
	value := sorted[rank(q, len(sorted))-1]
	n := int(t.effective(ops, took, value, from, until))
	some := make([]float64, n)
	for i := range some {
		some[i] = float64(ms(sorted[(2*i+1)*len(sorted)/(2*n)]))
	}
	out := noRange
	if i, ok := stats.QuantileInterval(some, q, confidence); ok {
		out.Lo, out.Hi = i.Lo, i.Hi
	}
	out.Mean = float64(ms(value))
	return out
}

// settling is the time series that MSER-5 examines.
type settling struct {
	width                   time.Duration
	throughput, logResponse []float64 // per bin: completions, and the mean logarithm of response time
}

// settling divides the period into bins, dropping a partial bin at the start. An operation that never
// succeeded counts as taking the client timeout. An empty bin repeats the latency of the previous one.
func (t *trial) settling(from, until time.Duration) settling {
	width := steadyBin
	if n := countBetween(t.done, from, until); n > 0 {
		width = max(width, (until-from)*perSteadyBin/time.Duration(n))
	}
	width = max(width, (until-from)/maxSteadyBins).Truncate(time.Millisecond)
	n := int((until - from) / width)
	from = until - time.Duration(n)*width
	s := settling{width, make([]float64, n), make([]float64, n)}
	due := make([]float64, n)
	asked := t.unaffectedUntil(until) // later operations are affected by the fault
	for i := range t.Samples {
		x := &t.Samples[i]
		if x.Class != bench.Main || x.Due < from || x.Due >= asked {
			continue
		}
		bin := (x.Due - from) / width
		took := min(x.Response(), max(t.Facts.Abandon, 1))
		s.logResponse[bin] += math.Log(float64(max(took, 1)))
		due[bin]++
	}
	for i := range n {
		at := from + time.Duration(i)*width
		s.throughput[i] = float64(countBetween(t.done, at, at+width))
		switch {
		case due[i] > 0:
			s.logResponse[i] /= due[i]
		case i > 0:
			s.logResponse[i] = s.logResponse[i-1]
		}
	}
	return s
}

// meanRate returns the throughput of a period with its confidence interval.
func (t *trial) meanRate(from, until time.Duration) Range {
	n := int((until - from) / t.timelineBin)
	rates := make([]float64, max(0, n))
	for i := range rates {
		at := from + time.Duration(i)*t.timelineBin
		rates[i] = float64(countBetween(t.done, at, at+t.timelineBin)) / t.timelineBin.Seconds()
	}
	_, i, _ := stats.BatchMeans(rates, confidence)
	mean := ratio(float64(countBetween(t.done, from, until)), (until - from).Seconds())
	return Range{mean, i.Lo, i.Hi}
}

// settled checks that the system had warmed up before the measured period.
func (s *Steady) settled(f *results.Facts) Gate {
	const name = GateSteady
	warmup := f.Warmup
	switch {
	case onlyObserves(f):
		return gate(name, true, "This was not checked, because a change in the latency of an observed service is a result.", "")
	case f.Profile != nil:
		return gate(name, true, "This was not checked, because the load is meant to change.", "")
	case s.Refused:
		return gate(name, false, fmt.Sprintf("Throughput or latency did not settle in the %s of load without faults, including the warm-up.", humanize.Millis(s.To+ms(warmup))),
			s.remedy(f))
	case math.IsNaN(float64(s.Cut)):
		// Too little data is no reason to warn about every short trial. A separate check covers the
		// health before the first fault.
		return gate(name, true, fmt.Sprintf("This was not checked: there are %d time buckets of %s before the first fault, and the check needs %d.", s.Bins, humanize.Millis(s.BinMS), steadyBins), "")
	}
	saw := fmt.Sprintf("Throughput and latency settled %s into the warm-up of %v.", humanize.Millis(s.Cut+ms(warmup)), warmup)
	if s.Cut > 0 {
		saw = fmt.Sprintf("Throughput and latency settled only %s after the warm-up of %v. The baseline begins there, but metrics of the whole trial include that time.", humanize.Millis(s.Cut), warmup)
	}
	return warning(name, s.Cut <= 0, saw, "Lengthen the warm-up.")
}

// unsettled is the scope of [Steady.settled]. If the system settled late, the baseline and the episodes
// already exclude the time before it settled, and that time affects only the metrics that it changes.
func (t *trial) unsettled(s *Steady, p *metricPeriod) []Impact {
	switch {
	case s.Refused && p.kind == duringEpisode:
		return unbounded(append(latencyGroups(), groupRecovery)...)
	case s.Refused:
		return unbounded(append(speedGroups(), groupSLO)...)
	case p.kind == wholeTrial:
		groups := t.differences(stretch{0, s.To.duration()}, stretch{s.From.duration(), s.To.duration()})
		if !slices.ContainsFunc(groups, func(g MetricGroup) bool { return g != groupP99 && g != groupTail }) {
			return unbounded(groups...)
		}
		// Cost is not recorded over time. It is an average, so a few slow requests do not change it.
		return append(unbounded(groups...), byFraction(float64(s.Cut/p.length()), groupCost)...)
	}
	return nil
}

// successInterval returns the success ratio with its confidence interval, and the method used. It
// applies batch means, or a block bootstrap if the batches are correlated, to each bin's contribution to
// the ratio, linearized around the means of (good, due). This is the delta method for a ratio of sums
// (Cochran, Sampling Techniques, 1977, §6.3). Faults count as part of the variation. If all operations
// or none were good, the batches show no variance, and the binomial interval is used instead.
func (t *trial) successInterval() (r Range, by string) {
	b := t.binned()
	b.bin = max(b.bin, t.timelineBin)
	ops := t.requestSums(b, nil)
	n := ops.count()
	if n == 0 || ops.total[n] == 0 {
		return noRange, ""
	}
	mean := float64(ops.good[n]) / float64(ops.total[n])
	if mean == 0 || mean == 1 {
		i := stats.Proportion(int(ops.good[n]), int(ops.total[n]), confidence)
		return Range{mean, i.Lo, i.Hi}, "Clopper and Pearson"
	}
	each := float64(ops.total[n]) / float64(n)
	z := make([]float64, n)
	for i := range z {
		good, due := ops.good[i+1]-ops.good[i], ops.total[i+1]-ops.total[i]
		z[i] = mean + (float64(good)-mean*float64(due))/each
	}
	by = "batch means"
	_, i, ok := stats.BatchMeans(z, confidence)
	if !ok {
		by = "block bootstrap"
		i, ok = stats.BlockBootstrap(z, plainMean, confidence, t.Facts.Seed)
	}
	if !ok {
		return Range{mean, nan, nan}, ""
	}
	return Range{mean, max(0, i.Lo), min(1, i.Hi)}, by
}

func plainMean(x []float64) float64 {
	sum := 0.0
	for _, v := range x {
		sum += v
	}
	return sum / float64(len(x))
}

// Independent is the effective number of independent operations behind a percentile.
type Independent struct {
	Of   string  `json:"of"` // response or service
	Q    float64 `json:"q"`
	N    float64 `json:"effective_n"`
	Need int     `json:"need"` // minimum for a two-sided 95% confidence interval
}

// Weak reports whether there are too few independent operations for a confidence interval of the
// q-quantile. of is "response" or "service".
func (s *Summary) Weak(of string, q float64) bool {
	i := slices.IndexFunc(s.Independent, func(i Independent) bool { return i.Of == of && i.Q == q })
	return i >= 0 && s.Independent[i].N < float64(s.Independent[i].Need)
}

// shownQuantiles are the quantiles in reports.
var shownQuantiles = []float64{0.5, 0.9, 0.99, 0.999, 0.9999}

// independent returns the effective sample size of each percentile that has enough operations to be
// reported.
func (t *trial) independent(of string, ops []*bench.Sample, took, sorted []time.Duration) (out []Independent) {
	for _, q := range shownQuantiles {
		if !supported(q, len(sorted)) {
			continue
		}
		n := t.effective(ops, took, sorted[rank(q, len(sorted))-1], 0, t.end)
		out = append(out, Independent{of, q, n, stats.SampleSizeFor(q, confidence)})
	}
	return out
}

// effective returns the effective sample size for the fraction of operations, due in [from, until), that
// took at least bound. Slow operations come in clusters, especially in an outage, so each adds little
// information after the first. The result is their number, scaled by the ratio of the variance under
// independence to the observed variance between bins, allowing for autocorrelation
// ([stats.EffectiveSize]). It never exceeds the number of operations.
func (t *trial) effective(ops []*bench.Sample, took []time.Duration, bound, from, until time.Duration) float64 {
	bins := int((until - from + t.timelineBin - 1) / t.timelineBin)
	slow, due, all := make([]float64, bins), make([]float64, bins), 0.0
	for i, s := range ops {
		due[(s.Due-from)/t.timelineBin]++
		if took[i] >= bound {
			slow[(s.Due-from)/t.timelineBin]++
			all++
		}
	}
	n := float64(len(ops))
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
