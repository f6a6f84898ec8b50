package explore

import (
	"fmt"
	"slices"
	"time"

	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/internal/tree"
)

// A Registry resolves the names in the scenarios of a search.
type Registry struct {
	Catalog  scenario.Catalog
	TraitsOf func(setup.Trial) (setup.Traits, error)
}

// InProcess returns the registry of systems that run in this process.
func InProcess(systems setup.Systems) Registry {
	return Registry{Catalog: CheckingThresholds(systems.Catalog(), setup.List, setup.Trial.Outline), TraitsOf: systems.TraitsOf}
}

// Options say what to search.
type Options struct {
	// Scenario has the system, and the values of the fields that Given names. The search leaves those alone.
	Scenario *scenario.Scenario
	System   scenario.System
	Given    []string
	Registry Registry

	// Only replaces the default kinds of fault, Include adds to them, and Exclude removes from them.
	Only, Include, Exclude []string
	// TimeScale, if not 0, replaces the timeout that the system declares or that the search would measure.
	TimeScale time.Duration
	// Volatile means that the nodes keep their state only in memory, whatever they guarantee.
	Volatile bool
	// Plain turns off everything but uniformly random faults. It is the baseline of the benchmarks.
	Plain bool
}

// Placeholders returns the overrides that stand for a search's own fields while the given ones are validated, so
// that a threshold can refer to faults and to lost writes.
func Placeholders(given []string) []scenario.Set {
	sets := []scenario.Set{{Path: "faults", Value: "[" + placeholder.String() + "]"}}
	if !slices.Contains(given, "probes.once") {
		sets = append(sets, scenario.Set{Path: "probes.once", Value: "on"})
	}
	return sets
}

// placeholder is a fault that every system supports.
var placeholder = Fault{At: 2 * time.Second, For: time.Second, Parts: []string{`mark("fault")`}}

// ParseOptions returns the options for the text of a scenario and its overrides, with its first system.
func ParseOptions(text string, sets []scenario.Set, r Registry) (o Options, err error) {
	o.Given = GivenPaths(text, sets)
	if err := CheckGiven(o.Given); err != nil {
		return o, err
	}
	if o.Scenario, err = scenario.Parse("scenario", []byte(text), r.Catalog, append(Placeholders(o.Given), sets...)...); err == nil {
		o.System, o.Registry = o.Scenario.Systems[0], r
	}
	return o, err
}

// GivenPaths returns the fields that the text of a scenario and its overrides set.
func GivenPaths(text string, sets []scenario.Set) (paths []string) {
	if root, err := tree.Parse("scenario", []byte(text)); err == nil && root != nil { // scenario.Parse reports an error
		for i := 0; i+1 < len(root.Content); i += 2 {
			section, value := root.Content[i].Value, tree.Resolve(root.Content[i+1])
			if value.ShortTag() != "!!map" {
				paths = append(paths, section)
			}
			for j := 0; value.ShortTag() == "!!map" && j < len(value.Content); j += 2 {
				paths = append(paths, section+"."+value.Content[j].Value)
			}
		}
	}
	for _, set := range sets {
		paths = append(paths, set.Path)
	}
	return paths
}

// IsGiven reports whether one of the given paths is the field, or is above or below it.
func IsGiven(paths []string, field string) bool {
	return slices.ContainsFunc(paths, func(path string) bool { return within(path, field) || within(field, path) })
}

// CheckGiven refuses the fields that a user cannot set.
func CheckGiven(paths []string) error {
	for _, path := range paths {
		for _, own := range []string{"faults", "duration", "matrix", "repeat"} {
			if within(path, own) {
				return fmt.Errorf("%s cannot be set in a search, which chooses the faults and the length of each trial and runs it once: remove it", own)
			}
		}
		if path == "load.agents" {
			return fmt.Errorf("%s cannot be set in a search, whose loads are light: remove it", path)
		}
	}
	return nil
}
