package downtime

import (
	"math"
	"slices"
	"sort"
	"time"

	"nines/analysis/internal/number"
	"nines/results/measure/outage"
)

// Outages summarizes the periods without service.
type Outages struct {
	Measured   bool      `json:"measured"` // false without probes, unless an imported history has enough requests
	Count      int       `json:"count"`
	Total      number.MS `json:"total_ms"`
	Max        number.MS `json:"max_ms"`
	Resolution number.MS `json:"resolution_ms"` // one probe period, or what the spacing of the requests allows
	Threshold  number.MS `json:"threshold_ms"`  // shorter gaps cannot be distinguished from normal service
	List       []Outage  `json:"list,omitempty"`

	// Shorter counts the gaps that were detected but are left out of the fields above, because
	// they were shorter than [results.Facts].MinOutage. ShorterTotal is their total length.
	Shorter      int       `json:"shorter,omitempty"`
	ShorterTotal number.MS `json:"shorter_total_ms,omitempty"`

	// Unobserved are the periods in which an imported history had no probe in flight or, without probes, no request.
	Unobserved []Outage `json:"unobserved,omitempty"`

	// Floor is three times the service's ordinary pause, less the usual spacing of the requests. Shorter pauses
	// are not outages. It is 0 unless it is above Threshold.
	Floor number.MS `json:"floor_ms,omitempty"`

	// Uncounted are the gaps that are not outages, but may hide one. An entry with the reason "ordinary" stands for
	// all pauses below Floor in its period, and its Upper is their total. NoiseFloor is the longest such pause, or the
	// longest silence above Threshold that was short enough to count as latency.
	Uncounted  []Outage  `json:"uncounted,omitempty"`
	NoiseFloor number.MS `json:"noise_floor_ms,omitempty"`
}

// An Outage is one period without service. The start or the end of a censored outage was not observed,
// and its length is a lower bound.
type Outage struct {
	Start    number.MS `json:"start_ms"` // since the base instant
	Length   number.MS `json:"length_ms"`
	Censored bool      `json:"censored,omitempty"`
	Lag      number.MS `json:"lag_ms"` // maximum send lag of its probes; if close to Length, the load generator stalled too

	// The true length is between Lower and Upper, unless the outage is censored. Both are 0 if unknown.
	Lower  number.MS `json:"lower_ms,omitempty"`
	Upper  number.MS `json:"upper_ms,omitempty"`
	Reason string    `json:"reason,omitempty"` // why a gap is uncounted: unobserved or ordinary
	Open   bool      `json:"open,omitempty"`   // an unobserved gap may hide an outage that never ended, whatever its Upper
	// PartlyUnobserved means that Upper includes adjoining time in which the service was not observed.
	PartlyUnobserved bool `json:"partly_unobserved,omitempty"`

	// WorkloadOnly is the part of Length in which the workload was not served, although the probes saw no outage.
	WorkloadOnly number.MS `json:"workload_only_ms,omitempty"`
}

func (g Outage) end() number.MS { return g.Start + g.Length }

func (g Outage) period() outage.Outage {
	return outage.Outage{From: nearestDuration(g.Start), To: nearestDuration(g.end()), Censored: g.Censored}
}

// setList replaces the outages, which must be sorted and disjoint.
func (o *Outages) setList(list []Outage) {
	var total time.Duration // sums of milliseconds would depend on their order
	o.Max = 0
	for _, g := range list {
		total += nearestDuration(g.Length)
		o.Max = max(o.Max, g.Length)
	}
	o.List = list
	o.Count = len(list)
	o.Total = number.Millis(total)
}

// nearestDuration undoes [number.Millis] exactly, even after a sum or a difference.
func nearestDuration(ms number.MS) time.Duration {
	return time.Duration(math.Round(float64(ms) * float64(time.Millisecond)))
}

// overlapping returns the outages that overlap a period.
func (o *Outages) overlapping(from, to number.MS) []Outage {
	first := sort.Search(len(o.List), func(i int) bool { return o.List[i].end() > from })
	end := sort.Search(len(o.List), func(i int) bool { return o.List[i].Start >= to })
	return o.List[first:max(first, end)]
}

// openFrom marks the unobserved gaps that last from one time, or earlier, until another.
func (o *Outages) openFrom(from, until time.Duration) {
	for i := range o.Uncounted {
		g := &o.Uncounted[i]
		covers := g.Start <= number.Millis(from) && g.Start+g.Length >= number.Millis(until)
		g.Open = g.Open || covers && !IsOrdinary(*g)
	}
}

// OpenIn reports whether an uncounted gap in a period leaves the downtime without an upper bound.
func OpenIn(o *Outages, from, to number.MS) bool {
	return slices.ContainsFunc(o.Uncounted, func(g Outage) bool { return g.Open && g.overlaps(from, to) })
}

// PartlyUnobservedIn reports whether an outage in a period may have been longer by more than the resolution.
func PartlyUnobservedIn(o *Outages, from, to number.MS) bool {
	return slices.ContainsFunc(o.List, func(g Outage) bool { return g.PartlyUnobserved && g.overlaps(from, to) })
}

// Unfinished returns how many of the outages are censored.
func Unfinished(o *Outages) (n int) {
	for _, g := range o.List {
		if g.Censored {
			n++
		}
	}
	return n
}

// Unobserved returns the uncounted gaps in which the service was not observed.
func Unobserved(o *Outages) []Outage {
	return slices.DeleteFunc(slices.Clone(o.Uncounted), func(g Outage) bool { return g.Reason != reason(outage.Unobserved) })
}

// UnobservedIn returns how much downtime the unobserved gaps may hide in a period.
func UnobservedIn(o *Outages, from, to number.MS) number.MS {
	total, _ := HiddenIn(Unobserved(o), from, to)
	return total
}

// HiddenIn returns how much downtime some uncounted gaps may hide in a period, and the reason of the longest.
func HiddenIn(gaps []Outage, from, to number.MS) (total number.MS, why string) {
	var longest number.MS
	for _, g := range gaps {
		if !g.overlaps(from, to) {
			continue
		}
		inside := max(0, g.Upper-max(0, from-g.Start)-max(0, g.Start+g.Length-to))
		total += inside
		if inside > longest {
			longest = inside
			why = g.Reason
		}
	}
	return total, why
}

// ErrorIn returns by how much the counted outages of a period can have been shorter or longer in total.
func ErrorIn(o *Outages, from, to number.MS) (shorter, longer number.MS) {
	for _, g := range o.List {
		if g.overlaps(from, to) {
			lower, upper := g.bounds()
			shorter += g.Length - lower
			longer += upper - g.Length
		}
	}
	return shorter, longer
}

// ElapsedAt returns for how long the outage that is in progress at a time has lasted, or 0.
func ElapsedAt(o *Outages, at number.MS) number.MS {
	if in := o.overlapping(at, at); len(in) > 0 {
		return at - in[0].Start
	}
	return 0
}

// LastIn returns the last outage that overlaps a period. Its length is 0 if there is none.
func LastIn(o *Outages, from, to number.MS) (last Outage) {
	if in := o.overlapping(from, to); len(in) > 0 {
		return in[len(in)-1]
	}
	return last
}

// UnprobedIn returns for how much of the counted outages of a period it is unknown how a punctual request would have ended.
func UnprobedIn(o *Outages, from, to number.MS) (total number.MS) {
	for _, g := range o.List {
		if !g.overlaps(from, to) {
			continue
		}
		lower, upper := g.bounds()
		unknown := upper - lower
		// A request that is in flight during a stall narrows the bounds, but the requests that were due then are
		// still sent late, perhaps after the outage.
		if g.Lag > unknown {
			unknown = g.Lag
		}
		total += unknown
	}
	return total
}

// LongestBounds returns the bounds of the longest outage, apart from the ordinary pauses. why is set if the upper
// bound is that of an uncounted gap, or includes unobserved time.
func LongestBounds(o *Outages) (lowest, highest number.MS, why string) {
	for _, g := range slices.DeleteFunc(slices.Concat(o.List, o.Uncounted), IsOrdinary) {
		lower, upper := g.bounds()
		lowest = max(lowest, lower)
		if upper > highest {
			highest = upper
			why = g.Reason
			if g.PartlyUnobserved {
				why = reason(outage.Unobserved)
			}
		}
	}
	return lowest, highest, why
}

// IsOrdinary reports whether an uncounted gap stands for many pauses below the floor.
func IsOrdinary(g Outage) bool { return g.Reason == reason(outage.Ordinary) }

// bounds returns the range of the true length. An outage that no meter has measured, such as that of an incident,
// has only its length.
func (g Outage) bounds() (lower, upper number.MS) {
	if g.Upper == 0 {
		return g.Length, g.Length
	}
	return g.Lower, g.Upper
}

func (g Outage) overlaps(from, to number.MS) bool { return g.Start < to && g.Start+g.Length > from }
