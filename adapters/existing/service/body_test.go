package service

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

type spaces struct{}

func (spaces) Read(p []byte) (int, error) { return copy(p, strings.Repeat(" ", len(p))), nil }

func TestSearch(t *testing.T) {
	const text = "all good"
	after := func(n int64, rest io.Reader) io.Reader { return io.MultiReader(io.LimitReader(spaces{}, n), rest) }
	for name, c := range map[string]struct {
		body         io.Reader
		verdict, err error
	}{
		"after 2 MB":            {body: after(2e6, strings.NewReader(text))},
		"across reads":          {body: iotest.OneByteReader(after(20, strings.NewReader(text)))},
		"in the last read":      {body: iotest.DataErrReader(strings.NewReader(text))},
		"before endless data":   {body: io.MultiReader(strings.NewReader(text), spaces{})},
		"missing":               {body: after(2e6, strings.NewReader("all bad")), verdict: errNoText},
		"beyond the limit":      {body: after(maxSearched, strings.NewReader(text)), verdict: errTooLarge},
		"cut off before":        {body: after(10, iotest.ErrReader(io.ErrUnexpectedEOF)), err: io.ErrUnexpectedEOF},
		"cut off after a match": {body: io.MultiReader(strings.NewReader(text), iotest.ErrReader(io.ErrUnexpectedEOF)), err: io.ErrUnexpectedEOF},
	} {
		if verdict, err := search(c.body, text); verdict != c.verdict || err != c.err {
			t.Errorf("%s: got %v and %v, want %v and %v", name, verdict, err, c.verdict, c.err)
		}
	}
}
