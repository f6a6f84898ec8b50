package view

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/metric"
	"nines/results"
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

// A RetrySweep has the trials of one system whose clients time out, at several loads or lengths of one fault.
type RetrySweep struct {
	Sweep
	Fault    string
	Policies []string      // in the order of the run
	Rates    []float64     // ascending
	Lengths  []analysis.MS // ascending
}

// RetrySweeps returns nil unless attempts have a timeout, and a matrix varies the rate or the length of the only fault.
func (r *Run) RetrySweeps() (all []RetrySweep) {
	if !r.Any(func(f *results.Facts) bool { return f.AttemptTimeout > 0 }) {
		return nil
	}
	hasOneFault := func(s *System) bool { return len(faultsOf(s.Trials)) == 1 && s.Facts().Rate > 0 }
	for _, w := range r.sweeps(hasOneFault, "policy", "rate", "for") {
		sweep := RetrySweep{Sweep: w}
		for _, s := range w.Cells {
			fault := faultsOf(s.Trials)[0]
			sweep.Fault = fault.Spec
			sweep.Rates = append(sweep.Rates, s.Facts().Rate)
			sweep.Lengths = append(sweep.Lengths, fault.For)
			if policy := s.Facts().Policy; !slices.Contains(sweep.Policies, policy) {
				sweep.Policies = append(sweep.Policies, policy)
			}
		}
		sweep.Rates, sweep.Lengths = distinct(sweep.Rates), distinct(sweep.Lengths)
		if len(sweep.Rates) > 1 || len(sweep.Lengths) > 1 {
			all = append(all, sweep)
		}
	}
	return all
}

func distinct[T cmp.Ordered](all []T) []T {
	slices.Sort(all)
	return slices.Compact(all)
}

// Recovery returns how long after healing the goodput of one cell was back.
func (w RetrySweep) Recovery(policy string, rate float64, length analysis.MS) Value {
	for _, s := range w.Cells {
		in := s.Under(Fault{w.Fault, length})
		if f := s.Facts(); f.Policy == policy && f.Rate == rate && in.Scheduled() {
			return in.Value(metric.RecoveryAfterHeal.Metric())
		}
	}
	return Absent(metric.NotInjected)
}

// Label names a policy by the words that not all policies of the sweep have.
func (w RetrySweep) Label(policy string) string {
	words := func(policy string) []string {
		return strings.FieldsFunc(policy, func(r rune) bool { return strings.ContainsRune(" +(),", r) })
	}
	isCommon := func(word string) bool {
		return !slices.ContainsFunc(w.Policies, func(other string) bool { return !slices.Contains(words(other), word) })
	}
	return cmp.Or(strings.Join(slices.DeleteFunc(words(policy), isCommon), " "), policy)
}
