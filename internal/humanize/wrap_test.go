package humanize

import (
	"slices"
	"testing"
)

func TestWrap(t *testing.T) {
	for text, want := range map[string][]string{
		"":               {""},
		" 12\tµs \n":     {"12 µs"},
		"123 µs":         {"123", "µs"},
		"a too-long b c": {"a", "too-long", "b c"},
	} {
		if got := Wrap(text, 5); !slices.Equal(got, want) {
			t.Errorf("Wrap(%q, 5) = %q, want %q", text, got, want)
		}
	}
}

func TestWrapWordsMeasuresTheIndent(t *testing.T) {
	got := WrapWords([]string{"a", "1 s", "b", "c", "d"}, "  ", func(line string) bool { return len(line) <= 5 })
	if want := []string{"a 1 s", "  b c", "  d"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
