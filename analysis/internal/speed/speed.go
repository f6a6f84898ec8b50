// Package speed answers how fast a system was: its latency, throughput and cost, over the whole trial and in the
// steady state before the first fault.
package speed

import (
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
)

// Result holds the metrics of one trial. The fields are those of the same name in analysis.Summary.
type Result struct {
	Throughput  float64
	Goodput     float64
	Response    Quantiles
	Service     Quantiles
	Lag         Quantiles
	Independent []Independent
	Latency     []Latency
	ByRegion    []RegionLatency
	Timeline    []Bin
	QuickErrors *uint64
	Heat        Heat
	Steady      Steady
	Under       []Under
	PerOp       PerOp
	Servers     *Servers
}

type trial struct{ *record.Load }

// Of measures a trial's load.
func Of(load *record.Load) Result {
	t := &trial{load}
	r := Result{
		Latency: t.splits(),
		Heat:    t.heat(),
		Steady:  t.steady(),
		Under:   t.perFaultService(),
		PerOp:   t.perOp(),
		Servers: t.servers(),
	}
	r.ByRegion = t.byRegion(&r.Steady)
	r.Throughput, r.Goodput = t.rates()
	r.Response, r.Service, r.Lag, r.Independent = t.overall()
	r.Timeline = t.timeline() // last, so that it does not add to the memory of the percentiles
	if exact := t.Exact(); exact != nil {
		t.correct(&r, exact)
	}
	r.QuickErrors = t.countQuickErrors(r.Timeline)
	return r
}

// Percentiles is like [Of], but sets only the latencies of all requests and of each region.
func Percentiles(load *record.Load) (r Result) {
	t := &trial{load}
	r.Response, r.Service, r.Lag, r.Independent = t.overall()
	r.ByRegion = t.byRegion(&Steady{})
	return r
}

// correct replaces what was estimated from the sample of a long trial with the exact counts.
func (t *trial) correct(r *Result, exact *record.ExactCounts) {
	r.Throughput = number.Ratio(float64(exact.Done), t.Timed(t.LeadIn.End, t.End).Seconds())
	r.Goodput = number.Ratio(float64(exact.Good), t.Timed(t.LeadIn.End, t.End).Seconds())
	OfSuccessful(&r.Response).Max = number.Millis(exact.Slowest)
	for i, tally := range exact.Timeline {
		bin := &r.Timeline[i]
		bin.Due = tally.Due
		bin.Good = tally.Good
		bin.Late = tally.Late
		bin.Done = tally.Done
	}
	rate := &r.Steady.Rate
	rate.Mean *= t.Scale()
	rate.Lo *= t.Scale()
	rate.Hi *= t.Scale()
}
