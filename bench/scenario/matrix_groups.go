package scenario

import (
	"fmt"
	"slices"
	"strings"

	yaml "go.yaml.in/yaml/v4"

	"nines/internal/tree"
)

// together is the matrix key that lists fields whose values are paired by index instead of combined.
const together = "together"

func notTogether(n *yaml.Node) string {
	found := kindName(n)
	if n.Kind != yaml.ScalarNode && len(n.Content) == 0 {
		found += " that is empty"
	}
	return "found a " + found + ": want a list of fields that vary together, such as [{nodes: 3, load.rate: 1000}, {nodes: 5, load.rate: 4000}]"
}

// Groups groups the axes that vary together.
func Groups(axes []Axis) (groups [][]Axis) {
	for i, a := range axes {
		if last := len(groups) - 1; a.Tied && last >= 0 {
			groups[last] = append(groups[last], a)
		} else {
			groups = append(groups, axes[i:i+1:i+1])
		}
	}
	return groups
}

// row returns the i-th value of each axis in a group.
func row(group []Axis, i int) (values []string) {
	for _, a := range group {
		values = append(values, a.Values[i])
	}
	return values
}

// together reads a list of mappings from paths to values, or a list of such lists, which vary
// independently.
func (d *decoder) together(key, list *yaml.Node) (axes []Axis) {
	at := join("matrix", together)
	d.at[at] = key
	if list.Kind != yaml.SequenceNode || len(list.Content) == 0 {
		d.failf(at, "%s", notTogether(list))
		return nil
	}
	if tree.Resolve(list.Content[0]).Kind != yaml.SequenceNode {
		return d.tied(at, list)
	}
	for i, item := range list.Content {
		axes = append(axes, d.tied(fmt.Sprintf("%s[%d]", at, i), tree.Resolve(item))...)
	}
	return axes
}

// tied reads a list of mappings, each of which has a value for every path.
func (d *decoder) tied(at string, list *yaml.Node) (axes []Axis) {
	if list.Kind != yaml.SequenceNode || len(list.Content) == 0 {
		d.failf(at, "%s", notTogether(list))
		return nil
	}
	var entries []map[string]*yaml.Node
	for i, item := range list.Content {
		n, path := tree.Resolve(item), fmt.Sprintf("%s[%d]", at, i)
		if d.at[path] = n; n.Kind != yaml.MappingNode || len(n.Content) == 0 {
			d.failf(path, "%s", notTogether(n))
			return nil
		}
		entries = append(entries, d.split(path, n))
		for k := 0; k < len(n.Content); k += 2 {
			name := tree.Resolve(n.Content[k]).Value
			if !slices.ContainsFunc(axes, func(a Axis) bool { return a.Path == name }) {
				d.at[join("matrix", name)] = n.Content[k]
				axes = append(axes, Axis{Path: name, Tied: len(axes) > 0})
			}
		}
	}
	if !d.checkSameFields(at, axes, entries) {
		return nil
	}
	for i := range axes {
		for k, e := range entries {
			text, err := inline(e[axes[i].Path])
			if err != nil {
				d.failf(fmt.Sprintf("%s[%d]", at, k), "%w", err)
				return nil
			}
			axes[i].Values = append(axes[i].Values, text)
		}
	}
	for k := range entries {
		for j := range k {
			if slices.Equal(row(axes, j), row(axes, k)) {
				d.failf(fmt.Sprintf("%s[%d]", at, k), "is the same as %s[%d]", at, j)
				return nil
			}
		}
	}
	return axes
}

// checkSameFields reports whether all entries have the same fields and those may vary. It records an
// error for each entry that lacks one.
func (d *decoder) checkSameFields(at string, axes []Axis, entries []map[string]*yaml.Node) bool {
	good := true
	for _, a := range axes {
		good = d.mayVary(join("matrix", a.Path), a.Path) && good
	}
	for k, e := range entries {
		var lacks []string
		for _, a := range axes {
			if e[a.Path] == nil {
				lacks = append(lacks, a.Path)
			}
		}
		if lacks != nil {
			good = false
			d.failf(fmt.Sprintf("%s[%d]", at, k), "lacks %s, which other entries have: want the same fields in every entry", strings.Join(lacks, " and "))
		}
	}
	return good
}

// writeMatrix writes axes in the form in which they are read.
func writeMatrix(axes []Axis) *yaml.Node {
	groups := Groups(axes)
	moves := func(g []Axis) bool { return len(g) > 1 }
	first := slices.IndexFunc(groups, moves)
	m, all := &yaml.Node{Kind: yaml.MappingNode}, flow(yaml.SequenceNode)
	for i, g := range groups {
		switch {
		case first < 0 || i < first || !slices.ContainsFunc(groups[i:], moves):
			list := flow(yaml.SequenceNode)
			for _, v := range g[0].Values {
				list.Content = append(list.Content, textNode(v))
			}
			m.Content = append(m.Content, textNode(g[0].Path), list)
		default: // a single axis between two groups is written as a group, to keep the order
			if all.Content = append(all.Content, writeGroup(g)); i == first {
				m.Content = append(m.Content, textNode(together), all)
			}
		}
	}
	if len(all.Content) == 1 {
		*all = *all.Content[0]
	}
	return m
}

func writeGroup(group []Axis) *yaml.Node {
	list := flow(yaml.SequenceNode)
	for i := range group[0].Values {
		entry := flow(yaml.MappingNode)
		for _, a := range group {
			entry.Content = append(entry.Content, textNode(a.Path), textNode(a.Values[i]))
		}
		list.Content = append(list.Content, entry)
	}
	return list
}

func flow(kind yaml.Kind) *yaml.Node { return &yaml.Node{Kind: kind, Style: yaml.FlowStyle} }
