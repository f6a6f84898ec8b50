package scenario

import (
	"reflect"
	"strings"
	"testing"

	"nines/internal/tree"
	"nines/testbed/support/golden"
)

// An embedded scenario parses like a separate file, and its errors have the lines of the enclosing file.
func TestParseNode(t *testing.T) {
	messages := golden.Open(t)
	const text = "name: x\nsystems: [etcdraft]\nload: {rate: 5}\nmatrix: {load.rate: [1, 2], nodes: [3, 5]}\n"
	within := "claims: 1\nscenario:\n  " + strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n  ") + "\n"
	node := func(text string) *Scenario {
		t.Helper()
		root, err := tree.Parse("all.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		for range 2 { // the first call must not modify the tree
			if _, err := ParseNode("all.yaml", root.Content[3], fakeCatalog(), Set{"load.rate", "7"}); err != nil {
				t.Fatal(err)
			}
		}
		s, err := ParseNode("all.yaml", root.Content[3], fakeCatalog())
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	want, err := Parse("x.yaml", []byte(text), fakeCatalog())
	if got := node(within); err != nil || !reflect.DeepEqual(got, want) || len(got.Cells()) != 4 {
		t.Errorf("%v\n%+v\n%+v", err, got, want)
	}
	root, err := tree.Parse("all.yaml", []byte(strings.Replace(within, "rate: 5", "rte: 5", 1)))
	if err != nil {
		t.Fatal(err)
	}
	_, err = ParseNode("all.yaml", root.Content[3], fakeCatalog())
	golden.Error(t, messages, "a typo", err, "all.yaml:5:10 rte")
}
