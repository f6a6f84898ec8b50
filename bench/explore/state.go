package explore

import (
	"slices"
	"time"
)

// A Finding is a kind of symptom, with the smallest trial that is known to show it.
type Finding struct {
	Symptom
	Dir   string        `json:"dir"`      // relative to the directory of the search
	Trial uint64        `json:"trial"`    // the number of the trial that found it, from 1
	After time.Duration `json:"after_ns"` // the time that the search had taken until then
	Seen  int           `json:"seen"`     // trials of the search that had it

	Plan           Plan `json:"plan"`
	OriginalFaults int  `json:"original_faults"`
	Confirmed      bool `json:"confirmed"` // a repetition of the trial that found it had it too
	Shrunk         bool `json:"shrunk"`    // shrinking ran to its end
	// Reproduced of Runs repetitions of the scenario showed it.
	Runs          int  `json:"runs"`
	Reproduced    int  `json:"reproduced"`
	Deterministic bool `json:"deterministic"`
	// VariesSeed means that each repetition has the next seed, because that shows the symptom more often.
	VariesSeed bool `json:"varies_seed,omitempty"`
	// Beside has the symptoms that came with it in every trial since it was found. Only a slice records them.
	Beside []Symptom `json:"beside,omitempty"`
}

// State is the progress of a search, from which it can resume.
type State struct {
	System       string        `json:"system"`
	Seed         uint64        `json:"seed"`
	Started      uint64        `json:"started"`                 // the number of trials that were started, without those for shrinking
	Pending      []uint64      `json:"pending,omitempty"`       // the numbers of those that have not been counted, in order
	Spent        time.Duration `json:"spent_ns"`                // searching and shrinking
	Shrinking    time.Duration `json:"shrinking_ns,omitempty"`  // the part of Spent
	TimeScale    time.Duration `json:"time_scale_ns,omitempty"` // the time that all lengths are drawn around
	Failover     time.Duration `json:"failover_ns,omitempty"`   // the measurement from which it was derived, if any
	Coverage     Coverage      `json:"coverage"`
	Findings     []*Finding    `json:"findings"`               // including those of the class Allowed
	NotRun       string        `json:"not_run,omitempty"`      // why the last such trial did not run
	Inconclusive string        `json:"inconclusive,omitempty"` // why the last such trial reached no verdict

	// Symptoms counts, by kind, the trials of a slice that had a symptom, also if it was no finding of that slice.
	Symptoms map[string]int `json:"symptoms,omitempty"`
	// StartedBySlice is, in a merged search, how many trials each slice had started.
	StartedBySlice []uint64 `json:"started_by_slice,omitempty"`
	// OtherTimeScales has, in a merged search, what slices measured instead of TimeScale.
	OtherTimeScales []time.Duration `json:"other_time_scales_ns,omitempty"`
	// Latest is the highest number of a trial that a slice has started, or a merged search since it was merged.
	Latest uint64 `json:"latest,omitempty"`
}

// Violations returns the findings, without those that the system allows.
func (s *State) Violations() []*Finding {
	return slices.DeleteFunc(slices.Clone(s.Findings), func(f *Finding) bool { return f.Class == Allowed })
}

// Searched returns the time that counts against the budget of the search.
func (s *State) Searched() time.Duration { return s.Spent - s.Shrinking }

// unfinished returns the findings that have yet to be shrunk or repeated. One that never reproduces cannot be shrunk.
func (s *State) unfinished() []*Finding {
	return slices.DeleteFunc(s.Violations(), func(f *Finding) bool { return f.Runs >= f.repetitions() && (f.Shrunk || !f.Confirmed) })
}

func (s *State) hasConfirmed() bool {
	return slices.ContainsFunc(s.Findings, func(f *Finding) bool { return f.Confirmed })
}

// knownKinds leaves out a finding that was repeated without success, because another trial may show it more
// reliably.
func (s *State) knownKinds() (kinds []string) {
	for _, f := range s.Findings {
		if f.Runs == 0 || f.Reproduced > 0 {
			kinds = append(kinds, f.Kind)
		}
	}
	return kinds
}
