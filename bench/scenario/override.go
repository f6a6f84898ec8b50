package scenario

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	yaml "go.yaml.in/yaml/v4"

	"nines/internal/command"
	"nines/internal/humanize"
	"nines/internal/quantity"
	textfile "nines/internal/text"
	"nines/internal/tree"
)

// An Override holds the args, env and config for one process of a system.
type Override struct {
	Args   []string
	Env    map[string]string
	Config string // the contents, even if the scenario gives a file name
}

// An overrideField says how one field of an [Override] (args, env or config) is read from YAML and
// written back.
type overrideField struct {
	name  string
	about string
	types []string // the JSON Schema types that the field accepts
	read  func(d *decoder, path string, n *yaml.Node, into *Override)
	// write returns nil if the field is empty.
	write func(o Override) *yaml.Node
	// perProcess reports whether a mapping is keyed by process names.
	perProcess func(n *yaml.Node, processes []string) bool
}

// overrideFields are args, env and config for a system with these processes.
func overrideFields(y *System, processes []string) (fields []field) {
	for _, f := range []overrideField{{
		name: "args",
		about: "Real servers: flags appended to the command line. For a node with several processes, a mapping from " +
			"process name to flags.",
		types:      []string{"array", "string", "object"},
		read:       readArgs,
		write:      writeArgs,
		perProcess: func(*yaml.Node, []string) bool { return true },
	}, {
		name: "env",
		about: "Real servers: environment variables. For a node with several processes, a mapping from process name " +
			"to variables.",
		types: []string{"object"},
		read:  readEnv,
		write: writeEnv,
		perProcess: func(n *yaml.Node, _ []string) bool {
			return len(n.Content) > 1 && tree.Resolve(n.Content[1]).Kind == yaml.MappingNode
		},
	}, {
		name: "config",
		about: "Real servers: configuration in the product's own format, as a file path, inline text or a mapping. " +
			"For a node with several processes, a mapping from process name to configuration.",
		types: []string{"string", "object"},
		read:  readConfig,
		write: writeConfig,
		perProcess: func(n *yaml.Node, processes []string) bool {
			for i := 0; i < len(n.Content); i += 2 {
				if !slices.Contains(processes, n.Content[i].Value) {
					return false
				}
			}
			return true
		},
	}} {
		fields = append(fields, field{name: f.name, about: f.about, codec: f.codec(y, processes), byDefault: noDefault()})
	}
	return fields
}

// yamlTypes translates the type names of JSON Schema.
var yamlTypes = strings.NewReplacer("array", "list", "object", "mapping")

func (f overrideField) codec(y *System, processes []string) codec {
	of := func(process string) codec {
		return codec{
			read: func(d *decoder, path string, n *yaml.Node) {
				o := y.Overrides[process]
				if f.read(d, path, n, &o); f.write(o) == nil {
					return
				}
				if y.Overrides == nil {
					y.Overrides = make(map[string]Override)
				}
				y.Overrides[process] = o
			},
			write: func() *yaml.Node { return f.write(y.Overrides[process]) },
		}
	}
	var each []field
	for _, p := range processes {
		each = append(each, field{name: p, codec: of(p)})
	}
	return codec{
		read: func(d *decoder, path string, n *yaml.Node) {
			if n.Kind == yaml.MappingNode && f.perProcess(n, processes) {
				d.fields(path, n, each)
			} else {
				of("").read(d, path, n)
			}
		},
		write: func() *yaml.Node {
			if m := section(each...).write(); len(m.Content) > 0 {
				return m
			}
			return of("").write()
		},
	}.describedAs(yamlTypes.Replace(humanize.Either(f.types)), keywords{"type": f.types})
}

// readArgs takes a list of words, or one text that is split as a shell would split it.
func readArgs(d *decoder, path string, n *yaml.Node, into *Override) {
	if n.Kind == yaml.SequenceNode {
		listOf(&into.Args, verbatim).read(d, path, n)
		return
	}
	value("a list of flags such as [--name=value]", func(s string) (err error) {
		into.Args, err = command.Words(s)
		return err
	}, nil).read(d, path, n)
}

func writeArgs(o Override) *yaml.Node {
	if len(o.Args) == 0 {
		return nil
	}
	return listOf(&o.Args, verbatim).write()
}

// verbatim is the codec for a scalar whose text is kept exactly as written.
func verbatim(s *string) codec {
	return codec{
		read: func(d *decoder, path string, n *yaml.Node) {
			if !isText(n) || strings.ContainsRune(n.Value, 0) {
				d.failf(path, "found a %s: want a single value", kindName(n))
			}
			*s = n.Value
		},
		write: func() *yaml.Node { return textNode(*s) },
	}
}

func readEnv(d *decoder, path string, n *yaml.Node, into *Override) {
	if n.Kind != yaml.MappingNode {
		d.failf(path, "found a %s: want a mapping such as {NAME: value}", kindName(n))
		return
	}
	for name, v := range d.split(path, n) {
		at := join(path, name)
		d.at[at] = v
		if name == "" || strings.ContainsAny(name, "= \x00") {
			d.failf(path, "a name is empty or contains a space or =: want a mapping such as {NAME: value}")
			continue
		}
		var text string
		verbatim(&text).read(d, at, v)
		if into.Env == nil {
			into.Env = make(map[string]string)
		}
		into.Env[name] = text
	}
}

func writeEnv(o Override) *yaml.Node {
	if len(o.Env) == 0 {
		return nil
	}
	m := &yaml.Node{Kind: yaml.MappingNode}
	for _, name := range slices.Sorted(maps.Keys(o.Env)) {
		m.Content = append(m.Content, textNode(name), textNode(o.Env[name]))
	}
	return m
}

// readConfig takes the path of a file, the text of one, or a mapping. It keeps a mapping as one
// line of YAML. Text gets a final newline, so that it is not taken for a path when it is read again.
func readConfig(d *decoder, path string, n *yaml.Node, into *Override) {
	text, err := n.Value, error(nil)
	switch file := d.configFile(n); {
	case n.Kind == yaml.MappingNode:
		nodes := 0
		if into.Config, err = inline(expand(n, &nodes)); nodes > maxItems {
			err = fmt.Errorf("a mapping of more than %d values: want a file", maxItems)
		} else if err == nil {
			return
		}
	case n.Kind != yaml.ScalarNode:
		err = errors.New("found a list: want the path of a file, its text, or a mapping")
	case file != "":
		text, err = readConfigFile(file)
	}
	if err != nil {
		d.failf(path, "%w", err)
	} else if text = strings.TrimSpace(text); text != "" {
		into.Config = text + "\n"
	}
}

func writeConfig(o Override) *yaml.Node {
	if o.Config == "" {
		return nil
	}
	if !strings.HasSuffix(o.Config, "\n") {
		return valueOf(o.Config)
	}
	return textNode(o.Config)
}

// expand returns a self-contained copy of a tree, without aliases and comments. nodes counts the copied
// nodes, which are limited to maxItems because nested aliases can grow exponentially.
func expand(n *yaml.Node, nodes *int) *yaml.Node {
	n = tree.Resolve(n)
	out := &yaml.Node{Kind: n.Kind, Style: n.Style, Tag: n.Tag, Value: n.Value}
	for _, c := range n.Content {
		if *nodes++; *nodes > maxItems {
			return nullNode()
		}
		out.Content = append(out.Content, expand(c, nodes))
	}
	return out
}

// anchorConfigFiles makes the files that a matrix names relative to the working directory, because
// a cell applies its values as if they came from the command line.
func (d *decoder) anchorConfigFiles(axes []Axis) {
	if filepath.Dir(d.file) == "." || d.wasSet("matrix") {
		return
	}
	for _, a := range axes {
		steps, _ := splitPath(a.Path) // the path was already validated
		if len(steps) < 3 || steps[0] != "systems" {
			continue
		}
		for i, v := range a.Values {
			if n := valueOf(v); d.anchor(steps[2:], n) {
				a.Values[i] = n.Value
				if n.Kind == yaml.MappingNode {
					a.Values[i], _ = inline(n) // it was written this way before
				}
			}
		}
	}
}

// anchor rewrites the files that the value of a system's field names, and reports whether there are any.
func (d *decoder) anchor(field []string, n *yaml.Node) (changed bool) {
	upgrade := field[0] == upgradeTo
	switch {
	case upgrade && n.Kind == yaml.MappingNode:
		for i := 0; i+1 < len(n.Content); i += 2 {
			changed = d.anchor(append(slices.Clone(field), n.Content[i].Value), n.Content[i+1]) || changed
		}
	case field[0] == "config" || upgrade && len(field) > 1 && field[1] == "config":
		file := d.configFile(n)
		if _, err := os.Stat(file); err == nil {
			n.Value, changed = file, true
		}
	case upgrade && (len(field) == 1 || field[1] == "binary") && isPath(n.Value):
		n.Value, _ = filepath.Abs(d.resolvePath(n)) // it fails only without a working directory
		changed = true
	}
	return changed
}

// resolvePath returns the file that a value names. A relative path starts at the scenario file, or at the
// working directory if it comes from the command line.
func (d *decoder) resolvePath(n *yaml.Node) string {
	if rest, ok := strings.CutPrefix(n.Value, "~/"); ok {
		home, _ := os.UserHomeDir() // without a home directory, the file is reported as missing
		return filepath.Join(home, rest)
	}
	if _, set := d.sets[n]; set || filepath.IsAbs(n.Value) {
		return n.Value
	}
	return filepath.Join(filepath.Dir(d.file), n.Value)
}

// configFile returns the file that a config value names, or "" if it is inline.
func (d *decoder) configFile(n *yaml.Node) string {
	if n.Kind != yaml.ScalarNode || n.Value == "" || strings.Contains(n.Value, "\n") {
		return ""
	}
	file := d.resolvePath(n)
	if _, err := os.Stat(file); err == nil || !strings.ContainsAny(n.Value, " \t=") || strings.ContainsAny(n.Value[:1], "./~") {
		return file
	}
	return ""
}

func readConfigFile(file string) (string, error) {
	const maxSize = 1 << 20
	if info, err := os.Stat(file); err == nil && (!info.Mode().IsRegular() || info.Size() > maxSize) {
		return "", fmt.Errorf("%s: want a regular file of at most 1 MiB", file)
	}
	if file == textfile.Stdin { // here it is the name of a file
		file = "./" + file
	}
	data, err := textfile.ReadFile(file, maxSize)
	return strings.ReplaceAll(string(data), "\r\n", "\n"), err
}

// imply adds the named settings that follow from a system's overrides, so that everything derived
// from those settings describes the server as it will run.
func (d *decoder) imply(path string, y *System) {
	e := d.cat.system(y.Name)
	if y.Overrides == nil || e == nil || e.Implies == nil || d.anyBad(path) {
		return
	}
	implied, err := e.Implies(y.Settings, y.Overrides)
	if err != nil {
		d.failf(path, "%w", err)
	}
	for _, name := range slices.Sorted(maps.Keys(implied)) {
		value := implied[name]
		if t, err := quantity.Duration(value); err == nil && t > 0 {
			value = t.String()
		}
		given, ok := y.Settings[name]
		if t, err := quantity.Duration(given); err == nil && t > 0 {
			given = t.String()
		}
		if !ok {
			if y.Settings == nil {
				y.Settings = make(map[string]string)
			}
			y.Settings[name], y.implied = value, append(y.implied, name)
		} else if given != value {
			d.failf(join(path, name), "is %s, but args, env or config make it %s: remove one of them", given, value)
		}
	}
}
