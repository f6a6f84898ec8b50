// Package attempt decides which of several attempts at the same trials counts, whether nines repeats a trial or CI
// repeats a slice.
//
// The earliest attempt counts, unless a later one has what it lacks. So repeating can make up for a busy or lost
// machine, but cannot select for a good result.
package attempt

import (
	"errors"
	"slices"

	"nines/analysis"
	"nines/cmd/internal/exit"
	"nines/internal/humanize"
)

// A State says how much an attempt has measured.
type State int

// The states, from worst to best.
const (
	Absent State = iota
	Unfinished
	Invalid
	Valid
)

// Breaches are the thresholds that the trials of an attempt breach by themselves.
type Breaches struct {
	Certain []string
	Pooled  []string // those on a median or a comparison, which the run's other trials can outweigh
}

// An Outcome is what an attempt has shown.
type Outcome struct {
	State     State
	Trials    int // how many are complete
	Violation bool
	Breaches  Breaches
	Lost      int // writes, even if the system's guarantees allow their loss
}

// Of returns the outcome of an attempt with these complete trials. status is their exit status.
func Of(trials []analysis.Summary, finished bool, status error, breaches Breaches) Outcome {
	o := Outcome{Trials: len(trials), Violation: errors.Is(status, exit.Status(exit.Violation)), Breaches: breaches}
	for i := range trials {
		o.Lost += trials[i].LostWrites()
	}
	switch {
	case len(trials) == 0:
	case !finished:
		o.State = Unfinished
	case errors.Is(status, exit.Status(exit.Invalid)) && breaches.Pooled == nil: // a breach rests on values that can be used
		o.State = Invalid
	default:
		o.State = Valid
	}
	return o
}

// Replaces reports whether o counts instead of an earlier attempt. A failure comes before validity, in whichever
// attempt it is: a flaw of the measurement does not undo what the other values prove.
func (o Outcome) Replaces(earlier Outcome) bool {
	switch {
	case o.Violation != earlier.Violation:
		return o.Violation
	case earlier.breachesMore(o):
		return false
	case o.breachesMore(earlier):
		return true
	case o.Lost != earlier.Lost:
		return o.Lost > earlier.Lost
	case o.State == Unfinished && earlier.State == Unfinished:
		return o.Trials > earlier.Trials
	}
	return o.State > earlier.State
}

// breachesMore reports whether o is certain to breach a threshold that the other attempt does not.
func (o Outcome) breachesMore(other Outcome) bool {
	return slices.ContainsFunc(o.Breaches.Certain, func(text string) bool { return !slices.Contains(other.Breaches.Certain, text) })
}

// Failures lists what the attempt has found, as in "a violation and 3 lost writes". It returns "" if there is none.
func (o Outcome) Failures() string {
	var all []string
	if o.Violation {
		all = append(all, "a violation")
	}
	for _, text := range slices.Concat(o.Breaches.Certain, o.Breaches.Pooled) {
		all = append(all, "a breach of '"+text+"'")
	}
	if o.Lost > 0 {
		all = append(all, humanize.Count(o.Lost, "lost write"))
	}
	return humanize.All(all)
}
