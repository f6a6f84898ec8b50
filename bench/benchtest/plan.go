package benchtest

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"nines/adapters"
	"nines/adapters/host/inproc"
	"nines/bench"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/internal/commands/preflight"
	"nines/internal/run/assembly"
	"nines/results"
)

// overridesVar is the environment variable that overrides fields of the scenario.
const overridesVar = "NINES_SET"

// A benchCase is a sub-benchmark: one system in one cell of the matrix.
type benchCase struct {
	name    string
	system  adapters.System
	sharded bool
	first   assembly.Trial
	done    int // the number of trials so far, over all repetitions of -count
}

// plan returns the sub-benchmarks of a scenario, system by system.
func plan(text, overrideList string, own []System) ([]*benchCase, error) {
	extra, err := adapt(own)
	if err != nil {
		return nil, err
	}
	catalog := preflight.Catalog(extra...)
	sets, err := parseOverrides(overrideList)
	if err != nil {
		return nil, err
	}
	parse := func(label string) (*scenario.Scenario, error) {
		return scenario.Parse("scenario", []byte(text), catalog, sets.of(label)...)
	}
	common, err := parse("")
	if err != nil {
		return nil, err
	}
	var cases []*benchCase
	for _, label := range labels(common) {
		s, err := parse(label)
		if err != nil {
			return nil, err
		}
		for _, t := range assembly.List(s) {
			if t.Repeat > 1 || t.System.Label != label {
				continue
			}
			c, err := newCase(t, s.Matrix, extra)
			if err != nil {
				return nil, fmt.Errorf("system %s: %w", label, err)
			}
			cases = append(cases, c)
		}
	}
	// A benchmark may call Run with several scenarios, so a built-in system need not be in this one.
	for _, o := range sets {
		if _, err := adapters.Lookup(o.system); o.system != "" && err != nil && !slices.Contains(labels(common), o.system) {
			return nil, fmt.Errorf("%s: unknown system %q: the scenario has %s", overridesVar, o.system, strings.Join(labels(common), ", "))
		}
	}
	return cases, nil
}

// labels returns the labels of the systems in all cells of the scenario.
func labels(s *scenario.Scenario) (all []string) {
	for _, t := range assembly.List(s) {
		if !slices.Contains(all, t.System.Label) {
			all = append(all, t.System.Label)
		}
	}
	return all
}

func newCase(t assembly.Trial, axes []scenario.Axis, extra []adapters.System) (*benchCase, error) {
	if t.Host().Name != assembly.Hosts()[0].Name || t.Scenario.Load.Agents > 0 {
		return nil, errors.New("a benchmark runs the nodes and the load in its own process: for real servers, other hosts or load agents, use nines run and its bench.txt")
	}
	c := &benchCase{name: "system=" + t.System.Label, first: t}
	for i, v := range t.Variant {
		if axes[i].Path == "workload.name" {
			v.Name = "workload"
		}
		c.name += "/" + v.Name + "=" + strings.NewReplacer(", ", ",", "/", "_").Replace(v.Value)
	}
	var err error
	if i := slices.IndexFunc(extra, func(s adapters.System) bool { return s.Name == t.System.Name }); i >= 0 {
		c.system = extra[i]
	} else if c.system, err = adapters.Lookup(t.System.Name); err != nil {
		return nil, err
	}
	x, err := assembly.SpecifyWith(t, c.system)
	if err != nil {
		return nil, err
	}
	c.sharded = x.Ready.Guarantees.Partitioned
	return c, nil
}

// adapt converts the caller's systems to rows of the registry.
func adapt(own []System) (all []adapters.System, err error) {
	for i, s := range own {
		_, unknown := adapters.Lookup(s.Name)
		switch {
		case s.Name == "" || s.Open == nil:
			return nil, fmt.Errorf("system %q needs both a Name and an Open function", s.Name)
		case unknown == nil || slices.ContainsFunc(own[:i], func(o System) bool { return o.Name == s.Name }):
			return nil, fmt.Errorf("the name %q belongs to another system: choose a different one", s.Name)
		}
		prepared := adapters.Prepared{
			Guarantees: results.Guarantees{Reads: "linearizable", Durability: "the kill of every node at once", Replicated: true, Txns: "strict-serializable"},
			Start:      func(cfg inproc.Config) (bench.Cluster, error) { return inproc.Start(cfg, s.Open) },
		}
		all = append(all, adapters.System{
			Name:    s.Name,
			Caps:    inproc.Caps &^ chaos.CanPoint,
			Prepare: func(map[string]string) (adapters.Prepared, error) { return prepared, nil },
		})
	}
	return all, nil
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
