package listing

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/quick"
	"unicode/utf8"
)

// TestWriter checks that wrapping loses no word, and that only a single long word can exceed the width.
func TestWriter(t *testing.T) {
	f := func(seed uint64) bool {
		r := rand.New(rand.NewPCG(seed, 1))
		var words []string
		for range r.IntN(30) {
			words = append(words, strings.Repeat("µ", 1+r.IntN(15)))
		}
		l := Writer{Width: 40 + r.IntN(60)}
		l.Row(r.IntN(5), r.IntN(12), "name", strings.Join(words, " "))
		for line := range strings.Lines(l.Text.String()) {
			if utf8.RuneCountInString(line)-1 > l.Width {
				return false
			}
		}
		return slices.Equal(strings.Fields(l.Text.String()), append([]string{"name"}, words...))
	}
	if err := quick.Check(f, nil); err != nil {
		t.Error(err)
	}
	l := Writer{Width: 30}
	l.Row(1, 6, "a", "one two three four five six")
	l.Row(1, 6, "longer", "one")
	l.Row(2, 0, "", "one")
	if want := " a     one two three four five\n       six\n longer\n       one\n  one\n"; l.Text.String() != want {
		t.Errorf("%q, want %q", l.Text.String(), want)
	}
}
