package reference

import (
	"regexp"
	"slices"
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
	p.paragraph("`nines COMMAND --help` prints the same text, with each of the command's flags in full.")
	var rows [][]string
	for _, c := range commands {
		rows = append(rows, []string{c.Group, link(code(c.Name), "nines "+c.Name), c.Summary})
	}
	p.table([]string{"Group", "Command", "Description"}, rows)
	p.paragraph("These exit codes apply unless a command gives them another meaning.")
	usual := usualExitCodes(commands)
	p.table([]string{"Exit code", "Meaning"}, usual)
	described := map[Option]string{}
	for i := range commands {
		c := &commands[i]
		p.command(c)
		p.options(c, described)
		p.table([]string{"Exit code", "Meaning"}, slices.DeleteFunc(c.exitCodes(), func(row []string) bool { return hasRow(usual, row) }))
	}
	return p.String()
}

func (c *Command) exitCodes() (rows [][]string) {
	for _, m := range exitCode.FindAllStringSubmatch(strings.ReplaceAll(c.Detail, "\n       ", " "), -1) {
		rows = append(rows, m[1:])
	}
	return rows
}

// usualExitCodes returns the exit codes that mean the same for most commands.
func usualExitCodes(commands []Command) (rows [][]string) {
	count := map[[2]string]int{}
	for i := range commands {
		for _, row := range commands[i].exitCodes() {
			count[[2]string(row)]++
		}
	}
	return slices.DeleteFunc(commands[0].exitCodes(), func(row []string) bool { return 2*count[[2]string(row)] <= len(commands) })
}

func hasRow(rows [][]string, row []string) bool {
	return slices.ContainsFunc(rows, func(other []string) bool { return slices.Equal(other, row) })
}

func (p *page) command(c *Command) {
	p.heading(2, "nines "+c.Name)
	p.paragraph(c.Summary)
	p.block("    " + c.Usage) // not fenced, because TestExamples runs fenced command lines
	for text := range strings.SplitSeq(c.Detail, "\n\n") {
		switch {
		case text == "", text == "Examples:", text == "Exit codes:", exitCode.MatchString(text):
		case strings.HasPrefix(text, "  "):
			p.code("sh", strings.ReplaceAll(text[2:], "\n  ", "\n"))
		default:
			p.paragraph(markUp(text))
		}
	}
}

// options writes a table for each group of options, and refers to an earlier command for those that it described.
func (p *page) options(c *Command, described map[Option]string) {
	own, references := omitRepeated(described, "nines "+c.Name, c.Options, func(o Option) string {
		name, _, _ := strings.Cut(o.Syntax, "=")
		return name
	})
	var groups []string
	rows := map[string][][]string{}
	for _, o := range own {
		if rows[o.Group] == nil {
			groups = append(groups, o.Group)
		}
		rows[o.Group] = append(rows[o.Group], []string{code(o.Syntax), markUp(o.Help)})
	}
	for _, group := range groups {
		p.table([]string{group, "Description"}, rows[group])
	}
	for _, r := range references {
		p.paragraph("Flags " + r + ".")
	}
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
