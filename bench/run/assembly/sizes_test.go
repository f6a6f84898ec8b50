package assembly

import (
	"slices"
	"strings"
	"testing"

	"nines/bench/scenario"
)

func clusterSizes(s *scenario.Scenario) (sizes []int) {
	for _, p := range List(s) {
		sizes = append(sizes, NodesOf(p.Scenario, p.System))
	}
	return sizes
}

func TestStatedSizeIsUsedOrRefused(t *testing.T) {
	t.Parallel()
	three := []scenario.Set{{Path: "nodes", Value: "3"}}
	for _, c := range []struct {
		text    string
		sets    []scenario.Set
		want    []int // nil if it is refused
		warning string
	}{
		{text: "{systems: [raft, 2pc-raft]}", want: []int{3, 9}},
		{text: "{systems: [raft, 2pc-raft], nodes: 3}", want: []int{3, 3}},
		{text: "{systems: [2pc-raft]}", sets: three, want: []int{3}},
		{text: "{systems: [2pc-raft], matrix: {nodes: [3, 6]}}", want: []int{3, 6}},
		{text: "{systems: [2pc-raft], nodes: 3, matrix: {nodes: [6, 3]}}", want: []int{6, 3}},
		{text: "{systems: [2pc-raft], matrix: {load.rate: [5, 6]}}", want: []int{9, 9}},
		{text: "{systems: [2pc-raft], matrix: {load.rate: [5, 6]}}", sets: three, want: []int{3, 3}},
		{text: "{systems: [redis-cluster]}", sets: three},
		{text: "{systems: [redis-cluster], matrix: {nodes: [3, 6]}}"},
		{text: "{systems: [etcd, redis-cluster], nodes: 3}", want: []int{3, 6}, warning: "default of 6 nodes"},
		{text: "{systems: [single]}", sets: three, want: []int{1}, warning: "fixed size"},
		{text: "{systems: [single, raft], matrix: {nodes: [1, 3]}}", want: []int{1, 1, 1, 3}, warning: "always has 1 node"},
		{text: "{systems: [redis], timing: {election: 1s}}", want: []int{3}, warning: "timing.election"},
		{text: "{systems: [etcd], batch: {max_entries: 1024}}", want: []int{3}, warning: "batch"},
	} {
		cat := CatalogOfAnyMachine()
		cat.IgnoredDefaults = IgnoredDefaults
		s, err := scenario.Parse("my.yaml", []byte(c.text), cat, c.sets...)
		if (err != nil) != (c.want == nil) {
			t.Errorf("%s %v: %v, want the sizes %v", c.text, c.sets, err, c.want)
		}
		if err != nil {
			continue
		}
		warnings := strings.Join(Warnings(s), "\n")
		if got := clusterSizes(s); !slices.Equal(got, c.want) || !strings.Contains(warnings, c.warning) || c.warning == "" && warnings != "" {
			t.Errorf("%s %v: sizes %v with warnings %q, want %v with %q", c.text, c.sets, got, warnings, c.want, c.warning)
		}
		// Trials read the recorded text, and users run it as a file.
		recorded, err := s.YAML()
		if err != nil {
			t.Fatal(err)
		}
		for _, read := range []func(string, []byte, scenario.Catalog, ...scenario.Set) (*scenario.Scenario, error){scenario.Recall, scenario.Parse} {
			if again, err := read("my.yaml", recorded, cat); err != nil || !slices.Equal(clusterSizes(again), c.want) {
				t.Errorf("%s %v: the record has other sizes than %v: %v\n%s", c.text, c.sets, c.want, err, recorded)
			}
		}
	}
}

// Earlier releases recorded nodes: 3 whether it was stated or not, and built-in scenarios have it for their own systems.
func TestSizeThatNobodyStated(t *testing.T) {
	t.Parallel()
	cat := CatalogOfAnyMachine()
	for text, want := range map[string][]int{
		"{systems: [2pc-raft], nodes: 3}":                               {9},
		"{systems: [redis-cluster], nodes: 3, matrix: {nodes: [3, 8]}}": {6, 8},
	} {
		if s, err := scenario.Recall("run.json", []byte(text), cat); err != nil || !slices.Equal(clusterSizes(s), want) {
			t.Errorf("%s does not have the sizes %v: %v", text, want, err)
		}
	}
	file, data, err := scenario.Open("quickstart")
	if err != nil {
		t.Fatal(err)
	}
	s, err := scenario.Parse(file, data, cat, scenario.Set{Path: "systems", Value: "[2pc-raft]"})
	if err != nil || !slices.Equal(clusterSizes(s), []int{9}) {
		t.Errorf("quickstart does not run 2pc-raft on 9 nodes: %v", err)
	}
}
