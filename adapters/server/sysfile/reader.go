package sysfile

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	yaml "go.yaml.in/yaml/v4"

	"nines/internal/quantity"
	"nines/internal/suggest"
	"nines/internal/tree"
)

// A reader reads the values of a system file, and collects all errors with their positions.
type reader struct {
	tree.Reader
	settings []string        // the names of the settings in templates
	used     map[string]bool // the values that the templates read so far refer to
	left     int             // how many more mappings and lists may be read; aliases can repeat them exponentially

	survey   *survey             // if set, the reader lists the fields of the format instead of reading a file
	sections map[string][]string // the result of a survey, once an error has needed it
}

// A field is a key of a mapping, with the function that reads its value.
type field struct {
	name string
	read func(*yaml.Node)
}

func (r *reader) at(n *yaml.Node) Position { return Position{r.File, n.Line, n.Column} }

func isNull(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.Tag == "!!null" }

// spend charges a YAML node against the size limit of the file with its aliases expanded. It reports
// whether the limit still holds.
func (r *reader) spend(n *yaml.Node) bool {
	if r.left < 0 {
		return false
	}
	if r.left -= 1 + len(n.Content) + len(n.Value)/64; r.left < 0 {
		r.Failf(n, "the file is too large once its aliases are expanded")
	}
	return r.left >= 0
}

// entries calls each for every entry of a mapping.
func (r *reader) entries(n *yaml.Node, of string, each func(key, value *yaml.Node)) {
	if r.spend(n) {
		r.Fields(n, of, each)
	}
}

// fields reads a mapping in the order of known, and returns the names of the fields that it has. A field
// without a value counts as absent.
func (r *reader) fields(n *yaml.Node, of string, known ...field) (given []string) {
	if r.survey != nil {
		r.survey.visit(known)
		return nil
	}
	var names []string
	for _, f := range known {
		names = append(names, f.name)
	}
	values := make(map[string]*yaml.Node)
	r.entries(n, of, func(key, value *yaml.Node) {
		if !slices.Contains(names, key.Value) {
			r.Failf(key, "%s: %w", of, r.unknownField(key.Value, names))
		} else if !isNull(value) {
			values[key.Value] = value
		}
	})
	for _, f := range known {
		if v := values[f.name]; v != nil {
			f.read(v)
			given = append(given, f.name)
		}
	}
	return given
}

// items calls each for every item of a list. A single item needs no list.
func (r *reader) items(n *yaml.Node, each func(*yaml.Node)) {
	if n.Kind != yaml.SequenceNode {
		each(n)
	} else if r.spend(n) {
		for _, item := range n.Content {
			each(tree.Resolve(item))
		}
	}
}

// scalar returns a single value as it is written.
func (r *reader) scalar(n *yaml.Node) string {
	switch {
	case !r.spend(n):
	case n.Kind == yaml.MappingNode && n.Style&yaml.FlowStyle != 0:
		r.Failf(n, "found a mapping: want a single value. Put text that starts with { in quotes, as in '{{.Host}}'")
	case n.Kind != yaml.ScalarNode:
		r.Failf(n, "found a list or a mapping: want a single value. Put text that contains \": \" in quotes")
	case strings.ContainsRune(n.Value, 0):
		r.Failf(n, "the value contains a NUL character")
	case !isNull(n):
		return n.Value
	}
	return ""
}

func (r *reader) text(into *string) func(*yaml.Node) {
	return func(n *yaml.Node) { *into = r.scalar(n) }
}

// oneOf returns a value that must be among the choices.
func (r *reader) oneOf(n *yaml.Node, what string, choices ...string) string {
	before := r.Wrong()
	value := r.scalar(n)
	if r.Wrong() == before && !slices.Contains(choices, value) {
		r.Failf(n, "%w", suggest.Unknown(what, value, choices))
	}
	return value
}

func (r *reader) number(n *yaml.Node, what string, least, most int) int {
	i, err := strconv.Atoi(n.Value)
	if err != nil || i < least || i > most {
		r.Failf(n, "%s %q: want a whole number from %d to %d", what, n.Value, least, most)
	}
	return i
}

func (r *reader) duration(into *time.Duration, least, most time.Duration) func(*yaml.Node) {
	return func(n *yaml.Node) {
		var err error
		if *into, err = quantity.Duration(n.Value); err != nil || *into < least || *into > most {
			r.Failf(n, "%q: want a duration with its unit, from %v to %v", n.Value, least, most)
		}
	}
}

// pattern returns a regular expression as text, after it has checked that it compiles.
func (r *reader) pattern(n *yaml.Node) string {
	text := r.scalar(n)
	if _, err := regexp.Compile(text); err != nil {
		r.Failf(n, "%w", err)
	}
	return text
}

// capture reads a regular expression with one group.
func (r *reader) capture(into **regexp.Regexp, what string) func(*yaml.Node) {
	return func(n *yaml.Node) {
		var err error
		if *into, err = compile(r.scalar(n)); err != nil {
			r.Failf(n, "%w", err)
		} else if (*into).NumSubexp() != 1 {
			r.Failf(n, "%s: want a regular expression with exactly one group, in parentheses", what)
		}
	}
}

// compile compiles the regular expression of a check, in which ^ and $ match at every line.
func compile(pattern string) (*regexp.Regexp, error) {
	if _, err := regexp.Compile(pattern); err != nil { // so that the error quotes only the user's text
		return nil, err
	}
	return regexp.Compile("(?m)" + pattern)
}

// template reads a template, which may refer only to the values listed in names.
func (r *reader) template(into *Template, names []string) func(*yaml.Node) {
	return func(n *yaml.Node) {
		*into = Template{Text: r.scalar(n), At: r.at(n), block: n.Style&yaml.LiteralStyle != 0}
		if err := into.parse(into.Text, names, r.settings, r.used); err != nil {
			r.Fail(err)
		}
	}
}

// templates reads a mapping from names to templates.
func (r *reader) templates(into *map[string]Template, of string, names []string) func(*yaml.Node) {
	return func(n *yaml.Node) {
		*into = make(map[string]Template)
		r.entries(n, of, func(key, value *yaml.Node) {
			if strings.ContainsAny(key.Value, "= \n\x00") {
				r.Failf(key, "%s: %q contains a space or =: want NAME: value", of, key.Value)
			}
			var t Template
			r.template(&t, names)(value)
			(*into)[key.Value] = t
		})
	}
}

// command reads a command line, which is a string or a list of arguments.
func (r *reader) command(into *Command, names []string) func(*yaml.Node) {
	return func(n *yaml.Node) {
		var words []string
		var err error
		before := r.Wrong()
		r.items(n, func(item *yaml.Node) { words = append(words, r.scalar(item)) })
		if r.Wrong() > before || r.left < 0 {
			return
		}
		if len(words) == 0 {
			r.Failf(n, "the command is empty")
			return
		}
		into.Template = Template{Text: strings.Join(words, " "), At: r.at(n)}
		if n.Kind != yaml.SequenceNode {
			words, err = splitCommand(words[0])
		}
		if err == nil {
			err = checkShellText(words)
		}
		if err != nil {
			r.Failf(n, "%w", err)
		} else if err := into.parse(joinWords(words), names, r.settings, r.used); err != nil {
			r.Fail(err)
		} else if !strings.Contains(words[0], "{{") {
			into.Program = words[0]
		}
	}
}

var nodeName = regexp.MustCompile(`^n[1-9]\d?\d?$`)

// nodes reads a list of node names, or one of the given keywords, such as all.
func (r *reader) nodes(into *Nodes, words ...string) func(*yaml.Node) {
	return func(n *yaml.Node) {
		r.items(n, func(item *yaml.Node) { *into = append(*into, r.scalar(item)) })
		isWord := len(*into) == 1 && slices.Contains(words, (*into)[0])
		if !isWord && (len(*into) == 0 || slices.ContainsFunc(*into, func(name string) bool { return !nodeName.MatchString(name) })) {
			r.Failf(n, "nodes: want a list of names such as [n1, n2], or one of %s", strings.Join(words, ", "))
		}
	}
}
