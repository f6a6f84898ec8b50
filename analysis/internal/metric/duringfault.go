package metric

import "nines/analysis/internal/speed"

// alsoDuringFaults returns a copy of a trial's metric that also covers the requests which were scheduled while a
// fault was active.
func (m Metric) alsoDuringFaults(read func(*Episode) Sample) Metric {
	m.Episode = read
	m.TrialFirst = true
	m.Definition += whileActive
	return m
}

func latencyDuring(e *Episode, q float64) Sample {
	if e.Latency == nil {
		return None()
	}
	x := Latency(e.Latency, q)
	x.Weak = q < 1 && !speed.Supported(q, int(e.Latency.N))
	return x
}

func goodDuring(e *Episode) Sample {
	if e.Requests == nil || e.Requests.Due == 0 || e.Trial.Facts.OmitsFailures() || !Of(e.Trial.SuccessRatio).Present() {
		return None()
	}
	return share(e.Requests.Good, e.Requests.Due)
}
