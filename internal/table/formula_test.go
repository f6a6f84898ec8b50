package table

import (
	"bytes"
	"strings"
	"testing"
)

func TestEscapeFormula(t *testing.T) {
	for text, want := range map[string]string{
		"=2+2": "'=2+2", "+a": "'+a", "-2+3": "'-2+3", "@SUM(A1)": "'@SUM(A1)", "\t=1": "'\t=1", " =1": "' =1", "'=1": "''=1",
		"": "", "-2.5": "-2.5", "+1e3": "+1e3", "'-5": "'-5", "'a'": "'a'", "a=b": "a=b",
	} {
		if got := EscapeFormula(text); got != want {
			t.Errorf("EscapeFormula(%q) = %q, want %q", text, got, want)
		}
	}
}

// A Reader returns the text that Write was given.
func FuzzWriteRead(f *testing.F) {
	for _, text := range []string{"=2+2", "'=2+2", "''@a", "'", "'-5", "-", `=A1&","`, "a"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if text != strings.TrimSpace(text) || strings.Contains(text, "\r") {
			return // the reader trims cells and normalizes line endings
		}
		var file bytes.Buffer
		if err := Write(&file, [][]string{{"id", "text"}, {"1", text}}); err != nil {
			t.Fatal(err)
		}
		r := NewReader(&file, &Book{})
		r.Header([]Column{{Name: "id"}, {Name: "text"}})
		if cells, err := r.Next(); err != nil || string(cells[1]) != text {
			t.Errorf("wrote %q, read %q: %v", text, cells, err)
		}
	})
}

func TestWriteEscapesControlCharacters(t *testing.T) {
	var got strings.Builder
	if err := Write(&got, [][]string{{"ERR \x1b[2J", "=\a"}}); err != nil || got.String() != `ERR \u001b[2J,'=\u0007`+"\n" {
		t.Errorf("wrote %q: %v", got.String(), err)
	}
}
