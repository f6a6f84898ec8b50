package metric

import (
	"cmp"
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/number"
	"nines/analysis/internal/validity"
	"nines/results"
)

// Noise is the error that stalls and a busy machine can have caused in one sample. They make a system look worse than
// it is, but they can also hide what happened while nines was not sending.
type Noise struct {
	Checks []string // the validity checks that found it

	group    flaws.MetricGroup
	time     float64 // by which the sample can look worse, in ms
	fraction float64 // the same as a part of the sample; 1 if it is unknown
	unseen   float64 // time in which the service may have been down without being seen, in ms
	period   float64 // of the trial, in ms
	requests float64 // of the trial
}

// NoiseIn returns the noise for which a value is invalid. It returns nil if the value is valid, or has another flaw.
func (m Metric) NoiseIn(s *analysis.Summary, episode *analysis.Episode, value float64) *Noise {
	n := Noise{group: cmp.Or(m.Group, flaws.All), period: 1000 * s.Period().Seconds(), requests: float64(s.Counts.Due)}
	for _, g := range m.ChecksAffecting(s, episode, value) {
		if !validity.Invalidates(g, &s.Facts) {
			continue
		}
		if !validity.IsNoise(g, n.group) {
			return nil
		}
		n.Checks = append(n.Checks, g.Name)
	}
	if n.Checks == nil {
		return nil
	}
	found := func(check string) bool { return slices.Contains(n.Checks, check) }
	for _, i := range m.impactsIn(s, episode) {
		if i.Metrics != n.group || i.Hides || !slices.ContainsFunc(i.Checks, found) {
			continue
		}
		n.time += float64(i.Error)
		n.fraction = min(1, n.fraction+i.Fraction)
		if i.Error == 0 && i.Fraction == 0 {
			n.fraction = 1
		}
	}
	switch {
	case n.group == flaws.All, n.group == flaws.Recovery, n.group == flaws.SLO && m.ID != SuccessRatio:
		n.fraction = 1 // a few late requests can be all of a worst window or of a recovery time
	case slices.Contains(flaws.LatencyGroups(), n.group) && s.Lag.Max > 0:
		n.time += float64(s.Lag.Max) // punctual requests queue behind the late ones
		if m.ID.OfBaseline() {
			n.time += outagesAfterBaseline(s)
		}
	}
	n.unseen = m.unseenIn(s, episode)
	return &n
}

// outagesAfterBaseline returns for how long outages can have held a request of the baseline that was sent late, in ms.
func outagesAfterBaseline(s *analysis.Summary) (length float64) {
	for _, o := range s.SLO.List {
		if o.Start <= s.Steady.To+s.Lag.Max && o.Start+o.Length > s.Steady.To {
			length += float64(o.Length + s.SLO.Resolution + number.Millis(s.Facts.Deadline))
		}
	}
	return length
}

// unseenIn returns for how long the service can have been down unseen in the period of a sample, in ms.
func (m Metric) unseenIn(s *analysis.Summary, episode *analysis.Episode) float64 {
	var from analysis.MS
	to := analysis.MS(1000 * s.Facts.Duration.Seconds())
	switch {
	case episode != nil:
		from, to = episode.Start, episode.Until
	case m.ID.OfBaseline():
		from, to = s.Steady.From, s.Steady.To
	}
	if !s.Gaps.Measured {
		return float64(to - from)
	}
	return float64(downtime.UnprobedIn(&s.Gaps, from, to) + downtime.UnobservedIn(&s.Gaps, from, to))
}

// Widen returns the bounds of the value that a sample of a metric would have had without the noise.
func (n *Noise) Widen(m Metric, x Sample) bounded.Value {
	inflated := n.costOf(n.time, m.Unit, x)
	hidden := n.hiddenIn(m, x)
	switch {
	case math.IsInf(x.Estimate, 1): // a percentile among the failed requests, which the noise may have caused
		x.Lower = 0
		return x.Value
	case m.Better == results.Less:
		allowed := x.Estimate - x.Lower // the lower bound of an outage already leaves out the stalls in it
		return x.Widened(max(0, inflated+n.fraction*x.Estimate-allowed), hidden)
	case m.Better == results.More && m.Unit == Ratio:
		return x.Widened(hidden, inflated+n.fraction*max(0, 1-x.Upper))
	case m.Better == results.More && n.fraction < 1:
		return x.Widened(hidden, x.Estimate*n.fraction/(1-n.fraction))
	case m.Better == results.More:
		return x.Widened(hidden, math.Inf(1))
	}
	return x.Widened(x.Lower, math.Inf(1))
}

// hiddenIn returns by how much the true value can be worse than the bounds of a sample.
func (n *Noise) hiddenIn(m Metric, x Sample) float64 {
	switch {
	case n.group == flaws.All, n.group == flaws.OutageCount, slices.Contains(flaws.LatencyGroups(), n.group):
		return 0 // a latency counts from the due time, and a count of outages includes the unobserved gaps
	case m.Stream.BothKinds() == AllProbesInSLO:
		return n.unseen // a probe that a stall delayed until after an outage can still meet a long deadline
	case slices.Contains(flaws.OutageGroups(), n.group) && x.Lower < x.Upper:
		return 0 // the bounds already reach from one observed success to the next
	case n.group == flaws.Cost && n.unseen >= n.period:
		return math.Inf(1)
	case n.group == flaws.Cost: // the requests of a burst may have shared their cost
		return x.Upper * n.unseen / (n.period - n.unseen)
	}
	return n.costOf(n.unseen, m.Unit, x)
}

// costOf converts a time without service to the unit of a sample.
func (n *Noise) costOf(ms float64, unit Unit, x Sample) float64 {
	if ms == 0 || unit == Milliseconds {
		return ms
	}
	share := ms / n.period
	switch {
	case unit == Ratio && x.Base > 0 && slices.Contains(flaws.WorkloadGroups(), n.group):
		return share * n.requests / x.Base
	case unit == Ratio:
		return share
	case unit == PerSecond:
		return share * n.requests / (n.period / 1000)
	}
	return share * n.requests
}
