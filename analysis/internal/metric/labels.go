package metric

import "nines/analysis"

// OfLabel returns a metric's value for one label of a request log. Labels have only the metrics of full
// outages and the error rate. A metric of one injection gets the label's longest outage.
func OfLabel(id ID, s *analysis.Summary, l *analysis.LabelOut) Sample {
	x := OutageTime(&l.Gaps)
	switch {
	case id == Requests:
		return Of(l.Requests)
	case id == ErrorRate:
		return ifLogged(s, Errors(&analysis.Counts{Due: l.Requests, OK: l.Requests - l.Failed}))
	case !l.Gaps.Measured, id == WriteDowntime && l.Writes < l.Requests, id == ReadDowntime && l.Writes > 0:
	case id == Outages:
		return Of(l.Gaps.Count)
	case id == TotalDowntime, (id == WriteDowntime || id == ReadDowntime) && len(s.Episodes) == 0:
		return x
	case id == LongestOutage, id == Downtime, id == WriteDowntime, id == ReadDowntime:
		x.Estimate = float64(l.Gaps.Max)
		return x.AsLongestOf(&l.Gaps)
	}
	return None()
}
