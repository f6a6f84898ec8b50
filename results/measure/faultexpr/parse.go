package faultexpr

import (
	"regexp"
	"strings"

	"nines/bench"
)

// Read reads a fault that a user wrote, with this grammar:
//
//	fault    = stage { "," stage }
//	stage    = together [ ( "for" | "until" ) limit ]
//	together = term { "+" term }
//	term     = "at" "(" argument "," stage ")" |
//	           ( "one-of" | "each-of" ) "(" together { "," together } ")" |
//	           name "(" [ argument { "," argument } ] ")"
//
// An argument is any text with balanced brackets and quotation marks. Package chaos checks the names, the arguments,
// the limits, and which terms may be nested.
func Read(text string) (Expr, *Mistake) {
	p := newParser(text)
	e := p.fault()
	return e, p.mistake
}

// A Mistake is the first place at which a text does not follow the grammar.
type Mistake struct {
	Found  Span   // empty at the end of the text
	Want   string // the punctuation that is missing; "" for the end of a stage
	Within Span   // the name of the term that lacks the punctuation
}

// Parse reads the text of a recorded fault. It never fails: what is not in the fault language is [Opaque].
func Parse(text string) Expr {
	p := newParser(text)
	p.recorded = true
	if e := p.fault(); p.mistake == nil {
		return e
	}
	return Opaque(text)
}

// A parser is a recursive-descent parser. After a mistake it has no text left, so that all its loops end.
type parser struct {
	rest     Span
	recorded bool // another tool may have named the fault, so that prose such as "restart (planned)" is no call
	depth    int
	mistake  *Mistake
}

func newParser(text string) *parser { return &parser{rest: Span{Text: text}.slice(0, len(text))} }

// maxDepth bounds the work for foreign text. The fault language nests three levels deep.
const maxDepth = 8

func (p *parser) fail(want string, within Span) {
	if p.mistake == nil {
		p.mistake = &Mistake{Found: p.rest.first(), Want: want, Within: within}
	}
	p.rest.Text = ""
}

// take consumes n bytes.
func (p *parser) take(n int) (taken Span) {
	taken, p.rest = p.rest.slice(0, n), p.rest.slice(n, len(p.rest.Text))
	return taken
}

func (p *parser) accept(mark string) bool {
	ok := strings.HasPrefix(p.rest.Text, mark)
	if ok {
		p.take(len(mark))
	}
	return ok
}

func (p *parser) expect(mark string, within Span) {
	if !p.accept(mark) {
		p.fail(mark, within)
	}
}

// list reads one or more items with a separator between them.
func list[T any](p *parser, separator string, item func() T) []T {
	items := []T{item()}
	for p.accept(separator) {
		items = append(items, item())
	}
	return items
}

func (p *parser) fault() Expr {
	stages := list(p, ",", p.stage)
	if p.rest.Text != "" {
		p.fail("", Span{})
	}
	if len(stages) == 1 && stages[0].Lasts == "" {
		return stages[0].Fault
	}
	return Sequence(stages)
}

var leadingLimit = regexp.MustCompile(`^[^,+(){}"]*`)

func (p *parser) stage() Stage {
	s := Stage{Fault: p.together()}
	if word, rest := p.rest.Word(); word.Text == "for" || word.Text == "until" {
		p.rest = rest
		s.Keyword, s.Limit = word, p.take(len(leadingLimit.FindString(rest.Text)))
		s.Lasts = strings.TrimSpace(word.Text + " " + s.Limit.Text)
	}
	return s
}

func (p *parser) together() Expr {
	terms := list(p, "+", p.term)
	if len(terms) == 1 {
		return terms[0]
	}
	return Together(terms)
}

var (
	callStart = regexp.MustCompile(`^[a-z*-]+\(`)
	// quotationOrCall matches a quoted string, which hides the calls in it, or the start of a call.
	quotationOrCall = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|[a-z-]+\(`)
)

func (p *parser) term() Expr {
	name, rest := p.rest.Word()
	if name.Text == "" || p.depth > maxDepth || p.recorded && !callStart.MatchString(p.rest.Text) {
		p.fail("(", name)
		return nil
	}
	p.rest = rest
	p.expect("(", name)
	p.depth++
	source := Source{Name: name}
	argument := func() Span { return p.argument(name) }
	closed := func() Source {
		p.depth--
		source.End = p.rest.Pos
		p.expect(")", name)
		return source
	}
	switch name.Text {
	case atName:
		source.Args = []Span{argument()}
		p.expect(",", name)
		return At{Point: source.Args[0].Text, Stage: p.stage(), Source: closed()}
	case oneOfName, eachOfName:
		return Choice{Name: name.Text, Alternatives: list(p, ",", p.together), Source: closed()}
	}
	if !strings.HasPrefix(p.rest.Text, ")") {
		source.Args = list(p, ",", argument)
	}
	if name.Text == markName {
		return Annotation{Quoted: strings.Join(textsOf(source.Args), ", "), Source: closed()}
	}
	return callOf(closed())
}

func (p *parser) argument(within Span) Span {
	end, unclosed := scan(p.rest.Text, ",")
	arg := p.take(end)
	if unclosed != "" {
		p.fail(unclosed, within)
	}
	return arg
}

// callOf tells the targets of a call from its other arguments.
func callOf(s Source) Call {
	untargeted := Call{Kind: s.Name.Text, Args: textsOf(s.Args), Source: s}
	where := bench.FaultSignatureOf(s.Name.Text).Targets
	if len(s.Args) == 0 || where == bench.NoArgument {
		return untargeted
	}
	c := Call{Kind: s.Name.Text, Args: untargeted.Args[1:], Source: s}
	var written []Span
	if written, c.Between = s.Args[0].Targets(); where == bench.EveryArgument && len(s.Args) > 1 {
		written, c.Between, c.Args = s.Args, Comma, nil
	}
	for _, t := range written {
		if !targetSyntax.MatchString(t.Text) {
			return untargeted
		}
		c.Targets = append(c.Targets, Target(t.Text))
	}
	return c
}

func textsOf(spans []Span) (texts []string) {
	for _, s := range spans {
		texts = append(texts, s.Text)
	}
	return texts
}

// mentioned returns the faults within other text, such as kill(n1) in "kill(n1) during the backup".
func mentioned(text string) (faults []Expr) {
	for {
		at := quotationOrCall.FindStringIndex(text)
		if at == nil {
			return faults
		}
		end := at[1]
		if text[at[0]] != '"' {
			closing, _ := scan(text[end:])
			end = min(end+closing+1, len(text))
			if term := Parse(text[at[0]:end]); !is[Opaque](term) {
				faults = append(faults, term)
			}
		}
		text = text[end:]
	}
}
