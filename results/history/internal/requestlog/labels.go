package requestlog

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"nines/internal/humanize"
)

const (
	// maxLabels limits the selected labels that get their own results. Further ones share otherLabels.
	maxLabels   = 200
	otherLabels = "(other labels)"
	// unknownLabel is the label of a request that has no row, if its scenario does not show it.
	unknownLabel = "(unknown label)"
	// maxLabelLength limits the characters of a label's name.
	maxLabelLength = 120
	// maxCachedLabels limits the spellings whose label is remembered.
	maxCachedLabels = 10_000
)

// A label is the name under which a log groups requests, such as a URL or the name of a JMeter sampler.
type label struct {
	name     string
	key      uint64 // the Key of its samples, from 1; 0 if it is not selected
	selected bool
	rows     int  // rows that are stored and not removed
	silent   bool // its rows were logged by a sampler that sends nothing
	repeats  bool // its rows are transactions, whose children have rows too
	redirectCounts
}

// labels assigns the rows of a log to a bounded number of labels, and applies the user's selection.
type labels struct {
	include, exclude []pattern
	selected         []*label // by key, from 1
	unselected       []*label
	cache            map[string]*label // by method and spelling
	spelling         []byte
}

// A pattern is a label's name, in which * stands for any text.
type pattern struct {
	text    string
	regexp  *regexp.Regexp
	matched bool
}

func compile(texts []string) (all []pattern) {
	for _, text := range texts {
		quoted := regexp.QuoteMeta(strings.ToValidUTF8(text, "?"))
		all = append(all, pattern{text: text, regexp: regexp.MustCompile("^" + strings.ReplaceAll(quoted, `\*`, ".*") + "$")})
	}
	return all
}

func newLabels(s Selection) labels {
	return labels{include: compile(s.Labels), exclude: compile(s.ExcludeLabels), cache: map[string]*label{}}
}

// of returns the label of a row, which has no name if text is empty.
func (ls *labels) of(method, text []byte) *label {
	ls.spelling = append(append(append(ls.spelling[:0], method...), 0), text...)
	l := ls.cache[string(ls.spelling)]
	if l == nil {
		if len(ls.cache) == maxCachedLabels {
			clear(ls.cache)
		}
		l = ls.find(strings.ToUpper(string(method)), string(text))
		ls.cache[string(ls.spelling)] = l
	}
	return l
}

func (ls *labels) find(method, text string) *label {
	bare, isURL := withoutIDs(text)
	name := bare
	if isURL && method != "" && method != "GET" {
		name = method + " " + bare
	}
	name = printable(name)
	included := matchAny(ls.include, name, bare, text) || len(ls.include) == 0
	selected, list := !matchAny(ls.exclude, name, bare, text) && included, &ls.unselected
	if selected {
		list = &ls.selected
	}
	named := func(l *label) bool { return l.name == name }
	at := slices.IndexFunc(*list, named)
	if at < 0 && len(*list) >= maxLabels {
		name = otherLabels
		at = slices.IndexFunc(*list, named)
	}
	if at >= 0 {
		return (*list)[at]
	}
	l := &label{name: name, selected: selected}
	if *list = append(*list, l); selected {
		l.key = uint64(len(*list))
	}
	return l
}

func matchAny(patterns []pattern, spellings ...string) (found bool) {
	for i := range patterns {
		if p := &patterns[i]; slices.ContainsFunc(spellings, p.regexp.MatchString) {
			p.matched, found = true, true
		}
	}
	return found
}

// withoutIDs groups URLs by their endpoint. It removes the credentials and the query, and replaces each
// path segment that is a number or a hexadecimal ID. A text that does not end in a URL is not changed.
func withoutIDs(text string) (name string, isURL bool) {
	at := strings.LastIndexByte(text, ' ') + 1
	before, url := text[:at], text[at:]
	if end := strings.IndexAny(url, "?#"); end >= 0 {
		url = url[:end]
	}
	if scheme, rest, ok := strings.Cut(url, "://"); ok {
		host, _, _ := strings.Cut(rest, "/")
		before, url = before+scheme+"://"+host[strings.LastIndexByte(host, '@')+1:], rest[len(host):]
	} else if !strings.HasPrefix(url, "/") {
		return text, false
	}
	segments := strings.Split(url, "/")
	for i, s := range segments {
		const shortestHexID = 8
		number, hex := strings.Trim(s, "0123456789") == "", strings.Trim(s, "0123456789abcdefABCDEF-") == ""
		if s != "" && number || hex && len(s) >= shortestHexID {
			segments[i] = "{id}"
		}
	}
	return before + strings.Join(segments, "/"), true
}

// printable shortens a name, and replaces its control characters.
func printable(name string) string {
	if runes := []rune(name); len(runes) > maxLabelLength {
		name = string(runes[:maxLabelLength]) + "…"
	}
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, name)
}

// names returns the names of the selected labels by key, or nil if the log has no labels.
func (ls *labels) names() (all []string) {
	for _, l := range ls.selected {
		all = append(all, l.name)
	}
	if !slices.ContainsFunc(all, func(name string) bool { return name != "" }) {
		return nil
	}
	return all
}

// check returns an error for a pattern of --label or --exclude-label that matched no row.
func (ls *labels) check() error {
	flags := []string{"--label", "--exclude-label"}
	for i, patterns := range [][]pattern{ls.include, ls.exclude} {
		at := slices.IndexFunc(patterns, func(p pattern) bool { return !p.matched })
		if at < 0 {
			continue
		}
		const listed = 10
		known := quotedNames(slices.Concat(ls.selected, ls.unselected))
		if known == nil {
			return fmt.Errorf("%s: the log has no labels: name their column with --columns, as in label=url", flags[i])
		}
		return fmt.Errorf("%s: no label matches %q: the log has %s", flags[i], patterns[at].text, humanize.Some(known, listed))
	}
	return nil
}

func quotedNames(all []*label) (names []string) {
	for _, l := range all {
		if l.name != "" {
			names = append(names, strconv.Quote(l.name))
		}
	}
	return names
}
