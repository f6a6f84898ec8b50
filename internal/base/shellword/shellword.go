// Package shellword quotes the words of the commands that nines prints, so that a user can paste them into
// sh, bash or zsh.
package shellword

import (
	"regexp"
	"strings"
)

// plain matches a word that no shell interprets. zsh expands an equals sign at the start of a word.
var plain = regexp.MustCompile(`^[\pL\pN_@%+:,./-][\pL\pN_@%+:,./=-]*$`)

// Quote returns the text as one word of a command, in quotes if it needs them.
func Quote(text string) string {
	if plain.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// Join returns the command that consists of the words.
func Join(words ...string) string {
	quoted := make([]string, len(words))
	for i, w := range words {
		quoted[i] = Quote(w)
	}
	return strings.Join(quoted, " ")
}
