package sliceset

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"nines/cmd/internal/exit"
	"nines/internal/base/buildid"
	"nines/internal/base/humanize"
	"nines/internal/base/slicing"
	"nines/results"
)

// A Set is the slices of one command that are at hand.
type Set struct {
	Kind   Kind
	Count  int     // the number of slices that the work was divided into
	Inputs []Input // at least one, by ascending index

	identity []Property // what [Set.Require] has found to be equal in all inputs
}

func newSet(all []Input) (*Set, error) {
	if len(all) == 0 {
		return nil, errors.New("name the directories of the slices")
	}
	slices.SortStableFunc(all, func(a, b Input) int { return cmp.Compare(a.Slice.Index, b.Slice.Index) })
	first := all[0]
	for _, in := range all {
		if in.Kind != first.Kind {
			return nil, fmt.Errorf("%s is a slice of %s, and %s is a slice of %s: merge them separately", first.Dir, first.Kind.noun(), in.Dir, in.Kind.noun())
		}
		if in.Slice.Count != first.Slice.Count {
			return nil, fmt.Errorf("%s is slice %s, and %s is slice %s: all slices must have the same N in --slice I/N", first.Dir, first.Slice, in.Dir, in.Slice)
		}
	}
	for i, in := range all[1:] {
		if previous := all[i]; in.Slice == previous.Slice {
			return nil, fmt.Errorf("%s and %s are both slice %s, and duplicate trials cannot be merged: leave one out", previous.Dir, in.Dir, in.Slice)
		}
	}
	return &Set{Kind: first.Kind, Count: first.Slice.Count, Inputs: all}, nil
}

// Missing returns the slices that are not among the inputs.
func (s *Set) Missing() (missing []slicing.Slice) {
	next := 0
	for index := 1; index <= s.Count; index++ {
		if next < len(s.Inputs) && s.Inputs[next].Slice.Index == index {
			next++
			continue
		}
		missing = append(missing, slicing.Slice{Index: index, Count: s.Count})
	}
	return missing
}

// Command returns the command that runs a slice, or the whole work for the zero slice.
func (s *Set) Command(slice slicing.Slice) []string { return slice.Command(s.Inputs[0].Command) }

// A Property is something in which all slices must agree, such as a field of the scenario.
type Property struct{ Name, Value string }

// Require returns an error that lists the differences, unless all inputs have the same properties. what names the
// whole of them in the plural, such as "builds of nines". Properties also identify the set, so that a merge cannot
// replace that of another set: call Require before [Set.OpenOut].
func (s *Set) Require(what string, propertiesOf func(Input) ([]Property, error)) error {
	var want []Property
	for i, in := range s.Inputs {
		got, err := propertiesOf(in)
		if err != nil {
			return exit.BadInput(err)
		}
		if i == 0 {
			want = got
		}
		if differences := Differences(want, got); differences != "" {
			return exit.BadInput(fmt.Errorf("%s and %s are slices of different %s, which cannot be merged: %s", s.Inputs[0].Dir, in.Dir, what, differences))
		}
	}
	s.identity = append(s.identity, want...)
	return nil
}

// Differences lists the first few properties that differ, or returns "".
func Differences(a, b []Property) string {
	const most, longest = 5, 80
	var names []string
	values := map[string][2]string{}
	for side, properties := range [][]Property{a, b} {
		for _, p := range properties {
			both, seen := values[p.Name]
			if !seen {
				names = append(names, p.Name)
			}
			both[side] = p.Value
			values[p.Name] = both
		}
	}
	var lines []string
	for _, name := range names {
		switch one, other := values[name][0], values[name][1]; {
		case one == other:
		case len(one) > longest || len(other) > longest:
			lines = append(lines, name+" differs")
		default:
			lines = append(lines, fmt.Sprintf("%s is %s against %s", name, cmp.Or(one, "absent"), cmp.Or(other, "absent")))
		}
	}
	return humanize.Some(lines, most)
}

// Build returns the properties that identify a build of nines. The ID of the binary counts only if no version
// identifies its sources, because it also differs between compiler flags and CPU architectures.
func Build(v results.Versions) []Property {
	all := []Property{{"the version", v.Nines}, {"the revision", v.Revision}, {"uncommitted changes", strconv.FormatBool(v.Modified)}, {"Go", v.Go}}
	const unversioned = "(devel)"
	isReleased := v.Nines != unversioned && !v.Modified && !slices.Contains(slices.Collect(maps.Values(v.Modules)), unversioned)
	for _, module := range slices.Sorted(maps.Keys(v.Modules)) {
		if module != buildid.Module || !isReleased {
			all = append(all, Property{module, v.Modules[module]})
		}
	}
	return all
}

func (s *Set) digest() string {
	return fmt.Sprintf("%.16x", sha256.Sum256(fmt.Appendf(nil, "%s %d %q", s.Kind, s.Count, s.identity)))
}
