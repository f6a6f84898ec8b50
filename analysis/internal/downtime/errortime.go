package downtime

import (
	"math"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
)

// An ErrorTime is the total length of the periods in which requests of the workload failed, by their due times. It is
// shorter than the downtime if retries or timeouts outlast a part of an outage, and longer if some requests fail while
// others succeed.
type ErrorTime struct {
	Total number.MS `json:"total_ms"`
	Lower number.MS `json:"lower_ms"` // from the first failed request of each period to its last
	Upper number.MS `json:"upper_ms"` // from the request before each period to the one after it
	// Censored is set if the last period may not have ended.
	Censored bool `json:"censored,omitempty"`
	// AtHealing is the same for the requests that were due before a fault was healed.
	AtHealing bool `json:"at_healing,omitempty"`
}

const (
	// A period of errors ends with a series of successes that has less than this probability at its error rate.
	errorsEndChance = 0.001
	// After this many mean intervals without a request in flight, the clients are idle. Random arrivals leave one
	// such gap in 20,000.
	idleIntervals = 10
)

// An errorPeriod is a series of requests that begins and ends with a failure. Its times are on a clock that stands
// still while the clients are idle.
type errorPeriod struct {
	before, first, last, after time.Duration // when its first and last requests were due, and those around them
	failed, requests           int
	successes                  int // since its last request
}

// goesOn reports whether chance explains the latest successes. The error rate assumes two further successes, so that
// the first failure does not suggest that all requests fail.
func (p *errorPeriod) goesOn() bool {
	rate := float64(p.failed) / float64(p.requests+2)
	return p.failed > 0 && math.Pow(1-rate, float64(p.successes)) >= errorsEndChance
}

func (e *ErrorTime) add(p errorPeriod) {
	if p.failed > 0 {
		e.Total += number.Millis(p.after - p.first)
		e.Lower += number.Millis(p.last - p.first)
		e.Upper += number.Millis(p.after - p.before)
	}
}

// errorTime measures the requests that were due in [from, to). An abort is a response, and a request that nines did not
// finish says nothing. It returns nil if there are no requests.
func (t *trial) errorTime(from, to time.Duration) *ErrorTime {
	requests := t.DueIn(from, to)
	if requests.Len() == 0 {
		return nil
	}
	idleAfter := idleIntervals * t.End / time.Duration(t.Requests.Len())
	var out ErrorTime
	var period errorPeriod
	var clock time.Duration
	due, busyUntil := from, from // of the previous request
	advance := func(until time.Duration) {
		if clock += min(until, busyUntil+idleAfter) - due; period.successes == 0 {
			period.after = clock
		}
		due, busyUntil = until, until
	}
	for s := range requests.All {
		if s.Outcome != bench.OK && t.IsExcused(s) {
			continue
		}
		previous := clock
		advance(s.Due)
		if s.Done != bench.Never {
			busyUntil = max(s.Due, s.Done)
		}
		if s.Outcome == bench.OK || s.Reason() == bench.ReasonAborted {
			period.successes++
			continue
		}
		if !period.goesOn() {
			out.add(period)
			period = errorPeriod{before: previous, first: clock}
		}
		period.last = clock
		period.failed++
		period.requests += period.successes + 1
		period.successes = 0
	}
	advance(min(to, t.End))
	out.add(period)
	out.Censored = period.goesOn()
	return &out
}

// errorTimeOf measures the errors of a fault's episode.
func (t *trial) errorTimeOf(f record.Span) *ErrorTime {
	all := t.errorTime(f.Start, f.Limit)
	if active := t.errorTime(f.Start, min(f.HealFrom, f.Limit)); active != nil {
		all.AtHealing = active.Censored
	}
	return all
}
