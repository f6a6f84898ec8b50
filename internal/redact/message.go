package redact

import (
	"regexp"
	"slices"
	"strings"
)

// Message is [Secrets.Text] for a message of nines, which may quote the user's input and a server's output.
// A sentence may go on after a name that marks a secret, as in `unknown field "password": there are ...` or
// `--token needs a value`. Message leaves such words, unless they are a known secret.
func (s *Secrets) Message(text string) string {
	return s.mask(text, func(s *Secrets) []span {
		marked := findExcept(text, func(at span) bool {
			_, known := s.masks[text[at.from:at.to]]
			return !known && isProse(text, at) && !inQuotedLine(text, at)
		})
		return append(marked, s.occurrences(text)...)
	})
}

// quoteLabel begins a line with which a message quotes a node's command or its log.
var quoteLabel = regexp.MustCompile(`^ *(?:command|log): `)

// quoteHeading ends a line below which a message quotes a log, with deeper indentation.
const quoteHeading = "last output:"

// inQuotedLine reports whether a span is in a line that a message quotes.
func inQuotedLine(text string, at span) bool {
	indent := func(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }
	start := strings.LastIndexByte(text[:at.from], '\n') + 1
	if quoteLabel.MatchString(text[start:at.from]) {
		return true
	}
	for depth := indent(text[start:]); depth > 0 && start > 0; {
		end := start - 1
		if start = strings.LastIndexByte(text[:end], '\n') + 1; indent(text[start:end]) < depth {
			return strings.HasSuffix(text[start:end], quoteHeading)
		}
	}
	return false
}

// isProse reports whether a span continues a sentence: it follows a name and a space, and begins with a word
// in lower case, after which comes another word, a number or a quotation.
func isProse(text string, at span) bool {
	return afterName.MatchString(lineBefore(text, at)) && prose.MatchString(text[at.from:])
}

func lineBefore(text string, at span) string {
	return text[strings.LastIndexByte(text[:at.from], '\n')+1 : at.from]
}

var (
	afterName = regexp.MustCompile(`[\w"]{2}:? $`) // but not after a short flag, as in a command
	prose     = regexp.MustCompile(`^[a-z]+ (?:(?:[A-Za-z][-A-Za-z_']*|[\d.]+[a-z]{0,2}|n\d+)(?:[\s,.:;)]|$)|["(])`)
	plainWord = regexp.MustCompile(`^[A-Za-z][a-z]*$`)
)

// minUnnamed is the length from which a value may be a secret although its name does not say so.
const minUnnamed = 8

// MayBeSecret reports whether a value that a server returned under a name may be a credential. It is not
// if the name does not say so, and the value is short or a plain word: a role, a node or an ID.
func MayBeSecret(name, value string) bool {
	name = strings.ToLower(name)
	return isSecretName(name) || slices.Contains(queryNames, lastWord(name)) || len(value) >= minUnnamed && !plainWord.MatchString(value)
}
