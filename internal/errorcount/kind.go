package errorcount

import (
	"slices"
	"strings"
	"unicode"
)

// detail stands for a number or an address in a [Kind].
const detail = "#"

// Kind returns what the occurrences of an error have in common: its words, without those that have digits, such as
// times, IDs, addresses and the names of nodes. Codes are kept, because they tell errors apart.
func Kind(text string) string {
	var kept []string
	label := "" // the last word that was kept
	for _, word := range strings.FieldsFunc(text, isSeparator) {
		word = strings.Trim(word, ".:")
		switch {
		case word == "":
		case !strings.ContainsAny(word, digits) || isCode(text, label, word):
			kept, label = append(kept, word), word
		case len(kept) == 0 || kept[len(kept)-1] != detail: // an IPv6 address has more words than an IPv4 address
			kept = append(kept, detail)
		}
	}
	return strings.Join(kept, " ")
}

// Example returns the text of an error for a report, which says if its count may include other numbers or addresses.
func Example(text string) string {
	if strings.Contains(Kind(text), detail) {
		return strings.TrimSuffix(text, ".") + " (or similar)"
	}
	return text
}

const digits = "0123456789"

func isSeparator(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune(".:_-", r)
}

// isCode reports whether a word with digits says which error a text is. label is the word before it.
func isCode(text, label, word string) bool {
	if i := strings.LastIndexByte(word, ':'); i >= 0 { // code:14, or an address
		label, word = word[:i], word[i+1:]
	}
	consistsOf := func(chars string) bool { return strings.Trim(word, chars) == "" }
	if unicode.IsUpper(rune(word[0])) { // HY000 or ORA-00060, but no hexadecimal ID
		return len(word) < 8 || !consistsOf(digits+"ABCDEF-")
	}
	if !consistsOf(digits+"-ABCDEFGHIJKLMNOPQRSTUVWXYZ") || len(word) > 6 {
		return false
	}
	announces := func(ending string) bool { return strings.HasSuffix(strings.ToLower(label), ending) }
	if slices.ContainsFunc([]string{"code", "status", "sqlstate", "http", "err", "error", "errno", "exception", "signal"}, announces) {
		return true
	}
	// Without a label, only an HTTP status or a SQLSTATE in a prominent place counts.
	prominent := label == "" || strings.Contains(text, "("+word+")") && !strings.Contains(text, "=("+word) ||
		strings.HasSuffix(text, ": "+word) || slices.ContainsFunc([]string{"got", "returned", "response", "unexpected"}, announces)
	return prominent && (len(word) == 3 && word >= "300" && word < "600" || len(word) == 5)
}
