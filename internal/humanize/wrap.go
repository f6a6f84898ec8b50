package humanize

import (
	"strings"
	"unicode/utf8"
)

// Wrap breaks text at spaces into lines of at most width characters, and returns at least one line. A
// longer word gets a line of its own.
func Wrap(text string, width int) []string {
	return WrapWords(strings.Fields(text), "", func(line string) bool { return utf8.RuneCountInString(line) <= width })
}

// WrapWords is [Wrap] for a caller that splits or measures text in its own way. Every line after the
// first starts with indent.
func WrapWords(words []string, indent string, fits func(line string) bool) []string {
	var lines []string
	line := ""
	for i, word := range words {
		switch {
		case i == 0:
			line = word
		case fits(line + " " + word):
			line += " " + word
		default:
			lines = append(lines, line)
			line = indent + word
		}
	}
	return append(lines, line)
}
