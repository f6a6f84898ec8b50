package sliceset

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/exit"
	"nines/internal/buildid"
	"nines/internal/humanize"
	"nines/results"
)

// A Set is the slices of one command that are at hand.
type Set struct {
	Kind   Kind
	Count  int     // the number of slices that the work was divided into
	Inputs []Input // at least one, by ascending index and then by attempt

	identity []Property // what [Set.Require] has found to be equal in all inputs

	scratch
	uses       map[string]use          // what [Set.Choose] has decided, by directory
	unfinished map[results.Slice]Input // the attempts that it has chosen for a piece that they have not finished
}

func newSet(all []Input) (*Set, error) {
	if len(all) == 0 {
		return nil, errors.New("name the directories of the slices")
	}
	slices.SortFunc(all, func(a, b Input) int { // the order of the arguments must not matter
		return cmp.Or(cmp.Compare(a.Slice.Index, b.Slice.Index), a.Started.Compare(b.Started), cmp.Compare(a.name, b.name))
	})
	all = slices.CompactFunc(all, func(a, b Input) bool { return a.name == b.name })
	first := all[0]
	for _, in := range all {
		if in.Kind != first.Kind {
			return nil, fmt.Errorf("%s is a slice of %s, and %s is a slice of %s: merge them separately", first.Dir, first.Kind.noun(), in.Dir, in.Kind.noun())
		}
		if in.Slice.Count != first.Slice.Count {
			return nil, fmt.Errorf("%s is slice %s, and %s is slice %s: all slices must have the same N in --slice I/N", first.Dir, first.Slice, in.Dir, in.Slice)
		}
	}
	for i := range all {
		switch in := &all[i]; {
		case i == 0 || in.Slice != all[i-1].Slice:
			in.attempt = 1
		case in.Started.Equal(all[i-1].Started):
			in.attempt, in.IsCopy = all[i-1].attempt, true
		default:
			in.attempt = all[i-1].attempt + 1
		}
	}
	return &Set{Kind: first.Kind, Count: first.Slice.Count, Inputs: all, uses: map[string]use{}, unfinished: map[results.Slice]Input{}}, nil
}

// Command returns the command that runs a slice, or the whole work for the zero slice.
func (s *Set) Command(slice results.Slice) []string { return slice.Command(s.Inputs[0].Command) }

// A Property is something in which all slices must agree, such as a field of the scenario.
type Property struct {
	Name, Value string
	// Relative is optional. It is Value with paths that start at the slice's working directory. Slices from different
	// checkouts can be merged if they agree in either form.
	Relative string
}

// Portable returns the form of the value that does not depend on where the checkout is.
func (p Property) Portable() string { return cmp.Or(p.Relative, p.Value) }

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
		if differences := Differences(want, relocate(got, want)); differences != "" {
			if s.Kind == Scorecard { // it records only digests of its scenarios
				differences += DescribeCommands(s.Inputs[0].Command, in.Command)
			}
			return exit.BadInput(fmt.Errorf("%s and %s are slices of different %s, which cannot be merged: %s", s.Inputs[0].Dir, in.Dir, what, differences))
		}
	}
	for _, p := range want {
		s.identity = append(s.identity, Property{Name: p.Name, Value: p.Portable()})
	}
	return nil
}

// relocate returns got, but with the property from want wherever the two differ only in the location of the checkout.
func relocate(got, want []Property) []Property {
	got = slices.Clone(got)
	for i, p := range got {
		same := func(w Property) bool { return w.Name == p.Name && w.Portable() == p.Portable() }
		if at := slices.IndexFunc(want, same); at >= 0 {
			got[i] = want[at]
		}
	}
	return got
}

// DescribeCommands continues a list of differences with the commands of two slices, unless they are the same.
func DescribeCommands(a, b []string) string {
	a, b = results.Slice{}.Command(a), results.Slice{}.Command(b)
	if slices.Equal(a, b) {
		return ""
	}
	return fmt.Sprintf("; the commands are %s against %s", humanize.ShellWords(a...), humanize.ShellWords(b...))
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
		case len(one) > longest || len(other) > longest || strings.Contains(one+other, "\n"):
			lines = append(lines, fmt.Sprintf("%s has %q against %q", name, excerpt(one, other, longest), excerpt(other, one, longest)))
		default:
			lines = append(lines, fmt.Sprintf("%s is %s against %s", name, cmp.Or(one, "absent"), cmp.Or(other, "absent")))
		}
	}
	return humanize.Some(lines, most)
}

// excerpt returns up to size characters of a text, around its first difference from another.
func excerpt(text, other string, size int) string {
	own, others := []rune(text), []rune(other)
	at := 0
	for at < min(len(own), len(others)) && own[at] == others[at] {
		at++
	}
	return string(own[max(0, at-size/2):min(len(own), at+size/2)])
}

// Build returns the properties that identify a build of nines. The ID of the binary counts only if no version
// identifies its sources, because it also differs between compiler flags and CPU architectures.
func Build(v results.Versions) []Property {
	all := []Property{
		{Name: "the version", Value: v.Nines},
		{Name: "the revision", Value: v.Revision},
		{Name: "uncommitted changes", Value: strconv.FormatBool(v.Modified)},
		{Name: "Go", Value: v.Go},
	}
	const unversioned = "(devel)"
	isReleased := v.Nines != unversioned && !v.Modified && !slices.Contains(slices.Collect(maps.Values(v.Modules)), unversioned)
	for _, module := range slices.Sorted(maps.Keys(v.Modules)) {
		if module != buildid.Module || !isReleased {
			all = append(all, Property{Name: module, Value: v.Modules[module]})
		}
	}
	return all
}

func (s *Set) digest() string {
	return fmt.Sprintf("%.16x", sha256.Sum256(fmt.Appendf(nil, "%s %d %q", s.Kind, s.Count, s.identity)))
}
