package resultdir

import (
	"fmt"
	"io"
	"slices"

	"nines/analysis/compare"
	"nines/bench/run/assembly"
	"nines/results"
)

// A Share is the trials of a run that one slice has. The zero value has all.
type Share struct {
	Slice  results.Slice
	Trials map[string]bool // by name
}

// ShareOf returns the share that a run was started with.
func ShareOf(run *results.Run) Share {
	m := run.Manifest()
	share := Share{Slice: m.Slice, Trials: map[string]bool{}}
	for _, e := range m.Trials {
		share.Trials[e.Trial] = true
	}
	return share
}

// Of returns the trials that belong to the share, in the same order.
func (s Share) Of(all []assembly.Trial) []assembly.Trial {
	if s.Slice.IsZero() {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(p assembly.Trial) bool { return !s.Trials[p.Name] })
}

// IsEmptySlice reports whether a run is a slice that was given no trial.
func IsEmptySlice(run *results.Run) bool {
	m := run.Manifest()
	return !m.Slice.IsZero() && len(m.Trials) == 0
}

// WhyPartial says why a run is a slice or has gaps. For any other run it returns "", even if it was merged without a
// slice that had no trials.
func WhyPartial(run *compare.Run) string {
	switch m := &run.Manifest; {
	case !m.Slice.IsZero():
		return fmt.Sprintf("%s is only slice %s of a run", run.Dir, m.Slice)
	case m.Gaps != nil:
		return fmt.Sprintf("%s is incomplete: %s", run.Dir, m.DescribeGaps())
	}
	return ""
}

// WarnIfIncomplete prints a warning if a run is [results.Manifest.Incomplete].
func WarnIfIncomplete(w io.Writer, run *results.Run) {
	if m := run.Manifest(); m.Incomplete() != "" {
		fmt.Fprintf(w, "warning: %s: %s\n", run.Dir(), m.Incomplete())
	}
}
