package chaos

import (
	"slices"
	"strconv"
	"strings"

	"nines/bench"
	"nines/internal/base/humanize"
	"nines/internal/base/recordvalues"
)

// options parses the words that may precede or follow a fault's amount, such as graceful and wait=ready.
func (p *parser) options(f *fault) error {
	for {
		before := *p
		if !p.accept(",") || p.tok.kind != word {
			*p = before
			return nil
		}
		switch {
		case p.tok.text == gracefulWord && f.kind.graceful != 0 && !f.graceful:
			p.advance()
			f.graceful = true
		case f.kind.options != nil && !strings.HasPrefix(p.tok.text, "T"): // T and T/2 are durations
			if err := p.procedureOption(f); err != nil {
				return err
			}
		default:
			*p = before
			return nil
		}
	}
}

// procedureOption parses one option of planned maintenance.
func (p *parser) procedureOption(f *fault) error {
	at, option := p.tok.pos, p.tok.text
	p.advance()
	if p.accept("=") {
		option += "=" + p.tok.text
		p.advance()
	}
	if !slices.Contains(f.kind.options, option) {
		return p.fail(at, "%w", bench.UnknownName("option", option, f.kind.options))
	}
	field := f.procedure.fieldOf(option)
	if *field != "" {
		return p.fail(at, "%s follows %s: want only one of them", option, *field)
	}
	*field = option
	if !f.oneAtATime() && (field == &f.procedure.order || field == &f.procedure.wait) {
		return p.fail(at, "%s applies between nodes, but these restart at once: want restart(rolling, %s)", option, option)
	}
	return nil
}

// trigger parses "at(step, faults for 3s)" after the planned maintenance f.
func (p *parser) trigger(f *fault) error {
	k := &kind{Usage: []string{triggerUsage}}
	if f.trigger != nil || p.inTrigger || p.inPoint {
		return p.fail(p.tok.pos, "at(…) cannot be repeated or nested: want %s, where G may be several faults joined by +", triggerUsage)
	}
	p.advance()
	if err := p.expect("(", k); err != nil {
		return err
	}
	t := &trigger{action: p.tok.text}
	if steps := f.possibleSteps(); !slices.Contains(steps, t.action) {
		return p.fail(p.tok.pos, "%s is not a step of %s: want %s", p.tok, f, humanize.Either(steps))
	}
	if p.advance(); p.tok.kind == number {
		n, err := strconv.Atoi(p.tok.text)
		if err != nil || n < 1 || n > maxNodes {
			return p.fail(p.tok.pos, "found %s instead of the position of a node: want a number, as in at(%s 2, …) for the second node", p.tok, t.action)
		}
		t.skip = n - 1
		p.advance()
	}
	if err := p.expect(",", k); err != nil {
		return err
	}
	p.inTrigger = true
	defer func() { p.inTrigger = false }()
	var err error
	if t.fault, err = p.together(); err != nil {
		return err
	}
	at := p.tok.pos
	if t.lasts, err = p.lasts(k); err != nil {
		return err
	}
	if part, least := tooShort(t.fault, t.lasts); part != nil && t.lasts > 0 {
		return p.fail(at, "for %v: %s may make its first change only after %v: want more than that", t.lasts, part, least)
	}
	f.trigger = t
	return p.expect(")", k)
}

// possibleSteps returns the steps of planned maintenance at which a fault can be triggered.
func (f *fault) possibleSteps() (steps []string) {
	if f.procedure.switchover != "" {
		steps = append(steps, recordvalues.StepSwitchover)
	}
	if f.kind.Name == replaceName {
		return append(steps, recordvalues.StepRemove, recordvalues.StepJoin, recordvalues.StepReady, recordvalues.StepCatchUp, recordvalues.StepPromote)
	}
	return append(steps, recordvalues.StepStop, recordvalues.StepStart, recordvalues.StepReady, recordvalues.StepCatchUp)
}
