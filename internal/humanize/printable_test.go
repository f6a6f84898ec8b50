package humanize

import (
	"encoding/json"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestEscape(t *testing.T) {
	for text, want := range map[string]string{
		"größer\t3 µs\r\n\n":   "größer\t3 µs\r\n\n",
		"\x1b]0;title\a":       `\u001b]0;title\u0007`,
		"FAIL\rPASS":           `FAIL\u000dPASS`,
		"\x00\x7f\u009b\u202e": `\u0000\u007f\u009b\u202e`,
		"\x1b cut \xc3":        `\u001b cut ` + "\xc3", // a write may end within a character
	} {
		if got := Printable(text); got != want {
			t.Errorf("Escape(%q) = %q, want %q", text, got, want)
		}
	}
}

func FuzzEscapeKeepsJSON(f *testing.F) {
	f.Add("a\\\x7f\u009b\x1b\u202e")
	f.Fuzz(func(t *testing.T, text string) {
		text = strings.ToValidUTF8(text, string(utf8.RuneError))
		encoded, err := json.Marshal(text)
		if err != nil {
			t.Fatal(err)
		}
		var got string
		if err := json.Unmarshal([]byte(Printable(string(encoded))), &got); err != nil || got != text {
			t.Errorf("%q became %q: %v", text, got, err)
		}
	})
}
