package metric

import (
	"cmp"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/speed"
	"nines/results"
)

// A Join says how the value of a whole trial follows from the parts that it ran in.
type Join int

// The ways to join parts.
const (
	ByUnit          Join = iota // see [Metric.join]
	Added                       // a count or a total time
	HighestPart                 // a maximum
	WorstWindow                 // taken from the requests of all parts, or else the lowest value
	Percentile                  // taken from the requests of all parts, or else between the values
	MeanByBase                  // a ratio with its denominator
	MeanByTime                  // a rate, or a fraction of the time
	MeanBySuccesses             // a cost per request
	FirstPart                   // it describes the time before the first fault
)

// join returns the declared way, or else the one that suits metrics of this kind.
func (m Metric) join() Join {
	isLatency := slices.Contains(flaws.LatencyGroups(), m.Group)
	switch {
	case m.ID.OfBaseline():
		return FirstPart
	case m.Join != ByUnit:
		return m.Join
	case m.Aggregate == Pooled:
		return MeanByBase
	case m.Unit == Count, m.Statistic == TotalLength:
		return Added
	case m.Statistic == LongestLength, m.Quantile == 1, m.Omits != "" && m.Tail == 0:
		return HighestPart
	case m.Window > 0:
		return WorstWindow
	case m.Unit == PerSecond:
		return MeanByTime
	case m.Group == flaws.Cost:
		return MeanBySuccesses
	case isLatency:
		return Percentile
	}
	return ByUnit
}

// A Part is a metric's sample in one part of a trial.
type Part struct {
	Sample
	Trial *analysis.Summary
}

// InParts returns the samples that [Metric.Joined] needs of a trial's parts. If the value comes from the requests of
// all parts, each part has that value, because a flaw in any of them can have changed it.
func (m Metric) InParts(trial []*analysis.Summary) (parts []Part) {
	if m.join() == FirstPart {
		return []Part{{Sample: m.Trial(trial[0]), Trial: trial[0]}}
	}
	whole := m.ofAllRequests(trial)
	for _, s := range trial {
		x := whole
		if !x.Present() {
			x = m.Trial(s)
		}
		parts = append(parts, Part{Sample: x, Trial: s})
	}
	return parts
}

// ofAllRequests reads a percentile or a worst window of the whole trial, which its last part has recorded.
func (m Metric) ofAllRequests(trial []*analysis.Summary) Sample {
	all := AllRequests(trial)
	needsRequests := m.join() == Percentile || m.join() == WorstWindow
	if all == nil || !needsRequests || m.WithheldInAny(trial) {
		return None()
	}
	return m.Trial(all)
}

// WithheldInAny is [Metric.WithheldIn] for the parts of a trial.
func (m Metric) WithheldInAny(trial []*analysis.Summary) bool {
	return slices.ContainsFunc(trial, func(s *analysis.Summary) bool { return m.WithheldIn(&s.Facts) })
}

// AllRequests returns a summary that has only the percentiles and the worst windows of a whole trial. It is nil if
// the trial has several parts, and some are missing or the last one has not recorded them.
func AllRequests(trial []*analysis.Summary) *analysis.Summary {
	last := trial[len(trial)-1]
	all := last.AllParts
	if len(trial) == 1 {
		return last
	}
	if all == nil || !results.AreAllParts(len(trial), &last.Facts) {
		return nil
	}
	var regions []speed.RegionLatency
	for _, r := range all.ByRegion {
		regions = append(regions, speed.RegionLatency{Region: r.Region, Response: r.Response})
	}
	return &analysis.Summary{
		Facts:       last.Facts,
		Response:    all.Response,
		Service:     all.Service,
		Lag:         all.Lag,
		Independent: all.Independent,
		ByRegion:    regions,
		Windows:     all.Windows,
	}
}

// Joined returns the sample of a whole trial. If a part lacks a value that it should have, or if some parts are
// missing, a total or a maximum is only a lower bound.
func (m Metric) Joined(parts []Part, complete bool) Sample {
	if len(parts) == 1 && complete || m.join() == FirstPart {
		return parts[0].Sample
	}
	present := slices.DeleteFunc(slices.Clone(parts), func(p Part) bool { return !p.Present() })
	lacksValue := slices.ContainsFunc(parts, func(p Part) bool { return m.IsUnknown(p.Sample) })
	if len(present) == 0 {
		return parts[0].Sample
	}
	var x Sample
	var values []bounded.Value
	for _, p := range present {
		values = append(values, p.Value)
		x.Base += p.Base
		x.Resolution = max(x.Resolution, p.Resolution)
		x.Floor = max(x.Floor, p.Floor)
		x.Doubt = cmp.Or(x.Doubt, p.Doubt)
		x.Weak = x.Weak || p.Weak
		x.AtMost = x.AtMost || p.AtMost
		x.Unprobed = x.Unprobed || p.Unprobed
	}
	switch m.join() {
	case Added:
		x.Value = bounded.Sum(values).CensoredIf(lacksValue || !complete)
		return x
	case HighestPart:
		x.Value = bounded.Max(values...).CensoredIf(lacksValue || !complete)
		return x
	case WorstWindow:
		x.Value = bounded.Combine(values, slices.Min[[]float64])
	case MeanByBase:
		x.Value = weightedMean(present, func(p Part) float64 { return p.Base })
	case MeanByTime:
		x.Value = weightedMean(present, func(p Part) float64 { return p.Trial.Period().Seconds() })
	case MeanBySuccesses:
		x.Value = weightedMean(present, func(p Part) float64 { return float64(p.Trial.Counts.OK) })
	default: // a percentile of all requests lies between those of the parts
		if lacksValue {
			return None()
		}
		x.Value = bounded.Median(values)
		x.Lower, x.Upper = bounded.Span(values)
	}
	if lacksValue || !complete {
		x.Value = m.Unbounded(x.Value)
	}
	return x
}

func weightedMean(parts []Part, weight func(Part) float64) bounded.Value {
	var terms []bounded.Value
	var total float64
	for _, p := range parts {
		if w := weight(p); w > 0 {
			terms = append(terms, p.Map(func(x float64) float64 { return x * w }))
			total += w
		}
	}
	return bounded.Sum(terms).Map(func(sum float64) float64 { return sum / total })
}
