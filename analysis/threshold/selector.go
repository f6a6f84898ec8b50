package threshold

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis/internal/view"
	"nines/results"
)

// A Selector restricts a term to a system, to a fault, or to one value of a matrix axis.
type Selector struct{ Name, Value string }

// The names of the selectors that are not matrix axes.
const (
	systemName = "system"
	faultName  = "fault"
)

func parseSelectors(text string) (all []Selector, err error) {
	for more := text != ""; more; {
		part, at := text, indexOutside(text, ",")
		if more = at >= 0; more {
			part, text = text[:at], text[at+1:]
		}
		s := Selector{systemName, strings.TrimSpace(part)}
		if at := indexOutside(part, "="); at >= 0 {
			s = Selector{strings.TrimSpace(part[:at]), strings.TrimSpace(part[at+1:])}
		}
		if s.Name == "" || s.Value == "" {
			return nil, fmt.Errorf("%q: want a system, or a field and its value such as nodes=5", strings.TrimSpace(part))
		}
		all = append(all, s)
	}
	return all, nil
}

// String formats the selector as it is written in a term.
func (s Selector) String() string {
	if s.Name == systemName && indexOutside(s.Value, "=") < 0 {
		return s.Value
	}
	return s.Name + "=" + s.Value
}

// names reports whether the selector refers to a variable: policy also names the axis load.policy.
func (s Selector) names(v results.Variable) bool {
	return s.Name == v.Name || strings.HasSuffix(s.Name, "."+v.Name) || strings.HasSuffix(v.Name, "."+s.Name)
}

func (s Selector) matches(v results.Variable) bool {
	return s.names(v) && withoutSpaces(s.Value) == withoutSpaces(v.Value)
}

func withoutSpaces(s string) string { return strings.Join(strings.Fields(s), "") }

// labels identify a group of samples: its system, its matrix values, and perhaps a fault.
type labels []results.Variable

func labelsOf(f *results.Facts) labels {
	return append(labels{{Name: systemName, Value: view.BaseName(f)}}, f.Variant...)
}

func (l labels) withoutFault() labels {
	return slices.DeleteFunc(slices.Clone(l), func(v results.Variable) bool { return v.Name == faultName })
}

func (l labels) withFault(spec string) labels {
	return append(l.withoutFault(), results.Variable{Name: faultName, Value: spec})
}

// match reports whether every selector matches one of the labels.
func (l labels) match(selectors []Selector) bool {
	return !slices.ContainsFunc(selectors, func(s Selector) bool { return !slices.ContainsFunc(l, s.matches) })
}

// String is, for example, "paxos, nodes=5, kill(leader)".
func (l labels) String() string {
	var parts []string
	for _, v := range l {
		if v.Name == systemName || v.Name == faultName {
			parts = append(parts, v.Value)
		} else {
			parts = append(parts, v.Name+"="+v.Value)
		}
	}
	return strings.Join(parts, ", ")
}

// against names a pair of groups: the first in full, and the second by the labels that differ.
func (l labels) against(other labels) string {
	differ := slices.DeleteFunc(slices.Clone(other), func(v results.Variable) bool { return slices.Contains(l, v) })
	if len(differ) == 0 {
		return l.String()
	}
	return l.String() + " against " + differ.String()
}

// counterparts reports whether two groups differ only in what the right term selects.
func (c *Threshold) counterparts(left, right labels) bool {
	for _, v := range left {
		free := slices.ContainsFunc(c.Right.Selectors, func(s Selector) bool { return s.names(v) })
		if !free && !slices.Contains(right, v) {
			return false
		}
	}
	return true
}
