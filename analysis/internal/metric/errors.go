package metric

import (
	"math"

	"nines/analysis"
)

// Failures returns the error rate of the requests from which the response time quantiles were computed.
func Failures(all *analysis.Quantiles) Sample {
	switch {
	case all.Successful != nil:
		return Errors(&analysis.Counts{Due: all.N, OK: all.Successful.N})
	case math.IsInf(float64(all.Max), 1):
		return None()
	}
	return Errors(&analysis.Counts{Due: all.N, OK: all.N})
}

// Errors returns the fraction of the scheduled requests that did not succeed.
func Errors(c *analysis.Counts) Sample {
	if c == nil || c.Due == 0 {
		return None()
	}
	return share(c.Due-c.OK, c.Due)
}

// errorsOfService is like [Errors], but leaves out the requests to an existing service that nines did not finish. The
// bounds cover what may have become of them.
func errorsOfService(s *analysis.Summary, c *analysis.Counts) Sample {
	if c == nil || c.Due == c.Unfinished.Excused {
		return None()
	}
	requests := c.Due - c.Unfinished.Excused
	failed := requests - c.OK
	x := share(failed, requests)
	x.Lower = float64(failed-c.Unfinished.Inferred) / float64(requests+c.Unfinished.Doubtful)
	x.Upper = float64(failed+c.Unfinished.Doubtful) / float64(requests+c.Unfinished.Doubtful)
	x.Doubt = doubtOf(c)
	return x
}

// Unfinished is the Doubt of errors whose bounds cover requests that nines did not finish.
const Unfinished = "unfinished"

func doubtOf(c *analysis.Counts) string {
	if c.Unfinished.Inferred+c.Unfinished.Doubtful > 0 {
		return Unfinished
	}
	return ""
}

// ifLogged adds the bounds of a request log to an error rate. If the log omits some failures, the rate is a lower
// bound, and unknown if the log has none. The upper bound takes failed checks for failures.
func ifLogged(s *analysis.Summary, x Sample) Sample {
	if s.Facts.OmitsFailures() {
		if !(x.Estimate > 0) {
			return None()
		}
		x.Value = x.CensoredIf(true)
		return x
	}
	if e := s.Facts.Elsewhere; e != nil && e.Log != nil && x.Base > 0 {
		failed := float64(e.Log.FailedChecks)
		x.Upper += (1 - x.Estimate) * failed / (x.Base + failed)
	}
	return x
}
