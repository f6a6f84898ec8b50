// Package outage measures the outages in a stream of requests. docs/measurement.md states the rule.
//
// A [Meter] looks at the successful requests in two views. A pause between the times at which their responses
// arrived is silence. A pause between the times at which they were sent means that every request in it
// failed. It has no clock and no locks: a watch feeds it as the probes happen, and the analysis replays the
// recorded samples through it. All times are on the trial's clock, on which the measured period starts at 0.
//
// This package is an implementation detail of nines.
package outage

import "time"

// An Outage is a period in which no request of a stream succeeded.
type Outage struct {
	From, To time.Duration
	Censored bool // its start or its end was not observed, so its length is a lower bound
}

// Length is the duration of the outage.
func (o Outage) Length() time.Duration { return o.To - o.From }

func (o Outage) overlaps(other Outage) bool { return o.From < other.To && other.From < o.To }

// A Gap is a pause between two successes, less the usual spacing of the requests.
type Gap struct {
	Outage
	Lower, Upper time.Duration // the bounds on how long the service was down
	Verdict      Verdict
	BySendTime   bool // it is a pause between send times, and not between responses
	// PartlyUnobserved means that Upper includes adjoining time in which the service was not observed.
	PartlyUnobserved bool

	span    Outage        // the pause, in which the other view can show the same incident
	delay   time.Duration // by how much it is later than its send times
	implied bool          // see [Including]
}

// ErrorBound is how far the true length may be from the gap's.
func (g Gap) ErrorBound() time.Duration { return max(g.Length()-g.Lower, g.Upper-g.Length()) }

// Within returns the part of the gap in [from, to), which it must overlap.
func (g Gap) Within(from, to time.Duration) Gap {
	length := g.Length()
	g.Censored = g.Censored || g.To > to
	g.From = max(g.From, from)
	g.To = min(g.To, to)
	cut := length - g.Length()
	g.Lower = max(0, g.Lower-cut)
	g.Upper = max(0, g.Upper-cut)
	return g
}

// A Verdict says what a [Gap] was. Only Down is an outage.
type Verdict uint8

// The verdicts.
const (
	Down       Verdict = iota
	Unobserved         // nines was suspended, or sent nothing
	Ordinary           // not above the floor that the stream's ordinary pause sets, or a run of failures by chance
	Idle               // as Ordinary, but no request waited or failed in it
	Short              // shorter than [Rule].MinLength
)

// String returns the name of the verdict, which is also its value in summary.json.
func (v Verdict) String() string {
	return [...]string{"down", "unobserved", "ordinary", "idle", "short"}[v]
}

// A Rule says which pauses of a stream are outages.
type Rule struct {
	Cadence
	MinLength time.Duration // shorter gaps are not outages
	Precision time.Duration // the unit to which the timestamps were rounded, or 0
	// Watch means that the outages are reported as they end, so that the ordinary pause can only be that of the
	// recent past. It also means that the service was in use before the first request.
	Watch bool

	// Faults are the periods in which a fault is known to have been active, sorted and disjoint. The ordinary pause
	// comes from the time without them.
	Faults []Outage
	// A silence shorter than MinSilence is latency, unless a request failed in it or it overlaps one of the
	// Elections, which are sorted and disjoint.
	MinSilence time.Duration
	Elections  []Outage
}

// ShortSilence is the length below which a silence is latency, unless the user asks for less.
const ShortSilence = 100 * time.Millisecond

// Factor is how many times longer than the ordinary pause an outage is.
const Factor = 3

// RuleOfRun returns the rule for the probes of a run, whose minimum length is what they can resolve.
func RuleOfRun(c Cadence) Rule { return Rule{Cadence: c, MinLength: Rule{Cadence: c}.Shortest()} }

// RuleOfWatch returns the rule for the probes of a watch.
func RuleOfWatch(c Cadence, minLength time.Duration) Rule {
	return Rule{Cadence: c, MinLength: minLength, Watch: true}
}

// Shortest is the length of the shortest outage that the rule can report.
func (r Rule) Shortest() time.Duration { return max(r.floor(0), r.MinLength) }

// floor is the length that a gap must exceed. No stream has an ordinary pause below its period. The
// rounding of timestamps lengthens any pause by up to one unit, and is not multiplied.
func (r Rule) floor(ordinary time.Duration) time.Duration {
	return Factor*max(0, max(ordinary, r.Period)-r.Precision) + 3*r.Precision/2 - r.Step
}

// Noticeable is the longest time between two successes that says nothing: no probe was missed in it, or the
// scheduler alone can cause it.
func (r Rule) Noticeable() time.Duration {
	const scheduling = 20 * time.Millisecond
	return max(3*r.Period/2, min(r.MinLength, scheduling))
}
