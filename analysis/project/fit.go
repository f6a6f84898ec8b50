package project

import (
	"fmt"
	"math"
	"slices"

	"nines/internal/humanize"
)

// Bound says what ends the outages of a fault class: a failover, the repair, or either.
type Bound string

// The possible values of [Bound].
const (
	FailoverBound Bound = "failover" // other nodes take over, however long the fault lasts
	RepairBound   Bound = "repair"   // the outage lasts until the fault is repaired
	EitherBound   Bound = "either"   // failover for some faults, and repair for others
)

// A Fit models the mean outage of a fault that lasts r seconds as A + B·r, based on the episodes of one
// class. B is the fraction of faults that keep the service down until they are repaired. An outage that
// lasted until healing counts toward B unless longer faults show that such outages end by themselves.
type Fit struct {
	N, Censored, Some int // numbers of episodes: all, censored, and with any outage
	Lasted            int // episodes whose outage lasted until the fault was healed
	Bound             Bound
	Presumed          bool // fault durations are unknown, so outages are assumed to have ended by themselves
	Why               string
	A, B              float64
	LowerBound        bool // some outages had not ended when observation stopped

	noQuorum int // episodes that left no quorum
}

// NewFit fits the episodes of one class. There must be at least one.
func NewFit(episodes []Episode) Fit {
	f := Fit{N: len(episodes), Bound: FailoverBound}
	var ended, lasted []float64
	for i := range episodes {
		if episodes[i].noQuorum {
			f.noQuorum++
		} else if math.IsNaN(episodes[i].Duration) {
			f.Presumed = true
		}
		if episodes[i].Censored {
			f.Censored++
		}
	}
	obs := observations(episodes, true)
	for _, s := range obs {
		switch {
		case s.censored:
			lasted = append(lasted, s.at)
		case s.at+s.rest > 0 || s.unrecovered:
			ended = append(ended, s.at)
		}
	}
	f.Some = len(lasted) + len(ended)
	f.Lasted, f.LowerBound = len(lasted), f.Censored > 0
	before := 0.0
	for _, o := range outcomesOf(obs, extrapolated) {
		w := o.cumulative - before
		before = o.cumulative
		f.A += w * o.rest
		if o.untilRepair {
			f.B += w
		} else {
			f.A += w * o.at
		}
	}
	switch {
	case f.B > 0 && len(ended) == 0:
		f.Bound = RepairBound
	case f.B > 0:
		f.Bound = EitherBound
	}
	f.Why = f.why(ended, lasted)
	return f
}

func (f *Fit) why(ended, lasted []float64) string {
	if f.Some == 0 {
		return "no fault caused an outage"
	}
	var text string
	if len(ended) > 0 {
		text = fmt.Sprintf("%d of %s ended while the fault was active, the longest after %s", len(ended), humanize.Count(f.Some, "outage"), Duration(slices.Max(ended)))
	}
	switch {
	case f.Presumed:
		return "the fault durations are unknown, so it is unknown whether the outages ended before healing"
	case len(lasted) == 0:
		return text
	case text != "":
		text += "; "
	}
	if f.noQuorum == len(lasted) {
		return text + fmt.Sprintf("%d left no quorum, which only the repair restores", f.noQuorum)
	}
	return text + fmt.Sprintf("%d lasted until the fault was healed, for up to %s", len(lasted), Duration(slices.Max(lasted)))
}
