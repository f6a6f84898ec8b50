package tree

import (
	"fmt"
	"strings"
	"testing"

	yaml "go.yaml.in/yaml/v4"

	"nines/testbed/support/golden"
)

// Different spellings of the same content give the same tree.
func TestParse(t *testing.T) {
	const want = "a:\n  b: 1\n  c: 2\n"
	for name, text := range map[string]string{
		"plain":               want,
		"a document's start":  "%YAML 1.2\n---\n" + want + "...\n",
		"comments":            "# one\n\na: # two\n  b: 1\n\n  # three\n  c: 2\n",
		"other line ends":     strings.ReplaceAll(want, "\n", "\r\n"),
		"no-break spaces":     "a:\n  b:\u00a01\n  c:\u00a02\n",
		"trailing blanks":     "a:  \n  b: 1 \n  c: 2\t\n",
		"merged":              "x-base: &base {b: 1, c: 3}\na: {<<: *base, c: 2}\n",
		"merged from several": "x-one: &one {b: 1}\nx-two: &two {b: 3, c: 2}\na:\n  <<: [*one, *two]\n",
		"in braces":           "{a: {b: 1, c: 2}}",
	} {
		root, err := Parse("f", []byte(text))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		var got struct{ A struct{ B, C int } }
		if err := root.Decode(&got); err != nil || got.A.B != 1 || got.A.C != 2 || len(root.Content) != 2 {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
	for _, nothing := range []string{"", "\n", "# comment\n", "---\n"} {
		if root, err := Parse("f", []byte(nothing)); err != nil || root != nil && root.Tag != "!!null" {
			t.Errorf("%q: %+v, %v", nothing, root, err)
		}
	}
}

func TestRefused(t *testing.T) {
	messages := golden.Open(t)
	for text, mentions := range map[string]string{
		"a:\n\tb: 1\n":       "f:2:1",
		"a:\n  b: 1\n\tc: 2": "f:3:1",
		"a: 1\n---\nb: 2\n":  "",
		"a: [1\nb: 2\n":      "",
	} {
		_, err := Parse("f", []byte(text))
		golden.Error(t, messages, text, err, mentions)
	}
}

// Exponentially nested merges are rejected.
func TestEndlessMerges(t *testing.T) {
	messages := golden.Open(t)
	text := "a0: &a0 {x: 1}\n"
	for i := 1; i < 3000; i++ {
		text += fmt.Sprintf("a%d: &a%d {<<: [*a%d, *a%d], k%d: 1}\n", i, i, i-1, i-1, i)
	}
	_, err := Parse("f", []byte(text))
	golden.Error(t, messages, "error", err, "100000")
}

// A mapping may merge itself, and a merge key may refer to something that is not a mapping.
func TestStrangeMerges(t *testing.T) {
	for _, text := range []string{"a: &a\n  <<: *a\n  b: 1\n", "a: {<<: 5, b: 1}\n"} {
		root, err := Parse("f", []byte(text))
		if err != nil {
			t.Errorf("%q: %v", text, err)
			continue
		}
		a := Resolve(root.Content[1])
		if last := a.Content[len(a.Content)-1]; a.Kind != yaml.MappingNode || last.Value != "1" && a.Content[1].Value != "1" {
			t.Errorf("%q: %+v", text, a)
		}
	}
}

// TestCopy checks that changing a copy changes neither the tree nor the targets of its aliases.
func TestCopy(t *testing.T) {
	root, err := Parse("f", []byte("a: &a {b: 1}\nc: [*a, *a]\n"))
	if err != nil {
		t.Fatal(err)
	}
	c := Copy(root)
	list := c.Content[3]
	if list.Content[0].Alias != c.Content[1] || list.Content[1].Alias != c.Content[1] {
		t.Error("the aliases of a copy stand for something else")
	}
	Resolve(list.Content[0]).Content[1].Value = "2"
	var got struct {
		A struct{ B int }
		C []struct{ B int }
	}
	if err := root.Decode(&got); err != nil || got.A.B != 1 || got.C[1].B != 1 {
		t.Errorf("%+v, %v", got, err)
	}
}
