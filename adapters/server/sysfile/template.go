package sysfile

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/template"
	"text/template/parse"

	"nines/adapters/server/wire"
	"nines/internal/suggest"
)

// A Template is a value that may refer to the node, the cluster and the settings.
type Template struct {
	Text string
	At   Position

	parsed *template.Template // nil if the field is absent
	block  bool               // the text is a YAML block, which starts on the line after At
}

// IsSet reports whether the file has the field.
func (t *Template) IsSet() bool { return t.parsed != nil }

// parse parses source, which is the template's text or is derived from it. It rejects names that are not
// among the fields or the settings, even in branches that are not taken. It adds each field that
// it finds to used.
func (t *Template) parse(source string, fields, settings []string, used map[string]bool) error {
	parsed, err := wire.ParseTemplate(source)
	if err != nil {
		return t.describe(err)
	}
	if len(parsed.Templates()) > 1 {
		return t.At.errorf("define and block are not supported: use a YAML anchor to repeat text")
	}
	walk(parsed.Root, func(n parse.Node) {
		if loop, ok := n.(*parse.RangeNode); ok { // every iteration must write, so that [limitedText] can end a loop
			loop.List.Nodes = append([]parse.Node{&parse.TextNode{NodeType: parse.NodeText}}, loop.List.Nodes...)
		}
		if problem := checkNode(n, fields, settings, used); problem != nil && err == nil {
			err = t.line(1+strings.Count(source[:n.Position()], "\n")).errorf("%w", problem)
		}
	})
	if err == nil {
		t.parsed = parsed
	}
	return err
}

// checkNode checks one node of a template's syntax tree, and adds the field that it names to used.
func checkNode(n parse.Node, fields, settings []string, used map[string]bool) error {
	var names []string
	switch n := n.(type) {
	case *parse.FieldNode:
		names = n.Ident
	case *parse.VariableNode:
		names = n.Ident[1:]
	case *parse.TemplateNode:
		return errors.New("template is not supported: use a YAML anchor to repeat text")
	}
	if len(names) == 0 {
		return nil
	}
	used[names[0]] = true
	switch {
	case !slices.Contains(fields, names[0]):
		return suggest.Unknown("template value", names[0], fields)
	case names[0] != "Settings" || len(names) == 1 || slices.Contains(settings, names[1]):
	case len(settings) == 0:
		return errors.New("unknown setting " + strconv.Quote(names[1]) + ": declare it, with its default, under settings")
	default:
		return suggest.Unknown("setting", names[1], settings)
	}
	return nil
}

// walk calls visit for a node and all nodes below it.
func walk(n parse.Node, visit func(parse.Node)) {
	visit(n)
	var children []parse.Node
	branch := func(b *parse.BranchNode) {
		if children = []parse.Node{b.Pipe, b.List}; b.ElseList != nil {
			children = append(children, b.ElseList)
		}
	}
	switch n := n.(type) {
	case *parse.ListNode:
		children = n.Nodes
	case *parse.ActionNode:
		children = []parse.Node{n.Pipe}
	case *parse.PipeNode:
		for _, c := range n.Cmds {
			children = append(children, c)
		}
	case *parse.CommandNode:
		children = n.Args
	case *parse.ChainNode:
		children = []parse.Node{n.Node}
	case *parse.IfNode:
		branch(&n.BranchNode)
	case *parse.RangeNode:
		branch(&n.BranchNode)
	case *parse.WithNode:
		branch(&n.BranchNode)
	}
	for _, c := range children {
		walk(c, visit)
	}
}

// render fills in the template. An absent field yields "".
func (t *Template) render(data any) (string, error) {
	if t.parsed == nil {
		return "", nil
	}
	var out limitedText
	if err := t.parsed.Execute(&out, data); err != nil {
		return "", t.describe(err)
	}
	return out.String(), nil
}

// limitedText collects the output of a template, and limits its size and the number of its parts.
type limitedText struct {
	strings.Builder
	writes int
}

func (l *limitedText) Write(b []byte) (int, error) {
	const maxSize, maxWrites = 4 << 20, 100_000
	if l.writes++; l.Len()+len(b) > maxSize || l.writes > maxWrites {
		return 0, errors.New("the template is too large once it is filled in")
	}
	return l.Builder.Write(b)
}

var (
	errorPrefix = regexp.MustCompile(`^template: :(\d+)(?::\d+)?: (?:executing "" at )?`)
	goTypeName  = regexp.MustCompile(`\*?\b(?:sysfile|wire)\.`)
)

// describe turns an error of package template into one at the line of the file.
func (t *Template) describe(err error) error {
	text, line := err.Error(), 1
	if m := errorPrefix.FindStringSubmatch(text); m != nil {
		line, _ = strconv.Atoi(m[1]) // the pattern matches only digits
		text = text[len(m[0]):]
	}
	switch {
	case strings.Contains(text, "unexpected EOF"):
		text = "an if, range or with has no {{end}}"
	case strings.Contains(text, "U+002D"):
		text += ": in a template, write the hyphens of a setting's name as underscores"
	case strings.Contains(text, "in type sysfile.Node"), strings.Contains(text, "in type string"):
		text += ": inside range and with, the values of this node start with $, as in $.Host"
	}
	return t.line(line).errorf("template: %s", goTypeName.ReplaceAllString(text, ""))
}

// line returns the position of a line of the template, counted from 1.
func (t *Template) line(n int) Position {
	if !t.block {
		return t.At
	}
	return Position{t.At.File, t.At.Line + n, 1}
}
