package table

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"nines/testbed/support/golden"
)

func TestThousandsSeparators(t *testing.T) {
	messages := golden.Open(t)
	for cells, refused := range map[string]string{
		"1.250 980,5 2.100": "1.250",
		"1.250 980 2.100":   "1.250",
		"1,250 980.5":       "1,250",
		"1,250 980 2,5":     "",
		"1.250 980 2.5":     "",
		"1.250 0.125 7":     "",
		"1.250 2.100":       "",
		"2.5 980,5":         "",
		"1.250 2.100,5":     "1.250",
		"1.250 2,100.5 7":   "",
	} {
		book := &Book{File: "f"}
		r := NewReader(strings.NewReader("class;outage_ms\nx;"+strings.ReplaceAll(cells, " ", "\nx;")), book)
		r.Header([]Column{{Name: "class"}, {Name: "outage_s", Instant: true}})
		for _, err := r.Next(); err == nil; _, err = r.Next() {
		}
		err := book.Err()
		golden.ErrorIf(t, messages, cells, err, refused != "")
		if refused != "" {
			golden.Values(t, fmt.Sprint(err), "f:2 outage_ms "+refused)
		}
	}
}

func TestGroupedTimes(t *testing.T) {
	const ms = time.Millisecond
	for text, want := range map[string]time.Duration{
		"1,250.5":           1250500 * time.Microsecond,
		"1.250,5":           1250500 * time.Microsecond,
		"-1'250.5":          -1250500 * time.Microsecond,
		"1\u202f250,5":      1250500 * time.Microsecond,
		"1 250":             1250 * ms,
		"1,250,000":         1_250_000 * ms,
		"1.700.000.000.020": 1_700_000_000_020 * ms,
	} {
		for _, comma := range []bool{false, true} {
			if got, ok := ParseTime([]byte(text), ms, comma); !ok || got != want {
				t.Errorf("%q is read as %v (%t), want %v", text, got, ok, want)
			}
		}
	}
	for _, text := range []string{"1,250", "1,25.5", "1,2500.5", "1250,000.5", "0,250.5", "1,250,5", "1,250.", "1,250.000,5", "1 25", "10.0.0.1", ",250.5"} {
		if got, ok := ParseTime([]byte(text), ms, false); ok {
			t.Errorf("%q is read as %v", text, got)
		}
	}
}

// FuzzUngrouped checks that a text is either unchanged, or becomes a number with the same digits.
func FuzzUngrouped(f *testing.F) {
	for _, text := range []string{"1,250.5", "-12.345.678,9", "1\u00a0250", "1,250"} {
		f.Add(text)
	}
	digits := func(text string) string {
		return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r < '0' || r > '9' }), "")
	}
	f.Fuzz(func(t *testing.T, text string) {
		plain := string(Ungrouped([]byte(text)))
		if plain == text {
			return
		}
		_, err := strconv.ParseFloat(plain, 64)
		if errors.Is(err, strconv.ErrSyntax) || digits(plain) != digits(text) || string(Ungrouped([]byte(plain))) != plain {
			t.Errorf("%q becomes %q", text, plain)
		}
	})
}
