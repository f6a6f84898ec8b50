// Package gotest runs benchmarks and fault searches from go test, for packages benchtest and servicetest. It must
// import no real server and no host but the in-process one, because every user of those packages would download them.
package gotest

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"nines/bench/explore"
	"nines/bench/run/setup"
	"nines/bench/scenario"
)

// overridesVar is the environment variable that overrides fields of the scenario.
const overridesVar = "NINES_SET"

// A Suite is a scenario and the systems that it can name.
type Suite struct {
	Systems  setup.Systems
	Scenario string         // the text of a scenario file
	Sets     []scenario.Set // fields that are added to it, before those of NINES_SET
	// EitherClock lets a test go on in real time if its virtual time sticks, unless the user has set the field time.
	EitherClock bool
	// Check, if set, can refuse the scenario of a sub-benchmark.
	Check func(*scenario.Scenario) error
}

// explainUnknown adds to the error of a scenario that may name a real server or its host.
func explainUnknown(err error) error {
	if err != nil && (strings.Contains(err.Error(), "unknown system") || strings.Contains(err.Error(), "unknown host")) {
		return fmt.Errorf("%w\n%w", err, errElsewhere)
	}
	return err
}

var errElsewhere = errors.New("a Go test runs the nodes and the load in its own process: for real servers, other hosts or load agents, use nines run or nines explore")

// A benchCase is a sub-benchmark: one system in one cell of the matrix.
type benchCase struct {
	name    string
	systems setup.Systems
	first   setup.Trial
	done    int // the number of trials so far, over all repetitions of -count
}

// plan returns the sub-benchmarks of a scenario, system by system.
func (u Suite) plan(overrideList string) ([]*benchCase, error) {
	catalog := explore.InProcess(u.Systems).Catalog
	sets, err := parseOverrides(overrideList)
	if err != nil {
		return nil, err
	}
	parse := func(label string) (*scenario.Scenario, error) {
		return scenario.Parse("scenario", []byte(u.Scenario), catalog, slices.Concat(u.Sets, sets.of(label))...)
	}
	common, err := parse("")
	if err != nil {
		return nil, explainUnknown(err)
	}
	var cases []*benchCase
	for _, label := range labels(common) {
		s, err := parse(label)
		if err != nil {
			return nil, err
		}
		for _, t := range setup.List(s) {
			if t.Repeat > 1 || t.System.Label != label {
				continue
			}
			c, err := u.newCase(t, s.Matrix)
			if err != nil {
				return nil, fmt.Errorf("system %s: %w", label, err)
			}
			cases = append(cases, c)
		}
	}
	// A benchmark may call Run with several scenarios, so a built-in system need not be in this one.
	known := slices.Concat(u.Systems.Names(), setup.ServerNames(), labels(common))
	for _, o := range sets {
		if o.system != "" && !slices.Contains(known, o.system) {
			return nil, fmt.Errorf("%s: unknown system %q: the scenario has %s", overridesVar, o.system, strings.Join(labels(common), ", "))
		}
	}
	return cases, nil
}

// labels returns the labels of the systems in all cells of the scenario.
func labels(s *scenario.Scenario) (all []string) {
	for _, t := range setup.List(s) {
		if !slices.Contains(all, t.System.Label) {
			all = append(all, t.System.Label)
		}
	}
	return all
}

func (u Suite) newCase(t setup.Trial, axes []scenario.Axis) (*benchCase, error) {
	if t.Scenario.Load.Agents > 0 {
		return nil, errElsewhere
	}
	if u.Check != nil {
		if err := u.Check(t.Scenario); err != nil {
			return nil, err
		}
	}
	c := &benchCase{name: "system=" + t.System.Label, systems: u.Systems, first: t}
	for i, v := range t.Variant {
		if axes[i].Path == "workload.name" {
			v.Name = "workload"
		}
		c.name += "/" + v.Name + "=" + strings.NewReplacer(", ", ",", "/", "_").Replace(v.Value)
	}
	if _, err := u.Systems.Specify(t); err != nil {
		return nil, err
	}
	return c, nil
}

// An override sets a field of the scenario for one system, or for all if system is empty.
type override struct {
	system string
	scenario.Set
}

type overrides []override

// parseOverrides reads a list such as "nodes=5; paxos:timing.election=2s".
func parseOverrides(text string) (all overrides, err error) {
	for item := range strings.SplitSeq(text, ";") {
		if item = strings.TrimSpace(item); item == "" {
			continue
		}
		var o override
		if system, rest, ok := strings.Cut(item, ":"); ok && !strings.Contains(system, "=") {
			o.system, item = system, strings.TrimSpace(rest)
		}
		if o.Set, err = scenario.ParseSet(item); err != nil {
			return nil, fmt.Errorf("%s: %w", overridesVar, err)
		}
		all = append(all, o)
	}
	return all, nil
}

// of returns the overrides that apply to a system.
func (all overrides) of(label string) (sets []scenario.Set) {
	for _, o := range all {
		if o.system == "" || o.system == label {
			sets = append(sets, o.Set)
		}
	}
	return sets
}
