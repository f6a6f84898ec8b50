package assembly_test

import (
	"fmt"
	"testing"

	"nines/bench/run/assembly"
	"nines/bench/run/registry"
	"nines/bench/scenario"
	"nines/internal/testenv"
)

// TestOverrides checks that every built-in scenario, with other cluster sizes and systems, either works
// or is rejected before the run starts. The trial's process must be able to read the scenario that was
// recorded. With few seeds, each scenario gets a different quarter of the overrides.
func TestOverrides(t *testing.T) {
	t.Parallel()
	catalog := assembly.CatalogOfAnyMachine()
	var sets []scenario.Set
	for nodes := 1; nodes <= 7; nodes++ {
		sets = append(sets, scenario.Set{Path: "nodes", Value: fmt.Sprint(nodes)})
	}
	for _, s := range append(registry.Systems(), registry.Servers()...) {
		sets = append(sets, scenario.Set{Path: "systems", Value: "[" + s.Name + "]"})
	}
	all, err := scenario.List()
	if err != nil {
		t.Fatal(err)
	}
	quarters := testenv.Seeds(1, 4)
	for i, b := range all {
		file, data, err := scenario.Open(b.Name)
		if err != nil {
			t.Fatal(err)
		}
		fine := 0
		for j, set := range sets {
			if fine > 0 && (i+j)%4 >= quarters {
				continue
			}
			given := []scenario.Set{set}
			if b.Name == "pod-failover" { // this scenario needs an existing cluster
				given = []scenario.Set{{Path: "nodes", Value: "1"}, set, {Path: "systems[0].endpoints", Value: "db:1"}, {Path: "systems[0].selector", Value: "app=db"}}
			}
			s, err := scenario.Parse(file, data, catalog, given...)
			if err != nil {
				continue
			}
			fine++
			if err := begins(s, catalog); err != nil {
				t.Errorf("%s with %s: %s: %v", b.Name, set.Path, set.Value, err)
			}
		}
		if fine == 0 {
			t.Errorf("%s can only be had as it is", b.Name)
		}
	}
}

// begins returns the error that would keep a trial of the scenario from starting.
func begins(s *scenario.Scenario, catalog scenario.Catalog) error {
	text, err := s.YAML()
	if err != nil {
		return err
	}
	again, err := scenario.Recall("manifest", text, catalog)
	if err != nil {
		return err
	}
	for _, p := range assembly.Plan(again) {
		if _, err := assembly.Specify(p); err != nil {
			return fmt.Errorf("trial %s: %w", p.Name, err)
		}
	}
	return nil
}
