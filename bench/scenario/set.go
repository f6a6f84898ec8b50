package scenario

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	yaml "go.yaml.in/yaml/v4"

	"nines/internal/tree"
)

// A Set overrides one field of a scenario file. Path is a path such as load.rate, faults[0].for or
// systems[1].prevote. The index one past the end of a list appends an item. Value is YAML, such as
// [single, etcdraft], and an empty value restores the default. In a new value for systems, the label
// of one of the file's systems selects that system with its settings.
type Set struct{ Path, Value string }

// ParseSet reads path=value.
func ParseSet(text string) (Set, error) {
	path, value, ok := strings.Cut(text, "=")
	if !ok || strings.TrimSpace(path) == "" {
		return Set{}, fmt.Errorf("--set %s: want path=value, such as load.rate=500 or 'faults[0].for=2s'", text)
	}
	return Set{strings.TrimSpace(path), value}, nil
}

// apply modifies the tree before it is decoded, so that overrides are validated like the file.
func (d *decoder) apply(root *yaml.Node, s Set, ofAxis bool) {
	steps, err := splitPath(s.Path)
	if err == nil && !utf8.ValidString(s.Value) { // YAML would write invalid UTF-8 as !!binary, which reads back as another value
		err = fmt.Errorf("%q is not valid UTF-8: want text", s.Value)
	}
	if err == nil {
		err = d.descend(root, steps, s, overrideValue(s.Value, ofAxis))
	}
	if err != nil {
		d.errs = append(d.errs, &Error{File: d.file, Set: s.Path, Text: err.Error()})
	}
}

// splitPath turns faults[0].for into faults, [0], for.
func splitPath(path string) ([]string, error) {
	var steps []string
	for name := range strings.SplitSeq(path, ".") {
		name, indices, _ := strings.Cut(name, "[")
		steps = append(steps, name)
		if name == "" {
			return nil, fmt.Errorf("a name is missing: want a path such as load.rate or faults[0].for")
		}
		for indices != "" {
			index, rest, ok := strings.Cut(indices, "]")
			if n, err := strconv.Atoi(index); !ok || err != nil || n < 0 || rest != "" && rest[0] != '[' {
				return nil, fmt.Errorf("%q is not a list index: want a path such as load.rate or faults[0].for", "["+indices)
			}
			steps = append(steps, "["+index)
			indices = strings.TrimPrefix(rest, "[")
		}
	}
	return steps, nil
}

// descend follows the path from n, creating missing nodes, and stores the value at its end.
func (d *decoder) descend(n *yaml.Node, steps []string, s Set, value *yaml.Node) error {
	slot, err := d.slot(n, steps[0], s)
	if err != nil {
		return err
	}
	if len(steps) == 1 {
		value = d.markOverride(s, value)
		if s.Path == "systems" {
			value = d.selectByLabel(*slot, value)
		}
		*slot = value
		return nil
	}
	d.prepare(slot, steps, s)
	return d.descend(*slot, steps[1:], s, value)
}

// slot returns the location of a field or list item in n.
func (d *decoder) slot(n *yaml.Node, step string, s Set) (**yaml.Node, error) {
	if index, ok := strings.CutPrefix(step, "["); ok {
		i, _ := strconv.Atoi(index)
		switch {
		case n.Kind != yaml.SequenceNode:
			return nil, fmt.Errorf("index [%d] is applied to a value that is not a list", i)
		case i > len(n.Content):
			return nil, fmt.Errorf("index [%d] is out of range for a list of length %d: want at most [%d], which appends an item", i, len(n.Content), len(n.Content))
		case i == len(n.Content):
			n.Content = append(n.Content, d.markOverride(s, nullNode()))
		}
		return &n.Content[i], nil
	}
	if n.Kind != yaml.MappingNode {
		return nil, fmt.Errorf("field %s is applied to a value that is not a mapping", step)
	}
	if slot := fieldSlot(n, step); slot != nil {
		return slot, nil
	}
	n.Content = append(n.Content, d.markOverride(s, textNode(step)), d.markOverride(s, nullNode()))
	return &n.Content[len(n.Content)-1], nil
}

// fieldSlot returns where a mapping stores the value of a field, or nil if n is no mapping or lacks the field.
func fieldSlot(n *yaml.Node, field string) **yaml.Node {
	if n.Kind != yaml.MappingNode {
		return nil
	}
	for i := 0; i+1 < len(n.Content); i += 2 {
		if tree.Resolve(n.Content[i]).Value == field {
			return &n.Content[i+1]
		}
	}
	return nil
}

// lists are the list fields whose single item may be written without brackets and still be indexed.
var lists = []string{"systems", "hosts", "faults", "stage", "schedule", "reported"}

// prepare makes the node in the slot ready for the next step of the path. It copies an alias, so that
// other uses are unaffected, and replaces an empty node with a mapping or a list. An item without
// brackets becomes a list of one, and a bare system name becomes a mapping.
func (d *decoder) prepare(slot **yaml.Node, steps []string, s Set) {
	list := strings.HasPrefix(steps[1], "[")
	if n := *slot; n.Kind == yaml.AliasNode {
		own := *tree.Resolve(n)
		own.Content = append([]*yaml.Node(nil), own.Content...)
		*slot = &own
	}
	switch n := *slot; {
	case isNull(n) && list:
		*slot = d.markOverride(s, &yaml.Node{Kind: yaml.SequenceNode})
	case isNull(n):
		*slot = d.markOverride(s, &yaml.Node{Kind: yaml.MappingNode})
	case n.Kind != yaml.SequenceNode && list && slices.Contains(lists, steps[0]):
		*slot = &yaml.Node{Kind: yaml.SequenceNode, Line: n.Line, Column: n.Column, Content: []*yaml.Node{n}}
	case n.Kind == yaml.ScalarNode && !list && strings.HasPrefix(s.Path, "systems["):
		m := &yaml.Node{Kind: yaml.MappingNode, Line: n.Line, Column: n.Column}
		m.Content = []*yaml.Node{textNode("system"), n}
		*slot = m
	}
}

// overrideValue reads the value of an override, so that a text stays as it was written, even with ": " or " #" in it.
// A text that is also a YAML mapping or list keeps both readings, and its field chooses: see [isText].
//
// Quotes and brackets are syntax in the value of --set. In the value of an axis they may be part of a string, which has
// been parsed with its file, and which a recorded scenario does not tell apart from a mapping or a list.
func overrideValue(text string, ofAxis bool) *yaml.Node {
	n := valueOf(text)
	isSyntax := !ofAxis && n.Style&^yaml.TaggedStyle != 0
	switch {
	case isSyntax, n.Tag == "!!null":
	case n.Kind == yaml.ScalarNode && ofAxis:
		return textNode(text)
	case n.Kind == yaml.ScalarNode:
		return textNode(strings.TrimSpace(text))
	default:
		n.Value = text
	}
	return n
}

// isText reports whether a field that takes a single value can take n.Value.
func isText(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode || n.Value != "" }

// valueOf parses a value as YAML, or as a plain string if that fails.
func valueOf(text string) *yaml.Node {
	var doc yaml.Node
	isTemplate := strings.HasPrefix(text, "{{")
	if err := yaml.Load([]byte(text), &doc); err != nil || isTemplate || len(doc.Content) != 1 {
		if strings.TrimSpace(text) == "" {
			return nullNode()
		}
		return textNode(text)
	}
	return doc.Content[0]
}

func nullNode() *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null"} }

// markOverride marks a node and its descendants as coming from the override.
func (d *decoder) markOverride(s Set, n *yaml.Node) *yaml.Node {
	if _, seen := d.sets[n]; !seen {
		d.sets[n] = s.Path
		for _, c := range n.Content {
			d.markOverride(s, c)
		}
	}
	return n
}
