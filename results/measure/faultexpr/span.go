package faultexpr

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// A Span is a piece of the text that was read, without the spaces around it.
type Span struct {
	Text string
	Pos  int // byte offset in the whole text
}

// A Source says where the parts of name(…) stand in the text that was read. It is zero in a constructed expression.
type Source struct {
	Name Span
	Args []Span // all arguments that are not faults, including the targets
	End  int    // byte offset of the closing parenthesis
}

func (s Span) slice(from, to int) Span {
	text := strings.TrimLeftFunc(s.Text[from:to], unicode.IsSpace)
	return Span{Text: strings.TrimSpace(text), Pos: s.Pos + to - len(text)}
}

// Cut divides the span at the first separator outside of all brackets and quoted strings.
func (s Span) Cut(separator string) (before, after Span, found bool) {
	at, unclosed := scan(s.Text, separator)
	if unclosed != "" || !strings.HasPrefix(s.Text[at:], separator) {
		return s, s.slice(len(s.Text), len(s.Text)), false
	}
	return s.slice(0, at), s.slice(at+len(separator), len(s.Text)), true
}

// Split divides the span at all separators that [Span.Cut] finds.
func (s Span) Split(separator string) (parts []Span) {
	for more := true; more; {
		var part Span
		part, s, more = s.Cut(separator)
		parts = append(parts, part)
	}
	return parts
}

var leadingWord = regexp.MustCompile(`^[\w*-]*`)

// Word divides the span after its first word, which is empty if the span begins with punctuation.
func (s Span) Word() (word, rest Span) {
	n := len(leadingWord.FindString(s.Text))
	return s.slice(0, n), s.slice(n, len(s.Text))
}

// first returns the word or the character with which the span begins.
func (s Span) first() Span {
	word, _ := s.Word()
	_, n := utf8.DecodeRuneInString(s.Text)
	return s.slice(0, max(n, len(word.Text)))
}

// Inside returns what is between two brackets, if they begin and end the span.
func (s Span) Inside(opening, closing string) (inside Span, ok bool) {
	if !strings.HasPrefix(s.Text, opening) {
		return Span{}, false
	}
	if end, unclosed := scan(s.Text[1:], closing); unclosed != "" || s.Text[1+end:] != closing {
		return Span{}, false
	}
	return s.slice(1, len(s.Text)-1), true
}

// Targets divides the first argument of a call into the sides of a partition, or the ends of an arrow.
func (s Span) Targets() (targets []Span, between Separator) {
	for _, between := range []Separator{Sides, Arrow} {
		if targets := s.Split(strings.TrimSpace(string(between))); len(targets) > 1 {
			return targets, between
		}
	}
	return []Span{s}, ""
}

// scan returns the position of the first of the stops outside of all brackets and quoted strings. It also stops at a
// bracket that closes nothing or the wrong thing, and at the end. unclosed is what must close first at that position.
func scan(text string, stops ...string) (at int, unclosed string) {
	var closers []string
	for ; at < len(text); at++ {
		c := text[at : at+1]
		switch {
		case unclosed == "" && slices.ContainsFunc(stops, func(stop string) bool { return strings.HasPrefix(text[at:], stop) }):
			return at, ""
		case c == unclosed:
			unclosed, closers = closers[len(closers)-1], closers[:len(closers)-1]
		case unclosed == `"`:
			if c == `\` {
				at++
			}
		case strings.Contains(`({"`, c):
			unclosed, closers = string(`)}"`[strings.Index(`({"`, c)]), append(closers, unclosed)
		case c == ")" || c == "}":
			return at, unclosed
		}
	}
	return len(text), unclosed
}
