package humanize

import (
	"regexp"
	"strings"
)

// plain matches a word that no shell interprets. zsh expands an equals sign at the start of a word.
var plain = regexp.MustCompile(`^[\pL\pN_@%+:,./-][\pL\pN_@%+:,./=-]*$`)

// ShellWord returns the text as one word of a command, in quotes if it needs them. A user can paste the result into sh,
// bash or zsh.
func ShellWord(text string) string {
	if plain.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// ShellWords returns the command that consists of the words.
func ShellWords(words ...string) string {
	quoted := make([]string, len(words))
	for i, w := range words {
		quoted[i] = ShellWord(w)
	}
	return strings.Join(quoted, " ")
}
