package metric

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/record"
	"nines/analysis/internal/speed"
	"nines/analysis/internal/validity"
	"nines/analysis/stats"
	"nines/results"
)

// Missing is the [Sample].Doubt of a value whose bounds allow for the requests that an imported file lacks: those of
// its skipped rows, and those at an end of the measured period that it does not cover.
const Missing = "missing"

func isOfMissing(i flaws.Impact) bool { return slices.Contains(i.Checks, validity.GateMissing) }

// missingIn returns the impact of missing requests on a group of metrics. It is zero if they have none.
func missingIn(impacts []flaws.Impact, group flaws.MetricGroup) flaws.Impact {
	for _, i := range impacts {
		if i.Metrics == group && isOfMissing(i) {
			return i
		}
	}
	return flaws.Impact{}
}

// overMissing returns a copy of the metric whose bounds allow for missing requests.
func (m Metric) overMissing() Metric {
	if read := m.Trial; read != nil {
		m.Trial = func(s *analysis.Summary) Sample { return m.withUnknownEnd(m.withMissing(read(s), s, nil), s, nil) }
	}
	if read := m.Episode; read != nil {
		m.Episode = func(e *Episode) Sample {
			return m.withUnknownEnd(m.withMissing(read(e), e.Trial, e.Episode), e.Trial, e.Episode)
		}
	}
	return m
}

func (m Metric) withMissing(x Sample, s *analysis.Summary, episode *analysis.Episode) Sample {
	if !x.Present() || !results.KindOf(&s.Facts).IsImported() || s.Counts.Due == 0 {
		return x
	}
	period := 1000 * s.Facts.Duration.Seconds()
	due := float64(s.Counts.Due)
	skipped := float64(record.Skipped(&s.Facts, s.Counts.Due))
	impacts := m.impactsIn(s, episode)
	missing := missingIn(impacts, flaws.Errors).Omitted
	share := missing / (missing + cmp.Or(x.Base, due))
	isLength := m.Statistic == TotalLength || m.Statistic == LongestLength
	switch {
	case m.ID == PartialOutage, m.ID == ErrorTime: // their bounds have the unobserved time already
		return x.allowingFor(x.Lower, x.Upper+skipped/PartialShare*period/due)
	case isLength && s.Facts.OmitsFailures(): // a pause that skipped rows leave counts as an outage
		return x.allowingFor(max(0, x.Lower-skipped*period/due), x.Upper)
	case m.Statistic == Number: // each skipped row may be a success that divides an outage
		return x.allowingFor(x.Lower, x.Upper+min(skipped, possibleDivisions(m.Stream.In(s))))
	case missing == 0:
		return x
	case m.Quantile > 0:
		return x.allowingFor(x.Lower, highestPercentile(m.quantilesIn(s), m.Quantile, missing))
	case m.Unit == Count && m.countsRequests():
		return x.allowingFor(x.Lower, x.Upper+missing)
	case m.Unit == PerSecond && m.Group == flaws.Throughput:
		if m.ID.OfBaseline() {
			period = float64(s.Steady.To - s.Steady.From)
		}
		certain := x.Estimate * (1 - missingIn(impacts, flaws.Throughput).Fraction)
		return x.allowingFor(certain, max(certain+1000*missing/period, x.Estimate+1000*skipped/period))
	case m.Group != flaws.Errors && m.Group != flaws.SLO:
		return x
	case m.ID == EquivalentDowntime:
		return x.allowingFor(x.Lower, x.Upper+share*(period-x.Upper))
	case m.Window > 0: // all of them may be in the worst window
		inWindow := (due + missing) * 1000 * m.Window.Seconds() / period
		return x.allowingFor(max(0, x.Lower-missing/inWindow), x.Upper)
	case m.ID == IntervalAvailability: // each skipped row may be in another bucket
		buckets := period / (1000 * s.Facts.SLOBin.Seconds())
		return x.allowingFor(max(0, x.Lower*(1-share)-skipped/buckets), x.Upper)
	case m.Unit == Ratio && m.Better == results.More:
		return x.allowingFor(x.Lower*(1-share), x.Upper)
	case m.Unit == Ratio:
		return x.allowingFor(x.Lower, x.Upper+share*max(0, 1-x.Upper))
	}
	return x
}

// UnknownEnd is the [Sample].Doubt of a value whose bounds allow for the test to have gone on after its log.
const UnknownEnd = "unknown end"

// withUnknownEnd allows for an outage of any length after a log. What the log does show can still breach a threshold.
func (m Metric) withUnknownEnd(x Sample, s *analysis.Summary, episode *analysis.Episode) Sample {
	affects := func(i flaws.Impact) bool { return i.Metrics == m.Group && slices.Contains(i.Checks, validity.GateEnd) }
	if !x.Present() || !slices.ContainsFunc(m.impactsIn(s, episode), affects) {
		return x
	}
	switch {
	case m.Better == results.More && m.Unit != Count: // a count can only grow
		x.Lower = min(x.Lower, 0)
	case m.Unit == Ratio:
		x.Upper = max(x.Upper, 1)
	default:
		x.Upper = math.Inf(1)
	}
	x.Doubt = UnknownEnd
	return x
}

// likeDowntime returns a sample of the probes that no noise affects, but that an unknown end raises as it does downtime.
func likeDowntime(s *analysis.Summary, x Sample) Sample {
	if !s.Gaps.Measured {
		return None()
	}
	return Metric{Group: flaws.Downtime}.withUnknownEnd(x, s, nil)
}

// possibleDivisions returns how many more outages there could be within these, each long enough to count.
func possibleDivisions(all *analysis.Outages) (n float64) {
	for _, o := range all.List {
		n += max(0, math.Floor(float64(o.Length/all.Threshold))-1)
	}
	return n
}

func (m Metric) countsRequests() bool {
	return m.ID == Requests || m.ID == BaselineRequests || m.Group == flaws.Errors || m.Group == flaws.Throughput
}

// quantilesIn returns the percentiles from which a metric of all requests is read.
func (m Metric) quantilesIn(s *analysis.Summary) *analysis.Quantiles {
	if strings.HasPrefix(string(m.ID), "service_") {
		return &s.Service
	}
	return &s.Response
}

// allowingFor widens the bounds of a sample to those that missing requests allow.
func (x Sample) allowingFor(lower, upper float64) Sample {
	if lower < x.Lower || upper > x.Upper {
		x.Lower = min(x.Lower, lower)
		x.Upper = max(x.Upper, upper)
		x.Doubt = Missing
	}
	return x
}

// highestPercentile returns the lowest known percentile that the q-quantile cannot exceed, even if some further
// requests were the slowest.
func highestPercentile(all *analysis.Quantiles, q, further float64) float64 {
	n := int(all.N)
	rank := stats.Rank(q, n+int(further))
	known := []speed.Point{{Q: 0.5, MS: all.P50}, {Q: 0.9, MS: all.P90}, {Q: 0.95, MS: all.P95}, {Q: 0.99, MS: all.P99}, {Q: 0.999, MS: all.P999}, {Q: 1, MS: all.Max}}
	highest := math.Inf(1)
	for _, p := range append(known, all.Curve...) {
		if stats.Rank(p.Q, n) >= rank && float64(p.MS) < highest {
			highest = float64(p.MS)
		}
	}
	return highest
}
