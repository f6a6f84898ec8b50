package scenario

import (
	"cmp"
	"slices"
	"strings"

	yaml "go.yaml.in/yaml/v4"
)

// systemFields declares the fields that every system has. The first is its name.
func systemFields(y *System, cat *Catalog) []field {
	names := cat.systemNames()
	for _, e := range cat.Systems {
		names = append(names, e.Aliases...)
	}
	sizes := listOf(&y.Sizes, func(n *int) codec { return count(n, bounds{1, 100}) })
	return []field{{
		name: "system",
		about: "Name of the system (see `nines list systems`), the path of a system file, relative to the " +
			"scenario, or the HTTP URL of an existing service.",
		otherNames: "name type protocol",
		codec:      oneOf(&y.Name, "system", names...),
		required:   true,
	}, {
		name:      "label",
		about:     "Name of this entry in the results. Labels must be unique.",
		codec:     label(&y.Label),
		byDefault: described("the system's name"),
	}, {
		name:      "nodes",
		about:     "The cluster sizes at which this system runs, in a matrix over `nodes`.",
		codec:     unless(func() bool { return y.Sizes == nil }, sizes),
		byDefault: described("all sizes"),
	}, {
		name: "guarantees",
		about: "The guarantees that decide the verdict, for your own cluster or configuration. With `none`, " +
			"anomalies are still reported, but do not fail the run.",
		codec: unlessZero(&y.Guarantees, section(guaranteeFields(&y.Guarantees)...)),
	}}
}

// systemCodec is the codec for a system's name, or a mapping of its name, label and settings.
func systemCodec(y *System, cat *Catalog) codec {
	fields := systemFields(y, cat)
	return codec{
		read: func(d *decoder, path string, n *yaml.Node) {
			if n.Kind == yaml.ScalarNode && strings.Contains(n.Value, ",") && !strings.Contains(n.Value, "://") {
				d.failf(path, "%q: a list of systems needs brackets: want [%s]", n.Value, n.Value)
				return
			}
			given := map[string]*yaml.Node{"system": n}
			if n.Kind == yaml.MappingNode {
				given = d.split(path, n)
			}
			all, v := slices.Clone(fields), given["system"]
			var e *SystemEntry
			switch {
			case v == nil || isNull(v):
				d.failf(path, "the system's name is missing: want {system: …} with one of %s", strings.Join(cat.systemNames(), ", "))
			case strings.Contains(v.Value, "://") && given["definition"] == nil && cat.system(URLSystem) != nil:
				e = d.systemAtURL(path, y, given)
				all[0].read = func(*decoder, string, *yaml.Node) {}
			case v.Kind == yaml.ScalarNode && IsSystemFile(v.Value) && cat.File != nil:
				e = d.systemFile(path, y, v, given["definition"])
				all[0].read = func(*decoder, string, *yaml.Node) {}
				all = append(all, field{name: "definition", codec: all[0].codec})
			case given[declaredBy] != nil && given[declaredBy].Value != "":
				e = d.outsideSystem(path, y, given)
				all[0].read = func(*decoder, string, *yaml.Node) {}
				all = append(all, declaredByField(y))
			default:
				e = cat.system(v.Value)
			}
			defer func() {
				if e != nil {
					y.Declaration, y.DeclaredBy = e.Declaration, cmp.Or(e.DeclaredBy, y.DeclaredBy)
				}
				if e != nil && e.Name != y.Name { // the system was named by an alias, which becomes its default label
					y.Name, y.Label = e.Name, cmp.Or(y.Label, y.Name)
				} else if e != nil {
					y.Label = cmp.Or(y.Label, e.Label)
				}
			}()
			if n.Kind != yaml.MappingNode {
				all[0].read(d, path, n)
				return
			}
			if e != nil {
				all = append(all, settingFields(y, e)...)
			} else if v != nil {
				all = append(all, anySetting(y, given)...) // accept any setting, so that the unknown system name is the only error
			}
			d.fields(path, n, all)
			d.imply(path, y)
		},
		write: func() *yaml.Node {
			definition := field{name: "definition", codec: unlessZero(&y.Definition, verbatim(&y.Definition))}
			return section(slices.Concat(fields, givenFields(y), []field{definition, declaredByField(y)})...).write()
		},
		shape: func() shape {
			return section(slices.Concat(fields, overrideFields(y, nil), []field{declaredByField(y)})...).shape()
		},
	}
}

// anySetting returns fields that accept all the given settings.
func anySetting(y *System, given map[string]*yaml.Node) (fields []field) {
	for name := range given {
		switch name {
		case "system", "label", "nodes", "guarantees", declaredBy:
		case "args", "env", "config", "definition", upgradeTo:
			fields = append(fields, field{name: name, read: func(*decoder, string, *yaml.Node) {}})
		default:
			fields = append(fields, field{name: name, codec: setting(y, name)})
		}
	}
	return fields
}

// setting is the codec for a value that the system itself interprets.
func setting(y *System, name string) codec {
	return value("a single value", func(s string) error {
		if y.Settings == nil {
			y.Settings = make(map[string]string)
		}
		y.Settings[name] = s
		return nil
	}, func() *yaml.Node { return textNode(y.Settings[name]) })
}
