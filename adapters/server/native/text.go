package native

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	yaml "go.yaml.in/yaml/v4"

	"nines/internal/tree"
)

// lines parses text with one option per line. An option's name ends at the first separator. It also
// accepts a YAML mapping, which is how a scenario passes a config that is written as fields.
func lines(text, separators string) ([]option, error) {
	var all []option
	if isMapping(text) {
		fields, err := yamlFields(text, false)
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			if _, nested := fields[name].(map[string]any); nested {
				return nil, fmt.Errorf("config: %s is a mapping: want a single value", name)
			}
			o := option{name: name, value: scalar(fields[name], " ")}
			if strings.ContainsAny(o.name+o.value, "\r\n") {
				return nil, fmt.Errorf("config: %q has several lines: want one", name)
			}
			// A name of several words is read as the server will read it.
			first, err := splitLine(name, "= \t")
			if err != nil {
				return nil, err
			}
			all = append(all, option{name: first.name, value: strings.TrimSpace(first.value + " " + o.value)})
		}
		return all, err
	}
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		o, err := splitLine(line, separators)
		if err != nil {
			return nil, err
		}
		all = append(all, o)
	}
	return all, nil
}

func isMapping(text string) bool { return strings.HasPrefix(text, "{") }

var (
	// optionName excludes escapes, with which a product could read a name differently than nines does.
	optionName    = regexp.MustCompile(`^\w[\w.$@/+*-]*$`)
	sectionHeader = regexp.MustCompile(`^\[+[^\[\]{}]+\]+$`)
)

// splitLine splits a line at the first separator.
func splitLine(line, separators string) (option, error) {
	o := option{name: line}
	if i := strings.IndexAny(line, separators); i >= 0 {
		o.name, o.value = line[:i], strings.TrimLeft(line[i:], separators)
	}
	if o.name = strings.Trim(o.name, `:"'`); !optionName.MatchString(o.name) {
		return o, errNotAnOption(line)
	}
	return o, nil
}

// errNotAnOption quotes only the start of the line, because the rest may be a password.
func errNotAnOption(line string) error {
	start, _, _ := strings.Cut(line, "=")
	start, _, _ = strings.Cut(start, " ")
	return fmt.Errorf("config: the line that starts with %q is not an option: want a name and its value on each line", start)
}

// joinContinued joins each line that ends in a backslash with the next. A comment is never continued.
func joinContinued(text string) string {
	var b strings.Builder
	continued := false
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		isComment := !continued && strings.IndexAny(line, "#!;") == 0
		backslashes := len(line) - len(strings.TrimRight(line, `\`))
		if continued = !isComment && backslashes%2 == 1; continued {
			b.WriteString(strings.TrimSuffix(line, `\`))
		} else {
			b.WriteString(line + "\n")
		}
	}
	return b.String()
}

// withoutComment removes a comment that starts with # outside quotes. With afterSpace, a # within a word
// starts none.
func withoutComment(line string, afterSpace bool) string {
	var quote byte
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == '\\' && quote != 0:
			i++
		case c == quote:
			quote = 0
		case quote != 0:
		case c == '"' || c == '\'':
			quote = c
		case c == '#' && (!afterSpace || i == 0 || line[i-1] == ' ' || line[i-1] == '\t'):
			return strings.TrimSpace(line[:i])
		}
	}
	return line
}

func unquote(value string) string { return strings.Trim(value, `"'`) }

// yamlFields reads a YAML mapping. With onOff, unquoted on, off, yes and no are booleans, as they
// are for the YAML 1.1 parsers of etcd and Patroni.
func yamlFields(text string, onOff bool) (map[string]any, error) {
	fields := make(map[string]any)
	root, err := tree.Parse("config", []byte(text))
	if err != nil || root == nil {
		return fields, err
	}
	if root.Kind != yaml.MappingNode {
		return nil, errors.New("config: want YAML with one name: value per line, or the path of such a file")
	}
	if onOff {
		retagBooleans(root)
	}
	if err := root.Decode(&fields); err != nil {
		return nil, fmt.Errorf("config: %w", err)
	}
	return fields, nil
}

func retagBooleans(n *yaml.Node) {
	for i, c := range n.Content {
		isKey := n.Kind == yaml.MappingNode && i%2 == 0
		if word := strings.ToLower(c.Value); c.Kind == yaml.ScalarNode && c.Style == 0 && !isKey && patterns("on off yes no").match(word) {
			c.Tag, c.Value = "!!bool", strconv.FormatBool(isTrue(word))
		}
		retagBooleans(c)
	}
}

func isTrue(text string) bool { return patterns("true on yes 1").match(strings.ToLower(text)) }

// scalar formats a value, joining the items of a list or a mapping with sep.
func scalar(value any, sep string) string {
	switch v := value.(type) {
	case nil:
		return ""
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	case []any:
		items := make([]string, len(v))
		for i := range v {
			items[i] = scalar(v[i], sep)
		}
		return strings.Join(items, sep)
	case map[string]any:
		var items []string
		for _, name := range slices.Sorted(maps.Keys(v)) {
			items = append(items, name+"="+scalar(v[name], sep))
		}
		return strings.Join(items, sep)
	}
	return fmt.Sprint(value)
}

// prune removes the controlled fields from nested mappings. Their names are dotted paths.
func (r *Result) prune(controlled patterns, prefix string, fields map[string]any) {
	for name, value := range fields {
		nested, isSection := value.(map[string]any)
		text := ""
		if !isSection {
			text = scalar(value, ",")
		}
		if value == nil || r.ignore(controlled, prefix+name, text) {
			delete(fields, name)
		} else if isSection {
			r.prune(controlled, prefix+name+".", nested)
		}
	}
}

// section returns the mapping at a path, creating it if necessary.
func section(fields map[string]any, path ...string) map[string]any {
	for _, name := range path {
		next, ok := fields[name].(map[string]any)
		if !ok {
			next = make(map[string]any)
			fields[name] = next
		}
		fields = next
	}
	return fields
}

// JSON formats a configuration for a server that accepts JSON.
func JSON(fields map[string]any) (string, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false) // NATS does not read \u escapes
	e.SetIndent("", "  ")
	if err := e.Encode(fields); err != nil {
		return "", fmt.Errorf("config: %w", err)
	}
	return b.String(), nil
}

// Merge returns a server's configuration as JSON: its defaults, overridden by the fields of a resolved
// configuration, which are overridden by the fields that nines controls.
func Merge(defaults map[string]any, resolved string, controlled map[string]any) string {
	var own map[string]any
	d := json.NewDecoder(strings.NewReader(resolved))
	d.UseNumber()
	_ = d.Decode(&own) // resolved is the output of [JSON], or empty
	merge(defaults, own)
	merge(defaults, controlled)
	text, err := JSON(defaults)
	if err != nil {
		panic(err) // cannot happen: the values are only text and numbers
	}
	return text
}

func merge(into, from map[string]any) {
	for name, value := range from {
		if nested, ok := value.(map[string]any); ok {
			merge(section(into, name), nested)
		} else {
			into[name] = value
		}
	}
}
