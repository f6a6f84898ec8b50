// Package tree parses one YAML document into a tree of nodes. It expands merge keys (<<), and drops
// top-level fields whose names begin with x-, which exist only to hold anchors.
package tree

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	yaml "go.yaml.in/yaml/v4"

	"nines/internal/table"
)

// Parse parses a file that holds one document. The root is nil if the file is empty. The error is a
// [*table.Problem].
func Parse(file string, data []byte) (root *yaml.Node, err error) {
	if bytes.HasPrefix(data, []byte("%YAML 1.2")) { // the parser rejects this version, which makes no difference here
		data = append([]byte("%YAML 1.1"), data[9:]...)
	}
	data = bytes.ReplaceAll(data, []byte(":\u00a0"), []byte(": ")) // text copied from a web page has non-breaking spaces
	var doc yaml.Node
	err = yaml.Load(data, &doc)
	switch {
	case err != nil && !strings.Contains(err.Error(), "no documents"):
		return nil, describeError(file, data, err)
	case err != nil || len(doc.Content) != 1:
		return nil, nil
	}
	root = doc.Content[0]
	if m := (merger{left: maxMergedFields}); !m.merge(root) {
		return nil, &table.Problem{File: file, Text: fmt.Sprintf("merge keys (<<) expand to more than %d fields", maxMergedFields)}
	}
	if root.Kind == yaml.MappingNode {
		dropExtensionFields(root)
	}
	return root, nil
}

// Resolve follows aliases to the node that they refer to.
func Resolve(n *yaml.Node) *yaml.Node {
	for n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	return n
}

// Copy returns a deep copy of a tree.
func Copy(n *yaml.Node) *yaml.Node { return copier{}.copy(Resolve(n)) }

// A copier maps nodes to their copies, so that aliases of one node share its copy.
type copier map[*yaml.Node]*yaml.Node

func (made copier) copy(n *yaml.Node) *yaml.Node {
	if n == nil || made[n] != nil {
		return made[n]
	}
	c := *n
	made[n] = &c
	c.Alias, c.Content = made.copy(n.Alias), make([]*yaml.Node, len(n.Content))
	for i, child := range n.Content {
		c.Content[i] = made.copy(child)
	}
	return &c
}

func describeError(file string, data []byte, err error) error {
	p := &table.Problem{File: file}
	var one *yaml.LoadError
	switch {
	case strings.Contains(err.Error(), "found multiple"):
		p.Text = "the file has several YAML documents: want one, without --- lines"
	case !errors.As(err, &one) || one.Mark.Line == 0:
		p.Text = "not YAML: " + err.Error()
	default:
		p.Line, p.Col, p.Text = one.Mark.Line, one.Mark.Column, "not YAML: "+one.Message
		if at := tabColumn(data, p.Line); at > 0 {
			p.Col, p.Text = at, "the line is indented with a tab: YAML requires spaces"
		}
	}
	return p
}

// tabColumn returns the 1-based column of a tab in the indentation of a line, or 0.
func tabColumn(data []byte, line int) int {
	lines := bytes.Split(data, []byte("\n"))
	if line > len(lines) {
		return 0
	}
	text := lines[line-1]
	return 1 + bytes.IndexByte(text[:len(text)-len(bytes.TrimLeft(text, " \t"))], '\t')
}

// dropExtensionFields removes the top-level fields whose names begin with x-.
func dropExtensionFields(root *yaml.Node) {
	var fields []*yaml.Node
	for i := 0; i+1 < len(root.Content); i += 2 {
		if !strings.HasPrefix(root.Content[i].Value, "x-") {
			fields = append(fields, root.Content[i], root.Content[i+1])
		}
	}
	root.Content = fields
}

// maxMergedFields limits the number of merged fields, because each level of nesting can double it.
const maxMergedFields = 100_000

// A merger expands merge keys within a budget of fields.
type merger struct{ left int }

// merge replaces each merge key by the fields that it refers to, except those that the mapping has
// itself (https://yaml.org/type/merge.html). It returns false if the budget is exhausted.
func (m *merger) merge(n *yaml.Node) bool {
	for _, c := range n.Content {
		if !m.merge(c) {
			return false
		}
	}
	if n.Kind != yaml.MappingNode {
		return true
	}
	own := map[string]bool{}
	var fields, taken []*yaml.Node
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], Resolve(n.Content[i+1])
		switch {
		case key.Value != "<<" || key.Style != 0:
			own[key.Value] = true
			fields = append(fields, key, n.Content[i+1])
		case value.Kind == yaml.SequenceNode:
			taken = append(taken, value.Content...)
		default:
			taken = append(taken, value)
		}
	}
	for _, from := range taken {
		if from = Resolve(from); from.Kind != yaml.MappingNode {
			return true // leave << in place, so that it is reported as an unknown field
		}
		m.left -= len(from.Content) / 2
		for i := 0; i+1 < len(from.Content) && m.left >= 0; i += 2 {
			if key := from.Content[i]; !own[key.Value] {
				own[key.Value] = true
				fields = append(fields, key, from.Content[i+1])
			}
		}
	}
	if taken != nil {
		n.Content = fields
	}
	return m.left >= 0
}
