package analysis

import (
	"slices"

	"nines/internal/outage"
)

// Outages summarizes the periods without service.
type Outages struct {
	Measured   bool     `json:"measured"` // false without probes, unless an imported history has enough requests
	Count      int      `json:"count"`
	Total      MS       `json:"total_ms"`
	Max        MS       `json:"max_ms"`
	Resolution MS       `json:"resolution_ms"` // one probe period, or what the spacing of the requests allows
	Threshold  MS       `json:"threshold_ms"`  // shorter gaps cannot be distinguished from normal service
	List       []Outage `json:"list,omitempty"`

	// Shorter counts the gaps that were detected but are left out of the fields above, because
	// they were shorter than [results.Facts].MinOutage. ShorterTotal is their total length.
	Shorter      int `json:"shorter,omitempty"`
	ShorterTotal MS  `json:"shorter_total_ms,omitempty"`

	// Unobserved are the periods in which an imported history had no probe in flight or, without probes, no request.
	Unobserved []Outage `json:"unobserved,omitempty"`

	// Floor is three times the service's ordinary pause, less the usual spacing of the requests. Shorter pauses
	// are not outages. It is 0 unless it is above Threshold.
	Floor MS `json:"floor_ms,omitempty"`

	// Uncounted are the gaps that are not outages, but may hide one. An entry with the reason "ordinary" stands for
	// all pauses below Floor in its period, and its Upper is their total. NoiseFloor is the longest such pause.
	Uncounted  []Outage `json:"uncounted,omitempty"`
	NoiseFloor MS       `json:"noise_floor_ms,omitempty"`
}

// An Outage is one period without service. The start or the end of a censored outage was not observed,
// and its length is a lower bound.
type Outage struct {
	Start    MS   `json:"start_ms"` // since the base instant
	Length   MS   `json:"length_ms"`
	Censored bool `json:"censored,omitempty"`
	Lag      MS   `json:"lag_ms"` // maximum send lag of its probes; if close to Length, the load generator stalled too

	// The true length is between Lower and Upper, unless the outage is censored. Both are 0 if unknown.
	Lower  MS     `json:"lower_ms,omitempty"`
	Upper  MS     `json:"upper_ms,omitempty"`
	Reason string `json:"reason,omitempty"` // why a gap is uncounted: unobserved or ordinary
}

// unfinished returns how many of the outages are censored.
func (o *Outages) unfinished() (n int) {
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

// unobservedIn returns how much downtime the unobserved gaps may hide in a period.
func (o *Outages) unobservedIn(from, to MS) (total MS) {
	for _, g := range o.unobserved() {
		if end := g.Start + g.Length; g.Start < to && end > from {
			total += g.Upper - max(0, from-g.Start) - max(0, end-to)
		}
	}
	return total
}

// upperBounds returns the most that the total and the longest outage can have been, in ms.
func (o *Outages) upperBounds() (total, longest float64) {
	switch {
	case !o.Measured:
		return nan, nan
	case o.unfinished() > 0:
		return inf, inf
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
