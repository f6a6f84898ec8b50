// Package command runs commands that a user has written as one string. No shell is involved, so a
// substituted value, such as a node's name, can only ever be an argument.
package command

import (
	"errors"
	"fmt"
	"strings"
)

// shellSyntax are the characters that are special to a shell outside of quotes.
const shellSyntax = "|&;<>()`*?~"

// Words splits a command at unquoted white space, as a shell would. It rejects syntax that needs a
// shell, such as pipes and variables.
func Words(text string) ([]string, error) {
	var (
		words  []string
		word   strings.Builder
		inWord bool
		quote  rune // the open quote character, or 0
	)
	runes := []rune(text)
	for i := 0; i < len(runes); i++ {
		r := runes[i]
		escapes := r == '\\' && quote != '\'' && i+1 < len(runes) && (quote == 0 || strings.ContainsRune("\"\\$`", runes[i+1]))
		switch {
		case escapes:
			i++
			word.WriteRune(runes[i])
			inWord = true
		case quote != 0 && r == quote:
			quote = 0
		case quote == 0 && (r == '"' || r == '\''):
			quote, inWord = r, true
		case quote == 0 && strings.ContainsRune(" \t\r\n", r):
			if inWord {
				words = append(words, word.String())
			}
			word.Reset()
			inWord = false
		case (r == '(' || r == ')') && strings.Count(word.String(), "{") > strings.Count(word.String(), "}"):
			word.WriteRune(r) // part of a placeholder, such as {leader(s2)}
		case quote == 0 && strings.ContainsRune(shellSyntax, r), quote != '\'' && r == '$':
			return nil, fmt.Errorf("%q: %q is shell syntax, but the command is not run by a shell: use sh -c '…', or quote it", text, r)
		default:
			word.WriteRune(r)
			inWord = true
		}
	}
	if quote != 0 {
		return nil, fmt.Errorf("%q: the quote %q is not closed", text, quote)
	}
	if inWord {
		words = append(words, word.String())
	}
	if len(words) == 0 {
		return nil, errors.New("the command is empty")
	}
	return words, nil
}
