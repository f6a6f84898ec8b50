// Package outage measures the outages in a stream of requests. docs/measurement.md defines an outage.
//
// A [Meter] has no clock and no locks. A watch feeds it as the probes happen, and the analysis replays the
// recorded samples through it. All times are on the trial's clock, on which the measured period starts at 0.
package outage

import "time"

// An Outage is a period in which no probe of a stream succeeded.
type Outage struct {
	From, To time.Duration
	Censored bool // its end was not observed, so its length is a lower bound
}

// Length is the duration of the outage.
func (o Outage) Length() time.Duration { return o.To - o.From }

// A Gap is a period in which clients waited longer than usual for a success.
type Gap struct {
	Outage
	Lower, Upper time.Duration // the bounds on how long the service was down
	Verdict      Verdict

	margin  time.Duration // by how much Upper exceeded the length before any later gap continued this one
	latency time.Duration // the usual latency. The gap begins and ends that much earlier in terms of send times.
}

// ErrorBound is how far the true length may be from the gap's.
func (g Gap) ErrorBound() time.Duration { return max(g.Length()-g.Lower, g.Upper-g.Length()) }

// Within returns the part of the gap in [from, to), which it must overlap.
func (g Gap) Within(from, to time.Duration) Gap {
	length := g.Length()
	g.From, g.To, g.Censored = max(g.From, from), min(g.To, to), g.Censored || g.To > to
	cut := length - g.Length()
	g.Lower, g.Upper = max(0, g.Lower-cut), max(0, g.Upper-cut)
	return g
}

// A Verdict says what a [Gap] was. Only Down is an outage, but any other gap may hide one.
type Verdict uint8

// The verdicts.
const (
	Down       Verdict = iota
	Slowdown           // the latency after the gap, or before it, accounts for it
	Chance             // the errors or the jitter around the gap can account for it
	Unobserved         // the prober was suspended, late, offline, or out of connections
	Noise              // such gaps are usual for the stream
	Short              // shorter than [Rule].MinLength
)

// String returns the name of the verdict, which is also its value in summary.json.
func (v Verdict) String() string {
	return [...]string{"down", "slowdown", "chance", "unobserved", "noise", "short"}[v]
}

// A Series holds the outages that were found in one stream of probes.
type Series struct {
	Kind       string        // the kind of operation, such as read or write; empty for all probes together
	Measured   bool          // the stream had probes
	Resolution time.Duration // the error bound of each outage's length
	Outages    []Gap
}

// A Rule says which gaps of a stream are long enough to be outages.
type Rule struct {
	Cadence
	Threshold time.Duration // successes further apart than this enclose a gap
	MinLength time.Duration // shorter gaps are not outages; 0 keeps all
}

// minRounds is the number of probe periods that a gap must exceed.
const minRounds = 3

// NewRule returns a rule whose threshold is three periods, or the usual time between successes if that is
// longer.
func NewRule(c Cadence, usual time.Duration) Rule {
	return Rule{Cadence: c, Threshold: max(minRounds*c.Period, usual)}
}

// FixedRule returns a rule for outages of at least minLength. It needs no baseline, so it can be applied
// while the history is being recorded.
func FixedRule(c Cadence, minLength time.Duration) Rule {
	const scheduling = 20 * time.Millisecond // the time between successes that the scheduler alone can cause
	r := NewRule(c, min(minLength, scheduling))
	r.MinLength = minLength
	return r
}

// Shortest is the length of the shortest outage that the rule reports.
func (r Rule) Shortest() time.Duration { return max(r.Threshold-r.Step, r.MinLength) }

func (r Rule) isGap(length time.Duration) bool { return length+r.Step > r.Threshold }

func (r Rule) isLong(length time.Duration) bool { return r.isGap(length) && length >= r.MinLength }
