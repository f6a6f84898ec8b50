package metric

import (
	"nines/analysis"
	"nines/analysis/internal/downtime"
)

// OfLabel returns a metric's value for one label of a request log. Labels have only the metrics of full
// outages and the error rate. A metric of one injection gets the label's longest outage.
func OfLabel(id ID, s *analysis.Summary, l *downtime.LabelOut) Sample {
	m := id.Metric()
	// A label's outages are those of one kind only if all its requests are of that kind.
	sameStream := m.Stream == AllProbes || m.Stream == WriteProbes && l.Writes == l.Requests || m.Stream == ReadProbes && l.Writes == 0
	perInjection := m.Trial == nil || m.Episode != nil && len(s.Episodes) > 0
	x := OutageTime(&l.Gaps)
	switch {
	case id == Requests:
		return Of(l.Requests)
	case id == ErrorRate:
		return ifLogged(s, Errors(&analysis.Counts{Due: l.Requests, OK: l.Requests - l.Failed}))
	case !l.Gaps.Measured, !sameStream, m.Statistic == Indirect:
		return None()
	case m.Statistic == Number:
		return Of(l.Gaps.Count)
	case m.Statistic == TotalLength && !perInjection:
		return x
	}
	x.Estimate = float64(l.Gaps.Max)
	return x.AsLongestOf(&l.Gaps)
}
