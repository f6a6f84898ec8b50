package reference

import (
	"regexp"
	"strings"
)

// A Command is one command of nines, as its help describes it.
type Command struct {
	Name    string // such as "k8s manifests"
	Group   string
	Usage   string
	Summary string
	Detail  string // paragraphs; indented ones are examples or exit codes
	Options []Option
}

// An Option is an argument or a flag.
type Option struct{ Group, Syntax, Help string }

func commandsPage(commands []Command) string {
	p := newPage("Commands")
	p.paragraph("`nines COMMAND --help` prints the same text.")
	var rows [][]string
	for _, c := range commands {
		rows = append(rows, []string{c.Group, link(code(c.Name), "nines "+c.Name), c.Summary})
	}
	p.table([]string{"Group", "Command", "Description"}, rows)
	for i := range commands {
		p.command(&commands[i])
	}
	return p.String()
}

func (p *page) command(c *Command) {
	p.heading(2, "nines "+c.Name)
	p.paragraph(c.Summary)
	p.block("    " + c.Usage) // not fenced, because TestExamples runs fenced command lines
	var exitCodes [][]string
	for text := range strings.SplitSeq(c.Detail, "\n\n") {
		switch {
		case text == "", text == "Exit codes:":
		case exitCode.MatchString(text):
			for _, m := range exitCode.FindAllStringSubmatch(strings.ReplaceAll(text, "\n       ", " "), -1) {
				exitCodes = append(exitCodes, m[1:])
			}
		case strings.HasPrefix(text, "  "):
			p.code("sh", strings.ReplaceAll(text[2:], "\n  ", "\n"))
		default:
			p.paragraph(markUp(text))
		}
	}
	var rows [][]string
	for i, o := range c.Options {
		rows = append(rows, []string{code(o.Syntax), markUp(o.Help)})
		if i+1 == len(c.Options) || c.Options[i+1].Group != o.Group {
			p.table([]string{o.Group, "Description"}, rows)
			rows = nil
		}
	}
	p.table([]string{"Exit code", "Meaning"}, exitCodes)
}

var (
	exitCode = regexp.MustCompile(`(?m)^  (\d+) +(.*)$`)
	literal  = regexp.MustCompile(`(^|[ (])('[^']+'|--[a-z][a-z0-9-]*)`)
	docsPath = regexp.MustCompile(`docs/([a-z/-]+\.md)`)
)

// markUp formats quoted text and flags in help as code, and paths of docs as links.
func markUp(help string) string {
	return docsPath.ReplaceAllString(literal.ReplaceAllString(help, "$1`$2`"), "[docs/$1](../$1)")
}
