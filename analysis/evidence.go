package analysis

import (
	"slices"
	"strings"

	"nines/results"
)

// NoEvidence returns the reason why the trial is excluded from distributions, comparisons and
// projections, or "" if it is included.
func (s *Summary) NoEvidence() string {
	switch {
	case s.Facts.Expect != "":
		return "it calibrates the checkers"
	case Stands(s.Valid, s.Verdict):
		return ""
	case s.Verdict == VerdictIllegal:
		return "it has a consistency violation"
	case s.Verdict == VerdictUnknown:
		return "its consistency check was inconclusive"
	}
	var failed []string
	for _, g := range s.Gates {
		if !g.Pass {
			failed = append(failed, g.Name)
		}
	}
	return "not valid: " + results.CheckFlaws(failed)
}

// Stands reports whether a trial's results count as evidence. It must have passed its validity checks,
// and its history must be correct or have no guarantee to check.
func Stands(valid bool, v Verdict) bool {
	return valid && v != VerdictIllegal && v != VerdictUnknown
}

// LabelWithout returns the label of the trial's system without the given matrix axes. For example,
// etcdraft,rate=500,for=4s without for is etcdraft,rate=500. In a label, an axis is followed by = and
// its value, made safe for a directory name and free of commas, or by # and the value's number.
func LabelWithout(f *results.Facts, axes ...string) string {
	label := f.System
	for _, v := range f.Variant {
		if !slices.Contains(axes, v.Name) {
			continue
		}
		for _, sep := range []string{"=", "#"} {
			if before, after, ok := strings.Cut(label, ","+v.Name+sep); ok {
				_, rest, more := strings.Cut(after, ",")
				if label = before; more {
					label += "," + rest
				}
				break
			}
		}
	}
	return label
}

// ScheduleAxes returns the axes of the trial's matrix that vary the faults or their durations. They do
// not distinguish systems.
func ScheduleAxes(f *results.Facts) (axes []string) {
	for _, v := range f.Variant {
		if v.Name == "fault" || v.Name == "for" || strings.HasPrefix(v.Name, "faults") {
			axes = append(axes, v.Name)
		}
	}
	return axes
}

// Spared returns the faults that were not applicable in trials but were injected in others. If there are
// any, metrics over the whole measured period are not comparable between the two.
func Spared(trials, others []*Summary) (faults []string) {
	for _, s := range trials {
		for i := range s.Episodes {
			e := &s.Episodes[i]
			if e.NA != "" && !slices.Contains(faults, e.Fault) && !wasInjected(trials, e.Fault) && wasInjected(others, e.Fault) {
				faults = append(faults, e.Fault)
			}
		}
	}
	return faults
}

func wasInjected(trials []*Summary, fault string) bool {
	return slices.ContainsFunc(trials, func(s *Summary) bool {
		return slices.ContainsFunc(s.Episodes, func(e Episode) bool { return e.Fault == fault && e.NA == "" })
	})
}
