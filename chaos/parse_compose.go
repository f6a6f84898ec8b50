package chaos

import "time"

// sequence parses comma-separated stages. A single stage is returned as its fault, unless it waits for an event.
func (p *parser) sequence() (Fault, error) {
	var s sequence
	for {
		at := p.tok.pos
		st, err := p.stage()
		if err != nil {
			return nil, err
		}
		s = append(s, st)
		if p.accept(",") {
			continue
		}
		switch {
		case len(s) > 1, st.until != "":
			return s, nil
		case st.lasts > 0:
			return nil, p.fail(at, "\"for\" applies only within a sequence, and %s is a single fault: use the step's for field", st.fault)
		}
		return st.fault, nil
	}
}

// stage parses faults or one-of(…), with an optional duration.
func (p *parser) stage() (s stage, err error) {
	if p.tok.text == oneOfName {
		var o []Fault
		o, err = p.alternatives(oneOfName)
		s.fault = oneOf(o)
	} else {
		s.fault, err = p.together()
	}
	if err != nil {
		return s, err
	}
	if p.acceptWord("until") {
		s.until, s.lasts, err = p.afterEvent()
		return s, err
	}
	s.lasts, err = p.lasts(&kind{Usage: []string{Compositions()[1].Usage}})
	return s, err
}

// lasts parses an optional duration such as "for 2s". It returns 0 if there is none.
func (p *parser) lasts(k *kind) (time.Duration, error) {
	if !p.acceptWord("for") {
		return 0, nil
	}
	at := p.tok.pos
	d, err := p.duration(k)
	if err == nil && d <= 0 {
		err = p.fail(at, "for %v: the duration must be more than 0", d)
	}
	return d, err
}

// afterEvent parses text such as "new-leader" or "100ms after ack".
func (p *parser) afterEvent() (event string, d time.Duration, err error) {
	const want = "want until new-leader, until ack, or until 100ms after new-leader"
	if event = p.acceptEvent(); event != "" {
		return event, 0, nil
	}
	first := p.tok
	if d, err = p.duration(&kind{Usage: []string{untilUsage}}); err != nil || d <= 0 {
		return "", 0, p.fail(first.pos, "found %s after until: %s", first, want)
	}
	if p.acceptWord("after") {
		event = p.acceptEvent()
	}
	if event == "" {
		return "", 0, p.fail(p.tok.pos, "found %s: %s", p.tok, want)
	}
	return event, d, nil
}

func (p *parser) acceptEvent() string {
	for _, event := range []string{newLeaderWord, ackWord} {
		if p.acceptWord(event) {
			return event
		}
	}
	return ""
}

func (p *parser) acceptWord(text string) bool {
	ok := p.tok.kind == word && p.tok.text == text
	if ok {
		p.advance()
	}
	return ok
}

// alternatives parses name(faults, faults).
func (p *parser) alternatives(name string) ([]Fault, error) {
	k := &kind{Name: name, Usage: []string{name + "(F, G)"}}
	start := p.tok.pos
	p.advance()
	if err := p.expect("(", k); err != nil {
		return nil, err
	}
	var o []Fault
	for {
		f, err := p.together()
		if err != nil {
			return nil, err
		}
		o = append(o, f)
		if !p.accept(",") {
			break
		}
	}
	if p.tok.kind == mark && p.tok.text == ")" && len(o) < 2 {
		return nil, p.fail(start, "%s needs at least two faults: want %s(F, G)", name, name)
	}
	return o, p.expect(")", k)
}
