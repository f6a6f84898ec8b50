package chaos

import (
	"regexp"
	"slices"
	"strings"

	"nines/internal/command"
)

// script checks the arguments of run("…", heal="…", timeout=1m) and mark("…").
func (c *call) script() {
	arg, k := c.next(), c.f.kind
	s := &script{text: c.quoted(arg)}
	c.f.script = s
	if k.Needs&CanRun == 0 {
		if strings.TrimSpace(s.text) == "" || strings.Contains(s.text, "\n") {
			c.fail(arg.Pos, "the text of a mark must be one non-empty line: want %s", k.Example)
		}
		return
	}
	c.command(s.text, arg.Pos)
	for len(c.args) > 0 {
		switch name, value, ok := c.next().Cut("="); {
		case !ok:
			c.notA(name, "an option")
		case name.Text == "heal" && s.heal == "":
			s.heal = c.quoted(value)
			c.command(s.heal, value.Pos)
		case name.Text == "timeout" && s.timeout == 0:
			var err error
			if s.timeout, err = c.timeout.Time(compact(value)); err != nil || s.timeout <= 0 {
				c.fail(value.Pos, "%s is not a valid timeout: want a duration such as 30s", c.show(value))
			}
		default:
			c.fail(name.Pos, "option %s is unknown or repeated: want %s", c.show(name), k.usage())
		}
	}
}

// shellChars suggest that an argument is a shell script.
const shellChars = " \t\n'\"|&;<>`$"

// command checks the command at a position, and adds its placeholders to the fault's targets.
func (c *call) command(text string, at int) {
	words, err := command.Words(text)
	if err != nil {
		c.fail(at, "%v", err)
	}
	for i, w := range words {
		for _, found := range placeholderPattern.FindAllStringSubmatch(w, -1) {
			if i == 0 {
				c.fail(at, "%s cannot be the command itself: want an executable first", found[0])
			}
			if strings.ContainsAny(w, shellChars) {
				c.fail(at, "%s is inside a string that a shell may interpret: pass it as an argument, as in sh -c 'kubectl delete pod $1' sh %[1]s", found[0])
			}
			s := c.selector(span{Text: found[1], Pos: at + strings.Index(c.text[at:], found[0]) + 1})
			if s.role == holder || s.String() != found[1] { // argv finds the nodes of a placeholder by its text
				c.fail(at, "%s names no node: want a placeholder such as {leader} or {n2}", found[0])
			}
			if !slices.ContainsFunc(c.f.on, func(o selector) bool { return o.String() == s.String() }) {
				c.f.on = append(c.f.on, s)
			}
		}
	}
}

var (
	quotationSyntax = regexp.MustCompile(`(?s)^"((?:[^"\\]|\\.)*)"$`)
	unquoter        = strings.NewReplacer(`\\`, `\`, `\"`, `"`)
)

// quoted checks a quoted string, and returns its value.
func (c *call) quoted(arg span) string {
	found := quotationSyntax.FindStringSubmatch(arg.Text)
	if found == nil {
		c.notA(arg, "a quoted string")
		return ""
	}
	return unquoter.Replace(found[1])
}
