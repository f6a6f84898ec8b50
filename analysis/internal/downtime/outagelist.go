package downtime

import (
	"math"
	"slices"

	"nines/analysis/internal/number"
	"nines/internal/outage"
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
	// all pauses below Floor in its period, and its Upper is their total. NoiseFloor is the longest such pause.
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

// unobserved returns the uncounted gaps in which the service was not observed.
func (o *Outages) unobserved() []Outage {
	return slices.DeleteFunc(slices.Clone(o.Uncounted), func(g Outage) bool { return g.Reason != reason(outage.Unobserved) })
}

// UnobservedIn returns how much downtime the unobserved gaps may hide in a period.
func UnobservedIn(o *Outages, from, to number.MS) (total number.MS) {
	for _, g := range o.unobserved() {
		if end := g.Start + g.Length; g.Start < to && end > from {
			total += g.Upper - max(0, from-g.Start) - max(0, end-to)
		}
	}
	return total
}

// UpperBounds returns the most that the total and the longest outage can have been, in ms.
func UpperBounds(o *Outages) (total, longest float64) {
	switch {
	case !o.Measured:
		return math.NaN(), math.NaN()
	case Unfinished(o) > 0:
		return math.Inf(1), math.Inf(1)
	}
	longest = float64(o.NoiseFloor)
	for _, g := range slices.Concat(o.List, o.Uncounted) {
		upper := float64(g.Upper)
		if g.Upper == 0 { // a summary from an earlier release
			upper = float64(g.Length)
		}
		total += upper
		if g.Reason != reason(outage.Ordinary) {
			longest = max(longest, upper)
		}
	}
	return total, longest
}
