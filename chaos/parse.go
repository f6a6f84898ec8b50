package chaos

import (
	"fmt"
	"slices"
	"strings"

	"nines/bench"
)

// A SyntaxError reports why a text is not a valid fault.
type SyntaxError struct {
	Text string
	Pos  int // byte offset of the error in Text
	Msg  string
}

func (e *SyntaxError) Error() string {
	if e.Pos == 0 {
		return fmt.Sprintf("fault %q: %s", e.Text, e.Msg)
	}
	return fmt.Sprintf("fault %q, character %d: %s", e.Text, len([]rune(e.Text[:e.Pos]))+1, e.Msg)
}

// Parse parses a fault with this grammar:
//
//	fault  = stage { "," stage } | "at" "(" point "," faults ")" | "each-of" "(" faults "," faults { "," faults } ")"
//	stage  = ( faults | "one-of" "(" faults "," faults { "," faults } ")" ) [ "for" duration ]
//	faults = part [ "+" timed ] { "+" part [ "+" timed ] }
//	timed  = "at" "(" step [ number ] "," faults [ "for" duration ] ")"
//	part   = name "(" [ where ] [ "," ] [ amount ] { "," word [ "=" word ] } ")" |
//	         name "(" text { "," word "=" ( text | duration ) } ")"
//	where  = target | target "->" target | target "|" target { "|" target }
//	target = word | "n2" | "node" number | "random" "(" number ")" | "{" node { "," node } "}" |
//	         ( "leader" | "follower" | "shard" ) "(" shard ")"
//	text   = any characters between quotes, where \" is a quote and \\ a backslash
//	amount = duration [ "±" duration ] | duration "," duration | number "%" [ "," duration ] |
//	         [ "+" | "-" ] number "%" | number unit "/s" | size | number | word | shard "," shard [ "," number ]
//
// The arguments of a part depend on its name: see [Kinds]. [PointWords] lists the failpoints. ± can
// also be written +-. To accept durations in election timeouts, use [Timeout.Parse]. Errors are of type
// *[SyntaxError].
func Parse(text string) (Fault, error) { return Timeout(0).Parse(text) }

// continuationHint says what may follow f, for an error message.
func continuationHint(f Fault) string {
	switch f := f.(type) {
	case *pointFault:
		return "; put faults for the same failpoint inside at(…)"
	case eachOf:
		return "; each-of must be the whole fault of its step"
	case oneOf:
		return `, or continues with "," and the next fault`
	case sequence:
		return continuationHint(f[len(f)-1].fault)
	}
	return `, or continues with "+" and a simultaneous fault, or with "," and the next fault`
}

// fault parses a whole fault.
func (p *parser) fault() (Fault, error) {
	switch p.tok.text {
	case failpointKind.Name:
		return p.pointFault()
	case eachOfName:
		e, err := p.alternatives(eachOfName)
		return eachOf(e), err
	}
	return p.sequence()
}

// together parses one or more faults joined by "+", which are injected at the same time.
func (p *parser) together() (Fault, error) {
	var parts together
	for more := true; more; more = p.accept("+") {
		if n := len(parts); n > 0 && parts[n-1].kind.options != nil && p.tok.text == failpointKind.Name {
			if err := p.trigger(parts[n-1]); err != nil {
				return nil, err
			}
			continue
		}
		f, err := p.part()
		if err != nil {
			return nil, err
		}
		parts = append(parts, f)
	}
	if len(parts) == 1 {
		return parts[0], nil
	}
	return parts, nil
}

// parser is a recursive-descent parser with one token of lookahead.
type parser struct {
	text    string
	tok     token
	at      int     // offset after tok
	timeout Timeout // the value of the unit T

	inPoint   bool // inside at(…) with a failpoint
	inTrigger bool // inside at(…) with a step of planned maintenance
}

func (p *parser) advance() { p.tok, p.at = next(p.text, p.at) }

// accept consumes the mark m if it is next.
func (p *parser) accept(m string) bool {
	if p.tok.kind != mark || p.tok.text != m {
		return false
	}
	p.advance()
	return true
}

func (p *parser) fail(pos int, format string, args ...any) error {
	return &SyntaxError{Text: p.text, Pos: pos, Msg: fmt.Errorf(format, args...).Error()}
}

// part parses a single fault with its targets and arguments, such as delay(n1, 50ms).
func (p *parser) part() (*fault, error) {
	name := p.tok
	k := kindOf(name.text)
	switch {
	case name.kind == endOfText:
		return nil, p.fail(name.pos, "a fault is missing here: want one of %s", strings.Join(Names(), ", "))
	case name.text == failpointKind.Name:
		return nil, p.fail(name.pos, "%s must be the whole fault of its step, or follow restart or replace: want %s, where F may be several faults such as %s",
			name.text, failpointKind.Usage[0], "kill(coordinator) + slow-sync(rest, 20ms)")
	case name.text == eachOfName:
		return nil, p.fail(name.pos, "each-of must be the whole fault of its step: want each-of(F, G), where F may be several faults such as %s", "kill(leader) + slow-sync(rest, 20ms)")
	case name.text == oneOfName:
		return nil, p.fail(name.pos, "%s must be the whole fault, or one part of a sequence: want one-of(F, G), where F may be several faults such as %s",
			name.text, "kill(leader) + slow-sync(rest, 20ms)")
	case k == nil:
		return nil, p.fail(name.pos, "%w", bench.UnknownName("fault", name.text, Names()))
	}
	p.advance()
	f := &fault{kind: k}
	if err := p.expect("(", k); err != nil {
		return nil, err
	}
	if k.script {
		if err := p.script(f); err != nil {
			return nil, err
		}
		return f, p.expect(")", k)
	}
	start := p.tok.pos
	if err := p.targets(f); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(f.on, func(s selector) bool { return s.role == holder }) {
		return p.holderCall(f, start)
	}
	for _, s := range k.implied {
		s.shard = f.on[0].shard // a follower's leader is in the same shard
		f.on = append(f.on, s)
	}
	if err := p.options(f); err != nil {
		return nil, err
	}
	if none := p.tok.kind == mark && p.tok.text == ")"; k.measure != nil && !(none && k.measure.optional) {
		if none {
			return nil, p.fail(p.tok.pos, "%s is missing an argument: want %s", k.Name, k.usage())
		}
		if k.shape != noTarget {
			if err := p.expect(",", k); err != nil {
				return nil, err
			}
		}
		if err := k.measure.parse(p, f); err != nil {
			return nil, err
		}
	}
	if err := p.options(f); err != nil {
		return nil, err
	}
	return f, p.expect(")", k)
}

func kindOf(name string) *kind {
	for i := range kinds {
		if kinds[i].Name == name {
			return &kinds[i]
		}
	}
	return nil
}

func (k *kind) usage() string { return strings.Join(k.Usage, " or ") }

// expect consumes the mark m, or returns an error.
func (p *parser) expect(m string, k *kind) error {
	if p.accept(m) {
		return nil
	}
	return p.fail(p.tok.pos, "found %s instead of %q: want %s", p.tok, m, k.usage())
}

// targets parses the targets in the syntax of the fault's kind.
func (p *parser) targets(f *fault) error {
	k, start := f.kind, p.tok.pos
	switch k.shape {
	case noTarget:
		return nil
	case meshes:
		return p.meshes(f)
	}
	if err := p.target(f); err != nil {
		return err
	}
	switch {
	case p.tok.text == "->" && (k.shape == arrow || k.shape == targetOrArrow):
		f.arrow = true
		p.advance()
		return p.target(f)
	case k.shape == arrow:
		return p.expect("->", k)
	case k.shape == sides:
		for p.accept("|") {
			if err := p.target(f); err != nil {
				return err
			}
		}
		if len(f.on) < 2 && f.on[0].role != holder { // holderCall has better advice
			return p.fail(start, "a partition needs at least two sides: want %s", k.usage())
		}
	}
	return nil
}
