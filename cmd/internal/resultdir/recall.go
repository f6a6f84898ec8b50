package resultdir

import (
	"fmt"
	"slices"
	"strings"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/exit"
	"nines/internal/redact"
	"nines/results"
)

// Recall rebuilds the plan of a trial from the manifest of its run. The trial is either planned by the
// scenario or was added during the run, with its own overrides. Its scenario has the real secrets, while
// its name, label and variant come from the redacted scenario.
func Recall(run *results.Run, name string, secrets *redact.Secrets, outside ...scenario.SystemEntry) (assembly.Trial, error) {
	m := run.Manifest()
	wrap := func(err error) error {
		return fmt.Errorf("the scenario in %s: %w", run.Path(results.ManifestFile), err)
	}
	revealed, err := secrets.RevealScenario([]byte(m.Scenario))
	if err != nil {
		return assembly.Trial{}, exit.BadInput(wrap(err))
	}
	if i := slices.IndexFunc(m.Trials, func(e results.Entry) bool { return e.Trial == name && e.Set != nil }); i >= 0 {
		return AddedTrial(string(revealed), m.Trials[i], outside...)
	}
	s, err := scenario.Recall(results.ManifestFile, []byte(m.Scenario), assembly.Catalog(outside...))
	if err != nil {
		return assembly.Trial{}, wrap(err)
	}
	plan := assembly.Plan(s)
	if string(revealed) != m.Scenario {
		if s, err = scenario.Recall(results.ManifestFile, revealed, assembly.Catalog(outside...)); err != nil {
			return assembly.Trial{}, wrap(err)
		}
		for i, p := range assembly.Plan(s) {
			plan[i].Scenario, plan[i].System = p.Scenario, p.System
		}
	}
	return FindTrial(plan, run.Dir(), name)
}

// AddedTrial builds a trial that was added during a run, by applying the entry's overrides to the
// scenario text.
func AddedTrial(text string, e results.Entry, outside ...scenario.SystemEntry) (assembly.Trial, error) {
	var sets []scenario.Set
	for _, v := range e.Set {
		sets = append(sets, scenario.Set{Path: v.Name, Value: v.Value})
	}
	s, err := scenario.Recall(results.ManifestFile, []byte(text), assembly.Catalog(outside...), sets...)
	if err != nil {
		return assembly.Trial{}, fmt.Errorf("the scenario of trial %s: %w", e.Trial, err)
	}
	label := strings.TrimSuffix(e.System, VariantSuffix(e.Variant))
	i := slices.IndexFunc(s.Systems, func(y scenario.System) bool { return y.Label == label })
	if i < 0 {
		return assembly.Trial{}, exit.BadInput(fmt.Errorf("trial %s is of the system %q, which the scenario does not have", e.Trial, label))
	}
	return assembly.Trial{Name: e.Trial, Label: e.System, Scenario: s, System: s.Systems[i], Variant: e.Variant, Repeat: e.Repeat, Part: 1}, nil
}

// VariantSuffix returns what a variant appends to the label of a system.
func VariantSuffix(variant []results.Variable) (suffix string) {
	for _, v := range variant {
		suffix += "," + v.Name + "=" + v.Value
	}
	return suffix
}

// FindTrial returns the named trial of a plan. If the name is that of a continuation, the preceding
// parts must be in the run directory.
func FindTrial(todo []assembly.Trial, dir, name string) (assembly.Trial, error) {
	for _, p := range todo {
		for is := p.Name == name || strings.HasPrefix(name, p.Name+"."); is; {
			if p.Name == name {
				return p, nil
			}
			r, err := results.ReadTrial(TrialPath(dir, p.Name))
			if err != nil {
				return assembly.Trial{}, err
			}
			p, is = p.Rest(&r.Facts)
		}
	}
	return assembly.Trial{}, exit.BadInput(fmt.Errorf("%s has no trial %q", dir, name))
}
