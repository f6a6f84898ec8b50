package assembly_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/internal/humanize"
)

func TestPlan(t *testing.T) {
	s := parseScenario(t, "{systems: [single, etcdraft, hashiraft], repeat: 20, seed: 5}")
	todo := assembly.Plan(s)
	if len(todo) != 60 || !reflect.DeepEqual(todo, assembly.Plan(s)) {
		t.Fatalf("%d trials, or another plan each time", len(todo))
	}
	firsts := map[string]int{}
	for r := range 20 {
		var names []string
		for _, p := range todo[3*r : 3*r+3] {
			if p.Repeat != r+1 || p.Name != fmt.Sprintf("%s-%d", p.System.Label, p.Repeat) {
				t.Errorf("trial %s of repeat %d in place %d", p.Name, p.Repeat, r+1)
			}
			names = append(names, p.System.Label)
		}
		firsts[names[0]]++
		if slices.Sort(names); !slices.Equal(slices.Compact(names), []string{"etcdraft", "hashiraft", "single"}) {
			t.Errorf("repeat %d: %v", r+1, names)
		}
	}
	if len(firsts) != 3 {
		t.Errorf("only %v ever come first", firsts)
	}
}

// A single pass over a few systems keeps the scenario's order. Matrix cells and repeats are shuffled,
// differently for each repeat and each seed.
func TestPlanOrder(t *testing.T) {
	names := func(text string) (list []string) {
		for _, p := range assembly.Plan(parseScenario(t, text)) {
			list = append(list, p.Name)
		}
		return list
	}
	if got := names("{systems: [single, null, etcdraft]}"); !slices.Equal(got, []string{"single-1", "null-1", "etcdraft-1"}) {
		t.Errorf("a single pass: %v", got)
	}
	const cells = "{systems: [single, etcdraft], matrix: {load.rate: [1, 2, 3, 4, 5]}, seed: %d}"
	one, other := names(fmt.Sprintf(cells, 1)), names(fmt.Sprintf(cells, 2))
	var inOrder []string
	for _, p := range assembly.List(parseScenario(t, fmt.Sprintf(cells, 1))) {
		inOrder = append(inOrder, p.Name)
	}
	if slices.Equal(one, inOrder) || slices.Equal(one, other) {
		t.Errorf("cells of a matrix run in the order\n%v\nand with another seed\n%v", one, other)
	}
	slices.Sort(one)
	slices.Sort(inOrder)
	if !slices.Equal(one, inOrder) {
		t.Errorf("the plan has %v, want %v", one, inOrder)
	}
}

// The trials of a matrix have distinct labels, and differ in the fields that the labels name.
func TestPlanOfMatrix(t *testing.T) {
	s := parseScenario(t, `{systems: [single, etcdraft], repeat: 2, matrix: {load.rate: [10, 20], "faults": [[], [{at: 1s, for: 1s, fault: kill(all)}]]}}`)
	var got []string
	for _, p := range assembly.List(s)[:8] {
		got = append(got, fmt.Sprintf("%s: %v, %s", p.Name, p.Scenario.Load.Rate, humanize.Count(len(p.Scenario.Faults), "fault")))
	}
	want := []string{
		"single,rate=10,faults#1-1: 10, 0 faults", "etcdraft,rate=10,faults#1-1: 10, 0 faults",
		"single,rate=10,faults#2-1: 10, 1 fault",
		"etcdraft,rate=10,faults#2-1: 10, 1 fault",
		"single,rate=20,faults#1-1: 20, 0 faults", "etcdraft,rate=20,faults#1-1: 20, 0 faults",
		"single,rate=20,faults#2-1: 20, 1 fault",
		"etcdraft,rate=20,faults#2-1: 20, 1 fault",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the first repeat is\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	names := make(map[string]bool)
	for _, p := range assembly.Plan(s) {
		names[p.Name] = true
	}
	if len(names) != 16 {
		t.Errorf("%d names of 16 trials", len(names))
	}
}

// parseScenario parses a scenario with the real catalog.
func parseScenario(t *testing.T, text string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse("test.yaml", []byte(text), assembly.Catalog())
	if err != nil {
		t.Fatal(err)
	}
	return s
}
