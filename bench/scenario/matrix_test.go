package scenario

import (
	"fmt"
	"strings"
	"testing"

	"nines/testbed/support/golden"
)

func TestMatrix(t *testing.T) {
	const file = `
systems: [{system: etcdraft, label: a}, single]
matrix:
  nodes: [3, 5]
  load.rate: [100, 4000]
  systems[0].prevote: [false]
  faults:
    - []
    - [{at: 5s, for: 1s, fault: kill(leader)}]
`
	s, err := Parse("f.yaml", []byte(file), fakeCatalog())
	if err != nil {
		t.Fatal(err)
	}
	check := func(s *Scenario) {
		t.Helper()
		var got []string
		for _, c := range s.Cells() {
			got = append(got, fmt.Sprintf("%d %v %d %s %d", c.Nodes, c.Load.Rate, c.Load.MaxInFlight, c.Systems[0].Settings["prevote"], len(c.Faults)))
			if len(c.Cells()) != 1 || len(c.Values) != 4 {
				t.Errorf("a cell has %d cells and %d values", len(c.Cells()), len(c.Values))
			}
		}
		want := `3 100 1000 false 0
3 100 1000 false 1
3 4000 40000 false 0
3 4000 40000 false 1
5 100 1000 false 0
5 100 1000 false 1
5 4000 40000 false 0
5 4000 40000 false 1`
		if strings.Join(got, "\n") != want {
			t.Errorf("cells\n%s\nwant\n%s", strings.Join(got, "\n"), want)
		}
	}
	check(s)
	again, err := Parse("effective.yaml", reparse(t, s), fakeCatalog())
	if err != nil {
		t.Fatal(err)
	}
	check(again)
}

// An override applies to all cells, and removes an axis for the same field.
func TestMatrixUnderOverrides(t *testing.T) {
	messages := golden.Open(t)
	const faults = "faults: [{at: 1s, for: 1s, fault: isolate(leader)}]\n"
	for _, c := range []struct {
		matrix string
		sets   []Set
		want   string // for each cell, its deadline and the duration of its fault, if it has one; empty for an error
	}{
		{"{load.deadline: [1s, 2s]}", []Set{{"warmup", "7s"}}, "1s 1s, 2s 1s"},
		{"{load.deadline: [1s, 2s]}", []Set{{"load.deadline", "3s"}}, "3s 1s"},
		{"{load.deadline: [1s, 2s], 'faults[0].for': [2s, 3s]}", []Set{{"load.deadline", "3s"}}, "3s 2s, 3s 3s"},
		{"{load.deadline: [1s, 2s], 'faults[0].for': [2s, 3s]}", []Set{{"faults", ""}}, "1s, 2s"},
		{"{load.deadline: [1s, 2s], 'faults[0].for': [2s, 3s]}", []Set{{"faults[0]", "{at: 1s, for: 4s, fault: isolate(leader)}"}}, "1s 4s, 2s 4s"},
		{"{load.deadline: [1s, 2s]}", []Set{{"load.deadline", "3s"}, {"matrix", "{load.deadline: [4s, 5s]}"}}, "4s 1s, 5s 1s"},
		{"{nodes: [3, 5]}", []Set{{"matrix", ""}}, "100ms 1s"},
		{"{together: [{load.deadline: 1s, nodes: 3}, {load.deadline: 2s, nodes: 5}]}", []Set{{"nodes", "3"}},
			""},
	} {
		s, err := Parse("f.yaml", []byte("systems: etcdraft\n"+faults+"matrix: "+c.matrix), fakeCatalog(), c.sets...)
		golden.ErrorIf(t, messages, fmt.Sprint(c.matrix, " with ", c.sets), err, c.want == "")
		if err != nil {
			continue
		}
		var cells []string
		for _, cell := range s.Cells() {
			text := cell.Load.Deadline.String()
			for _, f := range cell.Faults {
				text += " " + f.For.String()
			}
			cells = append(cells, text)
		}
		if got := strings.Join(cells, ", "); got != c.want {
			t.Errorf("%s with %v:\n got %s\nwant %s", c.matrix, c.sets, got, c.want)
		}
	}
}

// A fault that no system supports is n/a if any cell has a supported fault. Otherwise the scenario is
// rejected, as is one with an invalid fault.
func TestUnsupportedFaults(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		faults  string
		refused bool
	}{
		{"matrix: {'faults[0].fault': [isolate(leader), io-error(leader)]}\nfaults: [{at: 1s, for: 1s, fault: io-error(leader)}]", false},
		{"faults: [{at: 1s, for: 1s, fault: io-error(leader)}, {at: 3s, for: 1s, fault: isolate(leader)}]", false},
		{"faults: [{at: 1s, for: 1s, fault: io-error(leader)}]", true},
		{
			"matrix: {'faults[0].fault': [io-error(all), io-error(leader)]}\nfaults: [{at: 1s, for: 1s, fault: isolate(leader)}]",
			true,
		},
		{"matrix: {'faults[0].fault': [isolate(leader), ring()]}\nfaults: [{at: 1s, for: 1s, fault: isolate(leader)}]", false},
		{"matrix: {'faults[0].fault': [isolate(leader), isolate(n9)]}\nfaults: [{at: 1s, for: 1s, fault: isolate(leader)}]", true},
	} {
		s, err := Parse("f.yaml", []byte("systems: etcdraft\nhost: process\nnodes: 3\n"+c.faults), fakeCatalog())
		golden.ErrorIf(t, messages, c.faults, err, c.refused)
		if err == nil && len(s.Matrix) > 0 && len(s.Cells()) != 2 {
			t.Errorf("%s: %d cells", c.faults, len(s.Cells()))
		}
	}
}

func TestAxisName(t *testing.T) {
	for path, want := range map[string]string{"nodes": "nodes", "load.rate": "rate", "faults[0].for": "for"} {
		if got := (Axis{Path: path}).Name(); got != want {
			t.Errorf("%s is called %s, want %s", path, got, want)
		}
	}
}

// A text reads the same in its field, in a matrix, in the record of that matrix, and after --set.
func TestTextIsParsedOnce(t *testing.T) {
	const file = "systems: [etcdraft]\nfaults: [{at: 1s, for: 1s, fault: kill(leader)}]\n"
	const setting = "systems[0].prevote" // the catalog of the tests takes any text
	for _, c := range []struct {
		path, text string
		isSyntax   bool // --set needs quotes around it
	}{
		{"faults[0].fault", `kill(leader) + mark("deploy: v2")`, false},
		{"faults[0].fault", `kill(leader) + mark("deploy #2")`, false},
		{setting, "deploy: v2", false},
		{setting, "- one", false},
		{setting, "&one two", false},
		{setting, "one\ntwo", false},
		{setting, `{"a": 1}`, true},
		{setting, `"one"`, true},
	} {
		want := func(how, file string, sets ...Set) *Scenario {
			t.Helper()
			s, err := Parse("f.yaml", []byte(file), fakeCatalog(), sets...)
			if err != nil {
				t.Fatalf("%q %s: %v", c.text, how, err)
			}
			if cell := s.Cells()[0]; cell.Systems[0].Settings["prevote"] != c.text && cell.Faults[0].Fault.String() != c.text {
				t.Errorf("%q %s: got %q and %v", c.text, how, cell.Systems[0].Settings["prevote"], cell.Faults[0].Fault)
			}
			return s
		}
		if !c.isSyntax {
			want("after --set", file, Set{c.path, c.text})
		}
		want("quoted after --set", file, Set{c.path, fmt.Sprintf("%q", c.text)})
		s := want("in a matrix", file+fmt.Sprintf("matrix: {%q: [%q]}", c.path, c.text))
		want("in a record", string(reparse(t, s)))
	}
	s, err := Parse("f.yaml", []byte(file), fakeCatalog(), Set{"load", "rate: 7"})
	if err != nil || s.Load.Rate != 7 {
		t.Errorf("a mapping without braces: %v", err)
	}
}
