package golden

import (
	"strings"
	"testing"
)

// Values checks that a message contains each of the values, which are separated by spaces, in any order. A part of a
// longer word or number does not count. Those numbers, positions and identifiers are behavior, whereas the wording is
// left to the golden files.
func Values(t testing.TB, message, values string) {
	t.Helper()
	for value := range strings.FieldsSeq(values) {
		if !Mentions(message, value) {
			t.Errorf("the message lacks %s:\n%s", value, message)
		}
	}
}

// Check compares a message with the golden text of that name, and checks its [Values].
func Check(t testing.TB, messages *Messages, name, message, values string) {
	t.Helper()
	messages.Check(t, name, message)
	Values(t, message, values)
}

// Error is [Check] for an error, which must not be nil.
func Error(t testing.TB, messages *Messages, name string, err error, values string) {
	t.Helper()
	messages.Error(t, name, err)
	if err != nil {
		Values(t, err.Error(), values)
	}
}

// ErrorIf checks that there is an error exactly if one is wanted, and compares it with the golden text.
func ErrorIf(t testing.TB, messages *Messages, name string, err error, wanted bool) {
	t.Helper()
	if wanted {
		messages.Error(t, name, err)
	} else if err != nil {
		t.Errorf("%s: %v", name, err)
	}
}

// Mentions reports whether a message contains a value as a whole word or number.
func Mentions(message, value string) bool {
	for i := range len(message) {
		if strings.HasPrefix(message[i:], value) && isBoundary(message, i) && isBoundary(message, i+len(value)) {
			return true
		}
	}
	return false
}

// isBoundary reports whether a text can be cut before byte i without splitting a word or a number.
func isBoundary(text string, i int) bool {
	return !inWord(text, i-1) || !inWord(text, i)
}

// inWord reports whether byte i of a text belongs to a word or a number, such as n1 or 1,000.5.
func inWord(text string, i int) bool {
	if i < 0 || i >= len(text) {
		return false
	}
	c := text[i]
	if c == '.' || c == ',' {
		return isDigit(text, i-1) && isDigit(text, i+1)
	}
	return isDigit(text, i) || c == '_' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
}

func isDigit(text string, i int) bool {
	return i >= 0 && i < len(text) && '0' <= text[i] && text[i] <= '9'
}
