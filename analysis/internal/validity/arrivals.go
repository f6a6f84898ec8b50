package validity

import (
	"fmt"
	"math"
	"slices"
	"time"

	"nines/analysis/stats"
	"nines/bench"
	"nines/results/measure/faultexpr"
)

// arrivals checks that the scheduled and the actual send times are as regular or as random as the
// scenario specifies. Wrong scheduled times are a bug in the load generator. Bursty send times are only
// a warning if the lag is within its threshold. ok is false if the arrival process is unknown or there
// are too few arrivals.
func (t *trial) arrivals(punctual bool, late *lateness) (g Gate, affects scope, ok bool) {
	want, known := map[string]float64{"poisson": 1, "constant": 0}[t.Facts.Arrivals]
	stopped := t.Facts.Interrupted != nil && t.Facts.Interrupted.Why != ""                                      // a killed watch lacks the probes that were in flight
	if !known || t.Requests.Len() == 0 || t.Facts.Cut || stopped || t.Thinned != nil || len(t.Facts.Away) > 0 { // thinned arrivals look random whatever the arrival process
		return Gate{}, nil, false
	}
	if slices.ContainsFunc(t.Faults, addsRequests) {
		return Gate{}, nil, false
	}
	b := t.arrivalBins()
	due, chance := t.dispersion(b, func(s *bench.Sample) time.Duration { return s.Due })
	sent, _ := t.dispersion(b, offeredAt)
	if b.n < leastArrivalBins || math.IsNaN(due) || math.IsNaN(sent) {
		return Gate{}, nil, false
	}
	slack := dispersionSlack
	if want > 0 {
		slack += 2 * (chance.Hi - 1)
	}
	off := func(index float64) bool { return math.Abs(index-want) > slack }
	const name = GateArrivals
	saw := fmt.Sprintf("The burstiness of the load (variance over mean, in buckets of %s) was %.2f as scheduled and %.2f as sent. For %s arrivals it should be %.0f ± %.2f.",
		b.width, due, sent, t.Facts.Arrivals, want, slack)
	miscounted := false
	if b.expected > 0 {
		bound := 2 + 4*math.Sqrt(want*b.expected)
		miscounted = math.Abs(float64(t.Requests.Len())-b.expected) > bound
		saw += fmt.Sprintf(" The load had %d requests, and should have %.0f ± %.0f.", t.Requests.Len(), b.expected, bound)
	}
	if off(due) || miscounted {
		if !t.Kind().HasScenario() { // a watch skips probes while the service is slow
			return Gate{}, nil, false
		}
		return gate(name, false, saw, "The load generator did not schedule the arrivals that the scenario asks for. Report this as a bug."), nil, true
	}
	if off(sent) && !punctual {
		return gate(name, false, saw, t.relieveMachine()), late.all, true
	}
	return warning(name, !off(sent), saw, t.relieveMachine()), late.all, true
}

// addsRequests reports whether a fault sends requests outside the arrival process.
func addsRequests(f bench.Interval) bool {
	return faultexpr.HasKind(f.Fault, bench.KindRequests, bench.KindReadKeys)
}

// arrivalBins are the bins in which arrivals are counted.
type arrivalBins struct {
	n        int
	of       func(at time.Duration) int // returns the bin of a time
	width    string                     // the bin width, as worded in the check's message
	expected float64                    // total arrivals; 0 for a steady rate, which is estimated from the data
}

// arrivalBins returns bins of equal length or, if the rate varies, of equal expected arrivals. On the
// time scale of the cumulative rate, the intended process has rate 1 (Cox and Lewis, The Statistical
// Analysis of Series of Events, 1966, §2.3), so these bins have the dispersion of a steady process.
func (t *trial) arrivalBins() arrivalBins {
	width := max(arrivalBin, t.End*perArrivalBin/time.Duration(t.Requests.Len()))
	p := t.Facts.Profile
	if p == nil {
		return arrivalBins{n: int(t.End / width), of: func(at time.Duration) int { return int(at / width) }, width: width.Round(time.Millisecond).String()}
	}
	expected := p.Expected(t.End)
	all := expected(t.End)
	if !(all > 0) {
		return arrivalBins{}
	}
	each := math.Ceil(all * width.Seconds() / t.End.Seconds())
	return arrivalBins{
		n: int(all / each), of: func(at time.Duration) int { return int(expected(at) / each) },
		width: fmt.Sprintf("%.0f expected arrivals", each), expected: all,
	}
}

// dispersion returns the index of dispersion of the operations per bin, and its range for a Poisson
// process. at selects each operation's time, which may be [bench.Never].
func (t *trial) dispersion(b arrivalBins, at func(*bench.Sample) time.Duration) (float64, stats.Interval) {
	counts := make([]int, b.n)
	for s := range t.Requests.All {
		if x := at(s); x >= 0 && x < t.End {
			if i := b.of(x); i < len(counts) {
				counts[i]++
			}
		}
	}
	return stats.Dispersion(counts)
}
