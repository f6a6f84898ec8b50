package metric

import (
	"cmp"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/validity"
	"nines/results"
)

// Omitted is the [Sample].Doubt of a value whose bounds allow for the requests that a closed loop did not send.
const Omitted = "omitted"

// A Reading says how a value counts the requests that a closed loop did not send while the service stalled.
type Reading int

// The readings.
const (
	EitherWay  Reading = iota // the bounds reach from one of the other readings to the other
	AsSent                    // they do not count
	AsIfSteady                // they count as if they had fared like the worst request of their stall
)

// Readings returns the metric in each reading under which a comparison of some trials must hold, [AsSent] first.
//
// Those are the two ends of a sample's bounds. A reading applies to both sides at once, because the requests either
// count or do not. Otherwise two runs with the same stall could never be shown to be equal.
func (m Metric) Readings(trials []*analysis.Summary) []Metric {
	sent, steady := m, m
	sent.Reading, steady.Reading = AsSent, AsIfSteady
	if !slices.ContainsFunc(trials, func(s *analysis.Summary) bool { return validity.FoundOmission(s.Gates) }) {
		return []Metric{sent}
	}
	return []Metric{sent, steady}
}

// SuffersFromOmission reports whether the metric looks better if fewer requests are sent while the service stalls.
func (m Metric) SuffersFromOmission() bool {
	return m.Group == flaws.Errors || m.Group == flaws.SLO || slices.Contains(flaws.LatencyGroups(), m.Group)
}

// WithOmitted returns a sample of the requests that were sent in the metric's [Reading].
func (m Metric) WithOmitted(x Sample, s *analysis.Summary, episode *analysis.Episode) Sample {
	if m.Reading == AsSent || m.IgnoresOmitted || !x.Present() {
		return x
	}
	for _, i := range m.impactsIn(s, episode) {
		if i.Omitted == 0 || isOfMissing(i) || i.Metrics != m.Group {
			continue
		}
		switch change := m.changeBy(i, x, s); {
		case m.Reading == AsIfSteady:
			x.Value = x.Map(func(v float64) float64 { return v + change })
		case change != 0:
			x.Value = x.Widened(max(0, -change), max(0, change))
			x.Doubt = Omitted
		}
	}
	return x
}

// changeBy returns how far the omitted requests move the worse bound of a sample.
func (m Metric) changeBy(i flaws.Impact, x Sample, s *analysis.Summary) float64 {
	share := i.Omitted / (i.Omitted + cmp.Or(x.Base, float64(s.Counts.Due)))
	switch {
	case i.Error > 0 && x.Estimate >= float64(s.Response.Max) && !s.Facts.OmitsFailures():
		return 0 // no omitted request would have waited longer than the slowest one that was sent
	case i.Error > 0:
		return float64(i.Error)
	case m.ID == EquivalentDowntime:
		return share * max(0, 1000*s.Period().Seconds()-x.Upper)
	case m.Unit == Ratio && m.Better == results.More:
		return -share * x.Lower
	case m.Unit == Ratio:
		return share * max(0, 1-x.Upper)
	}
	return 0
}
