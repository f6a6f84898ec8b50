package view

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/validity"
)

// Validity says how far a value can be relied on, and why.
type Validity struct {
	Status Status
	// Reasons are the validity checks that failed or warned and could have changed the value.
	// They include the checks for which a sample was left out.
	Reasons []Reason
}

// Status orders values from reliable to meaningless.
type Status int

// The statuses.
const (
	Valid      Status = iota
	Unverified        // the consistency checks were inconclusive
	Invalid           // a validity check failed, or gave a warning that invalidates the value
	Violated          // the history has a consistency violation
)

// A Reason is one validity check of one trial.
type Reason struct {
	Trial *analysis.Summary
	Check *analysis.Gate
}

// validityOf decides how far one sample of a metric can be relied on. The episode is nil for a
// sample of the whole trial. The marks in tables and the validity warnings in the summary come from this
// function.
//
// A sample is invalid only if a check could have changed it, so a trial that is not valid as a whole may
// still have valid samples. A few warnings invalidate single samples of a valid trial.
func validityOf(m metric.Metric, sample metric.Sample, trial *analysis.Summary, episode *analysis.Episode) Validity {
	v := Validity{Status: StatusOf(trial)}
	if v.Status == Invalid && slices.ContainsFunc(trial.Gates, func(g analysis.Gate) bool { return !g.Pass }) {
		v.Status = statusOfVerdict(trial.Verdict)
	}
	for _, g := range m.ChecksAffecting(trial, episode, sample.Estimate) {
		if validity.Invalidates(g, &trial.Facts) {
			v.Status = max(v.Status, Invalid)
		}
		switch g.Name {
		case analysis.GateCorrect, validity.GateInterrupted, validity.GateIndependent:
			// These checks are reported elsewhere: in the consistency result, as a separate finding, and
			// in Value.Weak.
		default:
			v.Reasons = append(v.Reasons, Reason{trial, g})
		}
	}
	return v
}

// StatusOf is the status of a trial as a whole, as the valid and verdict columns have it.
func StatusOf(trial *analysis.Summary) Status {
	if !trial.Valid {
		return max(Invalid, statusOfVerdict(trial.Verdict))
	}
	return statusOfVerdict(trial.Verdict)
}

func statusOfVerdict(v analysis.Verdict) Status {
	switch v {
	case analysis.VerdictIllegal:
		return Violated
	case analysis.VerdictOK, analysis.VerdictNA:
		return Valid
	}
	return Unverified
}

// A validitySum is the validity of a value that rests on others. A run may have thousands of reasons.
type validitySum struct {
	Validity
	has map[Reason]bool
}

func (v *validitySum) add(other Validity) {
	v.Status = max(v.Status, other.Status)
	for _, r := range other.Reasons {
		if v.has == nil {
			v.has = map[Reason]bool{}
		}
		if !v.has[r] {
			v.has[r] = true
			v.Reasons = append(v.Reasons, r)
		}
	}
}

// Mark returns the footnote symbol that follows a name or a value, or "" for a valid one.
func (s Status) Mark() string {
	return [...]string{Unverified: "§", Invalid: "†", Violated: "‡"}[s]
}

// Note returns the footnote that explains the mark.
func (s Status) Note() string {
	return [...]string{
		Unverified: "The trial's consistency checks were inconclusive",
		Invalid:    "Unreliable: a flaw in the measurement could have changed this value",
		Violated:   "The trial had a consistency violation, so do not compare its performance",
	}[s]
}

// Word names a status other than [Valid], as scorecard.json and the labels of its charts do.
func (s Status) Word() string {
	return [...]string{Unverified: "inconclusive", Invalid: "invalid", Violated: "violation"}[s]
}
