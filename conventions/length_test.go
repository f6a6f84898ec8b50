package conventions

import (
	"strings"
	"testing"
)

// TestManualIsShort limits the words of each part of the manual, counted as wc -w does.
func TestManualIsShort(t *testing.T) {
	generated := func(name string) bool { return strings.HasPrefix(name, "docs/reference/") }
	all := documents(t)
	for _, part := range []struct {
		name string
		most int
		has  func(name string) bool
	}{
		{"README.md", 999, func(name string) bool { return name == "README.md" }},
		{"docs/reference", 45_000, generated},
		{"the rest of docs", 50_000, func(name string) bool { return strings.HasPrefix(name, "docs/") && !generated(name) }},
	} {
		words := 0
		for _, d := range all {
			if part.has(d.name) {
				words += len(strings.Fields(d.text))
			}
		}
		if words == 0 || words > part.most {
			t.Errorf("%s has %d words, want 1 to %d: leave something out, or say it in only one place", part.name, words, part.most)
		}
	}
}
