package chaos

import (
	"slices"
	"strings"
)

// script parses the arguments of run("…", heal="…", timeout=1m) and mark("…").
func (p *parser) script(f *fault) error {
	f.script = new(script)
	at := p.tok.pos
	if err := p.quoted(&f.script.text, f.kind); err != nil {
		return err
	}
	if f.kind.Needs&CanRun == 0 {
		if strings.TrimSpace(f.script.text) == "" || strings.Contains(f.script.text, "\n") {
			return p.fail(at, "the text of a mark must be one non-empty line: want %s", f.kind.Example)
		}
		return nil
	}
	if err := p.addCommandTargets(f, f.script.text, at); err != nil {
		return err
	}
	for p.accept(",") {
		if err := p.option(f); err != nil {
			return err
		}
	}
	return nil
}

// option parses heal="…" or timeout=1m.
func (p *parser) option(f *fault) error {
	name, s := p.tok, f.script
	p.advance()
	if err := p.expect("=", f.kind); err != nil {
		return err
	}
	at := p.tok
	switch {
	case name.text == "heal" && s.heal == "":
		if err := p.quoted(&s.heal, f.kind); err != nil {
			return err
		}
		return p.addCommandTargets(f, s.heal, at.pos)
	case name.text == "timeout" && s.timeout == 0:
		d, err := p.timeout.Time(p.withUnit())
		if err != nil || d <= 0 {
			return p.fail(at.pos, "%s is not a valid timeout: want a duration such as 30s", at)
		}
		s.timeout = d
		return nil
	}
	return p.fail(name.pos, "option %s is unknown or repeated: want %s", name, f.kind.usage())
}

// addCommandTargets adds the placeholders of a command to the fault's targets.
func (p *parser) addCommandTargets(f *fault, text string, at int) error {
	on, err := targetsIn(text, f.kind)
	if err != nil {
		return p.fail(at, "%w", err)
	}
	for _, s := range on {
		if !slices.ContainsFunc(f.on, func(o selector) bool { return o.String() == s.String() }) {
			f.on = append(f.on, s)
		}
	}
	return nil
}

var unquoter = strings.NewReplacer(`\\`, `\`, `\"`, `"`)

// quoted parses a quoted string.
func (p *parser) quoted(into *string, k *kind) error {
	if p.tok.kind != quotation {
		return p.fail(p.tok.pos, `found %s instead of a quoted string: want %s`, p.tok, k.usage())
	}
	*into = unquoter.Replace(p.tok.text[1 : len(p.tok.text)-1])
	p.advance()
	return nil
}

// quotationLen returns the length of a quoted string with backslash escapes, or 0 if it is not
// terminated.
func quotationLen(s string) int {
	for n := 1; n < len(s); n++ {
		switch s[n] {
		case '\\':
			n++
		case '"':
			return n + 1
		}
	}
	return 0
}
