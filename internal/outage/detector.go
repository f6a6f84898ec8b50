// Package outage finds the outages in a stream of probes.
//
// The analysis of a recorded history and the live output of a watch both use [Detector], so they
// report the same outages. All times are on the trial's clock, on which the measured period
// starts at 0.
package outage

import "time"

// An Outage is a period in which no probe of a stream succeeded.
type Outage struct {
	From, To time.Duration
	Censored bool // its end was not observed, so its length is a lower bound
}

// Length is the duration of the outage.
func (o Outage) Length() time.Duration { return o.To - o.From }

// A Series holds the outages that were found in one stream of probes.
type Series struct {
	Kind       string        // the kind of operation, such as read or write; empty for all probes together
	Measured   bool          // the stream had probes
	Resolution time.Duration // the error bound of each outage's length
	Outages    []Outage
}

// A Detector finds the outages of one probe stream in constant memory.
//
// It works in two stages. [Detector.Success] and [Detector.End] return a gap whenever two
// consecutive successes are more than Threshold apart. [Detector.Classify] then decides which
// parts of a gap are outages. The stages are separate because a live caller learns that it was
// suspended only after the gap has ended.
//
// A gap starts one step after the last success and ends with the next one. For a stall of
// length L on all nodes, it is between L-Step and L long. If only one node was serving before
// the stall, it can be up to L+Period-Step long. The error is always within one period.
type Detector struct {
	Cadence
	Threshold time.Duration // successes further apart than this enclose a gap
	MinLength time.Duration // shorter gaps are not outages; 0 keeps all

	last           time.Duration // the latest success
	started, ended bool
}

// New returns a detector whose threshold is three periods, or the usual time between successes
// if that is longer.
func New(c Cadence, usual time.Duration) *Detector {
	return &Detector{Cadence: c, Threshold: max(3*c.Period, usual)}
}

// jitter is the time between successes that scheduling delays alone can cause at a high probe rate.
const jitter = 20 * time.Millisecond

// NewFixed returns a detector that reports the outages of at least minLength. It needs no
// baseline, so it can run while the history is being recorded.
func NewFixed(c Cadence, minLength time.Duration) *Detector {
	d := New(c, min(minLength, jitter))
	d.MinLength = minLength
	return d
}

// Shortest is the length of the shortest outage that the detector reports.
func (d *Detector) Shortest() time.Duration { return max(d.Threshold-d.Step, d.MinLength) }

// Start tells the detector when the stream's first probe was due. The service is assumed to
// have been up until then. Later calls have no effect.
func (d *Detector) Start(due time.Duration) {
	if !d.started {
		d.started, d.last = true, due-d.Step
	}
}

// Success records that a probe succeeded, and returns the gap that this ends, if any. Successes
// must be recorded in the order of their completion times.
func (d *Detector) Success(at time.Duration) (gap Outage, ok bool) {
	gap, ok = d.Open(at)
	gap.Censored, d.last = false, at
	return gap, ok
}

// Open returns the gap that is in progress at now, if any.
func (d *Detector) Open(now time.Duration) (gap Outage, ok bool) {
	from := max(0, d.last+d.Step)
	if !d.started || d.ended || now-d.last <= d.Threshold || now <= from {
		return Outage{}, false
	}
	return Outage{From: from, To: now, Censored: true}, true
}

// End ends the measured period, and returns the gap that was in progress, if any. Later
// successes are ignored.
func (d *Detector) End(at time.Duration) (gap Outage, ok bool) {
	gap, ok = d.Open(at)
	d.ended = true
	return gap, ok
}

// Classify splits a gap into the outages that count and the gaps that are shorter than MinLength. Gaps
// that the prober itself caused are in neither list.
func (d *Detector) Classify(gap Outage, blind *BlindSpots) (outages, shorter []Outage) {
	for _, part := range blind.Remove(gap, d.Threshold) {
		switch observed := part.Length() - Overlap(blind.Stalls, part); {
		case observed+d.Step <= d.Threshold && observed < part.Length():
		case observed < d.MinLength:
			shorter = append(shorter, part)
		default:
			outages = append(outages, part)
		}
	}
	return outages, shorter
}
