package humanize

import (
	"fmt"
	"strings"
	"unicode"
)

// Printable writes each control character in the form \u001b, except for tabs and line endings. Strings in
// JSON and EDN keep their value, and different keys remain different.
func Printable(text string) string {
	var escaped strings.Builder
	copied := 0
	for i, r := range text {
		if !isControl(r) || strings.HasPrefix(text[i:], "\r\n") {
			continue
		}
		fmt.Fprintf(&escaped, `%s\u%04x`, text[copied:i], r)
		copied = i + len(string(r))
	}
	if copied == 0 {
		return text
	}
	return escaped.String() + text[copied:]
}

func isControl(r rune) bool {
	if r > unicode.MaxLatin1 {
		return unicode.Is(unicode.Bidi_Control, r) // these reorder the text around them
	}
	return unicode.IsControl(r) && r != '\t' && r != '\n'
}
