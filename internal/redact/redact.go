// Package redact keeps passwords, tokens and keys out of everything that nines writes or prints.
//
// [Text] and [Args] mask what they recognize by its syntax: credentials in URLs, assignments and
// flags with names such as "password", and the idioms of common database clients. [Secrets] also
// remembers the values that it finds in the user's input, so that it can remove them from text
// that merely repeats them, and put them back for the process that needs them. [Secrets.Message] is
// for the sentences of nines itself, whose words it leaves intact.
package redact

import (
	"cmp"
	"slices"
	"strings"
)

// Mask replaces a secret that has no numbered placeholder.
const Mask = "REDACTED"

// Text masks the secrets in a command, a URL, a configuration file or a message.
func Text(text string) string { return (*Secrets)(nil).Text(text) }

// Args masks the secrets in the arguments of a command, or in a list of NAME=VALUE environment
// entries. Unlike [Text], it knows where a value with spaces ends.
func Args(args []string) []string { return (*Secrets)(nil).Args(args) }

// argSep delimits the items of a list that is scanned as one text. No argument can contain it.
const argSep = "\x00"

// mapArgs applies a function of text to a list, with each item in the context of the others.
func mapArgs(args []string, f func(string) string) []string {
	if len(args) == 0 {
		return args
	}
	text := f(joinArgs(args))
	return strings.Split(text[1:len(text)-1], argSep)
}

func joinArgs(args []string) string {
	var text strings.Builder
	text.WriteString(argSep)
	for _, arg := range args {
		text.WriteString(strings.ReplaceAll(arg, argSep, "\uFFFD") + argSep)
	}
	return text.String()
}

// A span is the byte range of a secret in a text.
type span struct{ from, to int }

// merge sorts spans and joins those that overlap or touch.
func merge(spans []span) (merged []span) {
	slices.SortFunc(spans, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	for _, s := range spans {
		if n := len(merged); n > 0 && s.from <= merged[n-1].to {
			merged[n-1].to = max(merged[n-1].to, s.to)
		} else {
			merged = append(merged, s)
		}
	}
	return merged
}

// replace substitutes each span of the text.
func replace(text string, spans []span, with func(secret string) string) string {
	if len(spans) == 0 {
		return text
	}
	var b strings.Builder
	at := 0
	for _, s := range merge(spans) {
		b.WriteString(text[at:s.from])
		b.WriteString(with(text[s.from:s.to]))
		at = s.to
	}
	return b.String() + text[at:]
}
