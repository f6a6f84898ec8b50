package scenario

import (
	"cmp"
	"fmt"
	"strings"

	yaml "go.yaml.in/yaml/v4"

	"nines/internal/tree"
)

// A codec reads one part of a scenario from YAML and writes it back. Both directions are bound to the
// same variable, so they cannot diverge.
type codec struct {
	// read reports errors to the decoder, and leaves the variable unchanged after one.
	read  func(d *decoder, path string, n *yaml.Node)
	write func() *yaml.Node
	shape func() shape
	// omitted, if set, reports whether a recorded scenario leaves the value out.
	omitted func() bool
	// fields are those of a section. Unlike those of a list's items or of an optional value, their variables always exist.
	fields []field
}

// section is the codec for a mapping. It does not check that the required fields are given.
func section(fields ...field) codec {
	return codec{
		read: func(d *decoder, path string, n *yaml.Node) {
			if forms := d.mappingHint(path, n); forms != "" {
				d.failf(path, "found a value: want a mapping, such as %s", forms)
				return
			}
			if n.Kind != yaml.MappingNode {
				d.failf(path, "found a %s: want a mapping with any of %s", kindName(n), strings.Join(fieldNames(fields), ", "))
				return
			}
			d.fields(path, n, fields)
		},
		write: func() *yaml.Node {
			m := &yaml.Node{Kind: yaml.MappingNode}
			for _, f := range fields {
				if f.isOmitted() {
					continue
				}
				if v := f.write(); v != nil {
					m.Content = append(m.Content, textNode(f.name), v)
				}
			}
			return m
		},
		shape:  func() shape { return shape{name: "mapping", fields: fields} },
		fields: fields,
	}
}

// fields reads the given fields of a mapping in table order, and reports unknown ones.
func (d *decoder) fields(path string, n *yaml.Node, fields []field) {
	setDefaults(fields) // the variables of a list's item or an optional value are new
	given := d.split(path, n)
	for i := 0; i+1 < len(n.Content); i += 2 {
		name := tree.Resolve(n.Content[i]).Value
		if _, ok := given[name]; ok && !known(fields, name) {
			d.failAt(n.Content[i], "%w", d.unknownField(path, name, fieldNames(fields)))
			delete(given, name)
		}
	}
	for _, f := range fields {
		if v := given[f.name]; v != nil && !isNull(v) {
			at := join(path, f.name)
			d.at[at] = v
			f.read(d, at, v)
		}
	}
}

// split returns the values of a mapping by field name.
func (d *decoder) split(path string, n *yaml.Node) map[string]*yaml.Node {
	given := make(map[string]*yaml.Node)
	for i := 0; i+1 < len(n.Content); i += 2 {
		key := tree.Resolve(n.Content[i])
		switch {
		case key.Kind != yaml.ScalarNode:
			d.failAt(n.Content[i], "found a %s instead of a field name in %s", kindName(key), cmp.Or(path, "the scenario"))
		case given[key.Value] != nil:
			d.failAt(n.Content[i], "%s is given twice: remove one", join(path, key.Value))
		default:
			given[key.Value] = tree.Resolve(n.Content[i+1])
		}
	}
	return given
}

func known(fields []field, name string) bool {
	for _, f := range fields {
		if f.name == name {
			return true
		}
	}
	return false
}

func fieldNames(fields []field) []string {
	names := make([]string, len(fields))
	for i, f := range fields {
		names[i] = f.name
	}
	return names
}

// maxItems limits the length of a list.
const maxItems = 10_000

// listOf is the codec for a list. A single item may omit the brackets.
func listOf[T any](list *[]T, item func(*T) codec) codec {
	return codec{
		read: func(d *decoder, path string, n *yaml.Node) {
			nodes := []*yaml.Node{n}
			if n.Kind == yaml.SequenceNode {
				nodes = n.Content
			}
			if *list = nil; len(nodes) > maxItems {
				d.failf(path, "a list of %d items: want at most %d", len(nodes), maxItems)
				return
			}
			for i, n := range nodes {
				var v T
				at := fmt.Sprintf("%s[%d]", path, i)
				d.at[at] = tree.Resolve(n)
				item(&v).read(d, at, tree.Resolve(n))
				*list = append(*list, v)
			}
		},
		write: func() *yaml.Node {
			s := &yaml.Node{Kind: yaml.SequenceNode}
			if len(*list) == 0 {
				s.Style = yaml.FlowStyle
			}
			for i := range *list {
				s.Content = append(s.Content, item(&(*list)[i]).write())
			}
			return s
		},
		shape: func() shape {
			c := item(new(T))
			return shape{name: "list", item: &c}
		},
	}
}

// unlessZero omits a field from the output if it is zero.
func unlessZero[T comparable](p *T, c codec) codec {
	return unless(func() bool { return *p == *new(T) }, c)
}

// unless omits a field from the output if the condition holds.
func unless(so func() bool, c codec) codec {
	c.omitted = so
	return c
}

func (c codec) isOmitted() bool { return c.omitted != nil && c.omitted() }

// textNode returns a string node, which is quoted if necessary.
func textNode(text string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text}
}

// plainNode returns a node that needs no quotes, such as a number.
func plainNode(text string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: text} }
