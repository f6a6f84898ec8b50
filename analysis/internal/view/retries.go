package view

import (
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/metric"
)

// Retried reports whether some request of a trial had more than one attempt.
func Retried(t *analysis.Summary) bool {
	return slices.ContainsFunc(t.Timeline, func(b analysis.Bin) bool { return b.Attempts > 0 })
}

// AttemptsPerRequest divides the attempts that were sent in a period by the requests that were due in it. It is NaN
// without requests.
func AttemptsPerRequest(t *analysis.Summary, from, to analysis.MS) float64 {
	var attempts, requests float64
	for i, b := range t.Timeline {
		if middle := (analysis.MS(i) + 0.5) * t.BinMS; from <= middle && middle < to {
			attempts += float64(b.Attempts)
			requests += float64(b.Due)
		}
	}
	switch {
	case requests == 0:
		return math.NaN()
	case !Retried(t):
		return 1
	}
	return attempts / requests
}

// AttemptsAfterHealing is [AttemptsPerRequest] from the healing of a fault to the end of its episode.
func AttemptsAfterHealing(t *analysis.Summary, e *analysis.Episode) float64 {
	return AttemptsPerRequest(t, e.HealFrom, e.Until)
}

// LastHealed returns the fault that was healed last, among that of an episode and those that overlap it. What happens
// until then has not outlasted its cause. ok is false if some fault was active until the end of the episode.
func LastHealed(t *analysis.Summary, e *analysis.Episode) (last *analysis.Episode, ok bool) {
	last = e
	for i := range t.Episodes {
		other := &t.Episodes[i]
		if other.NA != "" || other.Start > e.Start { // a later fault ends the episode
			continue
		}
		if neverHealed := other.HealFrom < other.Start; neverHealed {
			return nil, false
		}
		if other.HealFrom > last.HealFrom {
			last = other
		}
	}
	return last, last.HealFrom < e.Until
}

// StayedDown reports whether the service was down for longer after the last healing than an election explains, or was
// not seen to come back. after is the time from that healing to the end of the last outage.
func StayedDown(t *analysis.Summary, e *analysis.Episode) (after metric.Sample, ok bool) {
	last, healed := LastHealed(t, e)
	if !healed {
		return metric.None(), false
	}
	o := e.Outcome
	lasted := o.After - (last.HealFrom - e.HealFrom)
	downAtEnd := o.Censored && lasted > 0
	switch o.Ending {
	case downtime.BeyondHealing:
		ok = downAtEnd || OutlastsElection(t, lasted)
	case downtime.OnHealing, downtime.Livelock:
		ok = downAtEnd
	case downtime.UntilHealed: // the episode ended so soon that an election may explain it
		_, overloaded := overloadedAtEnd(t, e)
		ok = downAtEnd && overloaded
	}
	if !ok {
		return metric.None(), false
	}
	return metric.Observed(lasted, o.Censored), true
}

// StayedOverloaded reports whether goodput had not recovered at the end of an episode, later than an election explains,
// while retries added load. Some requests may have succeeded all along. after is how long after the last healing that was.
func StayedOverloaded(t *analysis.Summary, e *analysis.Episode) (after analysis.MS, ok bool) {
	after, overloaded := overloadedAtEnd(t, e)
	return after, overloaded && OutlastsElection(t, after)
}

// OutlastsElection reports whether a time after healing is longer than an election can explain.
func OutlastsElection(t *analysis.Summary, afterHealing analysis.MS) bool {
	return afterHealing > downtime.RecoveryTime(t.Facts.Election)
}

// overloadedAtEnd is [StayedOverloaded], however soon after healing the episode ended.
func overloadedAtEnd(t *analysis.Summary, e *analysis.Episode) (after analysis.MS, ok bool) {
	last, healed := LastHealed(t, e)
	if !healed {
		return 0, false
	}
	after = e.HealBack - (last.HealFrom - e.HealFrom)
	notRecovered := e.Censored && after > 0
	return after, notRecovered && downtime.AddsLoad(AttemptsPerRequest(t, last.HealFrom, last.HealFrom+after))
}
