package compare

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/bench"
	"nines/internal/say"
	"nines/results"
)

// A Limit is what figures of a run must keep to:
//
//	gap_max < 5s                                          each system's
//	out(paxos, fault=kill(leader)) < 2s                   of one system under one fault
//	success_ratio(nodes=5) > success_ratio(nodes=3)       of one cell of a matrix, and of another
//	response_p50(paxos) < 90% of response_p50(etcdraft)   by a margin
//	verdict(3pc) = illegal                                of histories
//	outcome(single) = out until healed                    of episodes
//
// Two figures may differ in what both speak of, and in nothing else: so in the third line each
// system is compared with itself.
type Limit struct {
	left     term
	relation byte    // '<', '>' or '=', which is of words
	than     float64 // in the unit of the figure; with right the share of it
	right    *term   // nil: than is the limit
	words    []string
}

// A term is a figure, and whose.
type term struct {
	figure
	items []item
}

var (
	termGrammar   = regexp.MustCompile(`^([^\s()<>=]+)\s*(?:\((.*)\))?$`)
	amountGrammar = regexp.MustCompile(`^([0-9]+(?:\.[0-9]+)?)\s*(\S*)$`)
	shareGrammar  = regexp.MustCompile(`^([0-9]+(?:\.[0-9]+)?)\s*% of\s+(.+)$`)
)

// ParseLimit reads a limit: a figure, < or >, and a number in its unit or another figure; or one
// in words, = and what it must be. A figure is a column of summary.csv or a figure of an episode
// (see [episodes.Measures]), with or without its unit; a time may have another one, and a share may be in %.
func ParseLimit(text string) (Limit, error) {
	l, err := parseLimit(text)
	if err != nil {
		return Limit{}, fmt.Errorf("limit %q: %w", text, err)
	}
	return l, nil
}

// IsLimit reports whether a text is meant for [ParseLimit], and not for [ParseCondition].
func IsLimit(text string) bool { return relationIn(text) >= 0 }

func parseLimit(text string) (l Limit, err error) {
	at := relationIn(text)
	if at < 0 {
		return l, errors.New("want a metric, < or >, and a number, such as 'gap_max < 5s' or 'success_ratio > 99.9%'")
	}
	l.relation = text[at]
	if l.left, err = parseTerm(text[:at]); err != nil {
		return l, err
	}
	right := strings.TrimSpace(text[at+1:])
	switch {
	case l.left.words != nil && l.relation != '=':
		return l, fmt.Errorf("%s is a word: want =", l.left.name)
	case l.left.words == nil && l.relation == '=':
		return l, fmt.Errorf("%s is a number: want < or >", l.left.name)
	case l.relation == '=':
		l.words, err = l.left.parseWords(right)
		return l, err
	}
	if parts := amountGrammar.FindStringSubmatch(right); parts != nil {
		l.than, err = l.left.amount(parts[1], parts[2])
		return l, err
	}
	l.than = 1
	if parts := shareGrammar.FindStringSubmatch(right); parts != nil {
		percent, err := strconv.ParseFloat(parts[1], 64)
		if err != nil || percent == 0 {
			return l, fmt.Errorf("%s %%: want a share of the other figure above 0", parts[1])
		}
		l.than, right = percent/100, parts[2]
	}
	other, err := parseTerm(right)
	switch {
	case err != nil:
		return l, err
	case other.words != nil || other.unit != l.left.unit || other.share != l.left.share:
		return l, fmt.Errorf("%s and %s cannot be compared: they have other units", l.left.name, other.name)
	}
	l.right = &other
	return l, nil
}

// relationIn is where <, > or = stands outside of parentheses, or -1.
func relationIn(text string) int {
	depth := 0
	for i, c := range []byte(text) {
		switch c {
		case '(', '{', '[':
			depth++
		case ')', '}', ']':
			depth--
		case '<', '>', '=':
			if depth == 0 {
				return i
			}
		}
	}
	return -1
}

func parseTerm(text string) (t term, err error) {
	parts := termGrammar.FindStringSubmatch(strings.TrimSpace(text))
	if parts == nil {
		return t, fmt.Errorf("%q: want a metric, and perhaps whose, such as gap_max(etcdraft, nodes=5)", strings.TrimSpace(text))
	}
	if t.figure, err = findFigure(parts[1]); err != nil || parts[2] == "" {
		return t, err
	}
	for _, part := range items(parts[2]) {
		name, value, named := strings.Cut(part, "=")
		if !named || strings.ContainsAny(name, "({[") { // a value alone
			name, value = system, part
		}
		x := item{strings.TrimSpace(name), strings.TrimSpace(value)}
		if x.name == "" || x.value == "" {
			return t, fmt.Errorf("%q: want a system, or a field and its value such as nodes=5", strings.TrimSpace(part))
		}
		t.items = append(t.items, x)
	}
	return t, nil
}

// items are the parts between commas that stand outside of parentheses.
func items(text string) (parts []string) {
	depth, from := 0, 0
	for i, c := range []byte(text) {
		switch c {
		case '(', '{', '[':
			depth++
		case ')', '}', ']':
			depth--
		case ',':
			if depth == 0 {
				parts, from = append(parts, text[from:i]), i+1
			}
		}
	}
	return append(parts, text[from:])
}

func (t *term) String() string {
	if len(t.items) == 0 {
		return t.name
	}
	var parts []string
	for _, x := range t.items {
		parts = append(parts, x.String())
	}
	return t.name + "(" + strings.Join(parts, ", ") + ")"
}

// String is the limit as it is read.
func (l Limit) String() string {
	text := l.left.String() + " " + string(l.relation) + " "
	switch {
	case l.relation == '=':
		return text + say.Either(l.words)
	case l.right == nil:
		return text + digits(l.than) + l.left.unit
	case l.than != 1:
		text += digits(100*l.than) + "% of "
	}
	return text + l.right.String()
}

// MarshalText writes String.
func (l Limit) MarshalText() ([]byte, error) { return []byte(l.String()), nil }

// UnmarshalText is [ParseLimit].
func (l *Limit) UnmarshalText(text []byte) error {
	parsed, err := ParseLimit(string(text))
	if err == nil {
		*l = parsed
	}
	return err
}

// digits writes a number without an exponent, and without the rounding errors of a few sums.
func digits(x float64) string {
	if y, err := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 12, 64), 64); err == nil {
		x = y
	}
	return strconv.FormatFloat(x, 'f', -1, 64)
}

// Fits says what the limit names that a run with these trials will not have; nil if it has all.
// Of a trial that is only planned its system and its variant are enough.
func (l Limit) Fits(trials []results.Facts) error {
	for _, t := range l.terms() {
		if err := t.fits(trials); err != nil {
			return fmt.Errorf("limit %q: %w", l, err)
		}
	}
	return nil
}

func (l *Limit) terms() []*term {
	if l.right == nil {
		return []*term{&l.left}
	}
	return []*term{&l.left, l.right}
}

func (t *term) fits(trials []results.Facts) error {
	told := slices.DeleteFunc(slices.Clone(t.items), func(x item) bool { return t.ofEpisodes() && x.name == fault }) // which trials need not tell
	var systems []string
	for i := range trials {
		is := described(&trials[i])
		if meets(told, is) {
			return nil
		}
		if !slices.Contains(systems, is[0].Value) {
			systems = append(systems, is[0].Value)
		}
	}
	for _, x := range told {
		if x.name == system && !slices.Contains(systems, x.value) {
			return bench.UnknownName(system, x.value, systems)
		}
	}
	return fmt.Errorf("no trial is of %s", t)
}
