package table

import (
	"fmt"
	"strings"
	"testing"

	"nines/internal/test/golden"
	"nines/internal/test/messagetest"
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
	} {
		book := &Book{File: "f"}
		r := NewReader(strings.NewReader("class;outage_ms\nx;"+strings.ReplaceAll(cells, " ", "\nx;")), book)
		r.Header([]Column{{Name: "class"}, {Name: "outage_s", Instant: true}})
		for _, err := r.Next(); err == nil; _, err = r.Next() {
		}
		err := book.Err()
		messagetest.ErrorIf(t, messages, cells, err, refused != "")
		if refused != "" {
			messagetest.Values(t, fmt.Sprint(err), "f:2 outage_ms "+refused)
		}
	}
}
