package scenario

import (
	"fmt"
	"strings"
	"testing"

	"nines/testbed/support/golden"
)

// A system runs only at the cluster sizes that it lists, and is validated only for those.
func TestSizes(t *testing.T) {
	cat := fakeCatalog()
	for i := range cat.Systems {
		if e := &cat.Systems[i]; e.Name == "hashiraft" {
			e.Check = func(_ map[string]string, nodes int) error {
				if nodes != 5 {
					return fmt.Errorf("wants 5 nodes, not %d", nodes)
				}
				return nil
			}
		}
	}
	const file = `
systems: [{system: single, nodes: 1}, {system: etcdraft, nodes: [1, 2]}, {system: hashiraft, nodes: [5]}]
matrix: {nodes: [1, 2, 5]}
faults:
  - {at: 1s, for: 1s, fault: kill(with-leader(1))}
  - {at: 3s, for: 1s, fault: kill(without-leader(4))}
`
	s, err := Parse("f.yaml", []byte(file), cat)
	if err != nil {
		t.Fatal(err)
	}
	if s, err = Parse("effective.yaml", reparse(t, s), cat); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, c := range s.Cells() {
		for _, y := range c.Cast() {
			got = append(got, fmt.Sprintf("%s/%d", y.Label, c.Nodes))
		}
	}
	if want := "single/1 etcdraft/1 etcdraft/2 hashiraft/5"; strings.Join(got, " ") != want {
		t.Errorf("cast %v, want %s", got, want)
	}
}

// Steps that use with-leader or without-leader may need more nodes than the cluster has, unless all of
// them do.
func TestTooManyNodes(t *testing.T) {
	messages := golden.Open(t)
	step := func(faults ...string) string {
		file := "systems: etcdraft\nfaults:\n"
		for i, f := range faults {
			file += fmt.Sprintf("  - {at: %ds, for: 1s, fault: %s}\n", 1+2*i, f)
		}
		return file
	}
	for _, c := range []struct{ file, mentions string }{
		{step("kill(with-leader(3))", "kill(with-leader(4))"), ""},
		{step("kill(with-leader(4))"), "f.yaml:3:30 faults[0].fault"},
		{step("kill(with-leader(1))", "kill(random(4))"), "f.yaml:4:30 faults[1].fault"},
		{"systems: [{system: etcdraft, nodes: [5]}]\nmatrix: {nodes: [3, 5]}",
			"f.yaml:1:10 systems"},
		{"systems: [{system: etcdraft, nodes: [5]}]",
			"f.yaml:1:10 systems"},
		{"systems: [{system: etcdraft, nodes: [0]}]", "f.yaml:1:38 systems[0].nodes[0]"},
	} {
		_, err := Parse("f.yaml", []byte(c.file), fakeCatalog())
		golden.ErrorIf(t, messages, c.file, err, c.mentions != "")
		golden.Values(t, fmt.Sprint(err), c.mentions)
	}
}

// A file for five nodes also runs with three, without the faults that need more, and its written form
// parses again.
func TestRecall(t *testing.T) {
	const file = "systems: etcdraft\nnodes: 5\nfaults:\n  - {at: 1s, for: 1s, fault: quorum-loss(follower)}\n  - {at: 3s, for: 1s, fault: kill(leader)}\n"
	s, err := Parse("f.yaml", []byte(file), fakeCatalog(), Set{Path: "nodes", Value: "3"})
	if err != nil {
		t.Fatal(err)
	}
	text, err := s.YAML()
	if err != nil {
		t.Fatal(err)
	}
	if again, err := Recall("manifest", text, fakeCatalog()); err != nil || len(again.Faults) != 2 {
		t.Errorf("recalled as %+v: %v", again, err)
	}
	if _, err := Parse("f.yaml", text, fakeCatalog()); err == nil {
		t.Error("a file that asks three nodes for what takes five passes")
	}
}
