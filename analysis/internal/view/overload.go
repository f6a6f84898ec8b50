package view

import (
	"nines/analysis"
	"nines/analysis/internal/number"
	"nines/analysis/saturation"
)

// Overloaded reports whether a system without faults fell further and further behind a constant offered rate. Its
// latency then depends on the length of the trial and on the client timeout.
func Overloaded(t *analysis.Summary) bool {
	f, c := &t.Facts, &t.Counts
	if len(t.Episodes) > 0 || f.Rate <= 0 || f.Profile != nil {
		return false
	}
	grows := func(perSecond float64) bool { return saturation.Grows(perSecond, f.Rate, f.Duration) }
	backlog := saturation.Growth(t.Timeline, number.Duration(t.BinMS))
	var quick uint64
	if t.QuickErrors != nil {
		quick = *t.QuickErrors
	}
	// A backlog that comes and goes can grow in the second half alone.
	unserved := float64(c.Due-quick)/f.Duration.Seconds() - t.Throughput
	// If no success was late, requests were lost and not queued.
	return grows(backlog) && grows(unserved) && c.OK > c.Good
}

// Refusals returns how many requests got a quick error, other than transactions that the system aborted.
func Refusals(t *analysis.Summary) uint64 {
	if t.QuickErrors == nil {
		return 0
	}
	var aborted uint64
	if t.Facts.Txns { // a rejection without a recorded reason may be an abort too
		aborted = t.Counts.Rejected - t.Counts.Refused
	}
	return *t.QuickErrors - min(*t.QuickErrors, aborted)
}

// overloaded reports whether most of the trials were.
func (s *System) overloaded() bool {
	n := 0
	for _, t := range s.Trials {
		if Overloaded(t) {
			n++
		}
	}
	return 2*n > len(s.Trials)
}
