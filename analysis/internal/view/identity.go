package view

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"nines/results"
)

// An Identity is what a scorecard says about a system besides its name.
type Identity struct {
	Origin  results.Origin
	Changed []string // see [ChangedSettings]
	// Qualifiers are the settings and conditions, in words, without which the name would suggest another system.
	Qualifiers []string
}

// Qualify returns text such as "etcdraft (no-async)".
func (id Identity) Qualify(name string) string {
	if id.Qualifiers == nil {
		return name
	}
	return name + " (" + strings.Join(id.Qualifiers, ", ") + ")"
}

// CompareOrigin orders the reference implementations after all other systems.
func (id Identity) CompareOrigin(other Identity) int {
	rank := map[results.Origin]int{results.Reference: 1}
	return cmp.Compare(rank[id.Origin], rank[other.Origin])
}

// Title is the name of the system in tables and charts.
func (s *Score) Title() string { return s.Qualify(s.Name) }

// Transport returns the [Transport] of the system's trials with faults.
func (s *Score) Transport() string { return Transport(s.Facts()) }

// Time returns the clock of the system's trials with faults, as a scenario names it, or "" if it has none.
func (s *Score) Time() string {
	switch {
	case len(s.Steps.Faults.Trials) == 0:
		return ""
	case s.Facts().Virtual:
		return "virtual"
	}
	return "real"
}

// Facts returns the facts of the system's first trial, which are empty if it has none.
func (s *Score) Facts() *results.Facts {
	if trials := s.Steps.Faults.Trials; len(trials) > 0 {
		return &trials[0].Facts
	}
	return new(results.Facts)
}

// ChangedSettings lists the settings that differ from the system's defaults, as NAME=VALUE, or as NAME if no value
// is recorded.
func ChangedSettings(f *results.Facts) (all []string) {
	for _, name := range f.NonDefault {
		all = append(all, strings.TrimSuffix(name+"="+f.Settings[name], "="))
	}
	return all
}

// identify sets the Identity of the scores.
func identify(scores []Score) {
	var libraries []*results.Facts
	for i := range scores {
		if f := scores[i].Facts(); f.Implementation.Origin == results.Library {
			libraries = append(libraries, f)
		}
	}
	for i := range scores {
		f := scores[i].Facts()
		scores[i].Identity = Identity{Origin: f.Implementation.Origin, Changed: ChangedSettings(f)}
		// A label of its own already tells a variant apart, and the settings of a server can be long paths.
		if scores[i].Name == f.Adapter && f.Host == "inproc" {
			scores[i].Qualifiers = qualifiers(f, libraries)
		}
		scores[i].Qualifiers = append(scores[i].Qualifiers, f.Implementation.Qualifiers...)
		if f.Implementation.OwnFiles {
			scores[i].Qualifiers = append(scores[i].Qualifiers, "own files")
		}
		if leftVirtualTime(f) {
			scores[i].Qualifiers = append(scores[i].Qualifiers, "real time")
		}
	}
}

// leftVirtualTime reports whether a trial with faults ran in real time, although its host has virtual time.
func leftVirtualTime(f *results.Facts) bool { return f.Host == "inproc" && !f.Virtual }

// qualifiers has the changed settings, and the features that a reference implementation lacks beside the libraries.
func qualifiers(f *results.Facts, libraries []*results.Facts) (words []string) {
	for _, name := range slices.Sorted(maps.Keys(f.Settings)) {
		changed := slices.Contains(f.NonDefault, name)
		expected := f.Implementation.Origin == results.Reference &&
			slices.ContainsFunc(libraries, func(l *results.Facts) bool { return l.Settings[name] == "true" })
		switch value := f.Settings[name]; {
		case value == "false" && (changed || expected):
			words = append(words, "no-"+name)
		case value == "true" && changed:
			words = append(words, name)
		case changed:
			words = append(words, name+"="+value)
		}
	}
	return words
}
