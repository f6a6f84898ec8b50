package sliceset

import (
	"fmt"
	"io"
	"slices"

	"nines/cmd/internal/attempt"
	"nines/internal/humanize"
	"nines/results"
)

// A use is what the merge has made of one of several attempts at a slice.
type use struct {
	Used []string `json:"used,omitempty"`
	// Outweighed has the failures in what was not used, because another attempt has other ones there.
	Outweighed []string `json:"outweighed,omitempty"`
}

// Attempts returns the inputs that are the given slice, the earliest first.
func (s *Set) Attempts(slice results.Slice) []Input {
	return slices.DeleteFunc(slices.Clone(s.Inputs), func(in Input) bool { return in.Slice != slice })
}

// Present returns the slices that are among the inputs.
func (s *Set) Present() (all []results.Slice) {
	for _, in := range s.Inputs {
		all = append(all, in.Slice)
	}
	return slices.Compact(all)
}

// Choose returns the attempt that supplies a piece of a slice, such as a trial. It calls outcomeOf only if there are
// several attempts. That may write to them, because they are copies then. Call it before [Set.OpenOut].
func (s *Set) Choose(slice results.Slice, piece string, outcomeOf func(Input) (attempt.Outcome, error)) (Input, error) {
	all := s.Attempts(slice)
	if len(all) == 1 {
		return all[0], nil
	}
	outcomes, best := make([]attempt.Outcome, len(all)), 0
	for i, in := range all {
		var err error
		if outcomes[i], err = outcomeOf(in); err != nil {
			return in, fmt.Errorf("attempt %d at slice %s (%s) may have had a failure, but cannot be read: %w; restore it, or leave it out", in.attempt, slice, in.name, err)
		}
		if outcomes[i].Replaces(outcomes[best]) {
			best = i
		}
	}
	for i, in := range all {
		switch failures := outcomes[i].Failures(); {
		case i == best && failures != "":
			s.Use(in, fmt.Sprintf("%s (%s)", piece, failures))
		case i == best && outcomes[i].State != attempt.Absent:
			s.Use(in, piece)
		case failures != "" && failures != outcomes[best].Failures():
			u := s.uses[in.Dir]
			u.Outweighed = append(u.Outweighed, failures+" in "+piece)
			s.uses[in.Dir] = u
		}
	}
	if outcomes[best].State == attempt.Unfinished {
		s.unfinished[slice] = all[best]
	}
	return all[best], nil
}

// Use notes that an attempt supplies something that needs no choice.
func (s *Set) Use(in Input, what string) {
	u := s.uses[in.Dir]
	u.Used = append(u.Used, what)
	s.uses[in.Dir] = u
}

// Finished reports whether some attempt at a slice has ended, and no other one supplies a piece that it has not finished.
func (s *Set) Finished(slice results.Slice, hasEnded func(Input) bool) bool {
	if in, ok := s.unfinished[slice]; ok {
		return hasEnded(in)
	}
	return slices.ContainsFunc(s.Attempts(slice), hasEnded)
}

// describeAttempts prints what was used of each slice that is among the inputs more than once.
func (s *Set) describeAttempts(w io.Writer) {
	for _, slice := range s.Present() {
		all := s.Attempts(slice)
		if len(all) == 1 {
			continue
		}
		for _, in := range all {
			which, u, used := "attempt", s.uses[in.Dir], "not used"
			if in.IsCopy {
				which = "a copy of attempt"
			}
			if u.Used != nil {
				used = "used for " + humanize.All(u.Used)
			}
			if u.Outweighed != nil {
				used += "; it also has " + humanize.All(u.Outweighed)
			}
			fmt.Fprintf(w, "slice %s, %s %d (%s): %s\n", slice, which, in.attempt, in.name, used)
		}
	}
}
