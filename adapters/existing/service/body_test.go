package service

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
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

func TestCompressedBody(t *testing.T) {
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	_, _ = io.WriteString(w, "all good")
	_ = w.Close()
	for name, c := range map[string]struct {
		probe          HTTP
		accepted, body string
		fails          bool
	}{
		"compressed":      {probe: HTTP{Body: "good"}, accepted: "gzip", body: zipped.String()},
		"empty":           {accepted: "gzip"},
		"damaged":         {accepted: "gzip", body: "no gzip header", fails: true},
		"a range":         {probe: HTTP{Header: http.Header{"Range": {"bytes=5-"}}}, body: zipped.String()[5:]},
		"the user's wish": {probe: HTTP{Header: http.Header{"Accept-Encoding": {"br"}}}, accepted: "br"},
	} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
			if got := q.Header.Get("Accept-Encoding"); got != c.accepted {
				t.Errorf("%s: the probe accepts %q, want %q", name, got, c.accepted)
			}
			w.Header().Set("Content-Encoding", "GZIP")
			_, _ = io.WriteString(w, c.body)
		}))
		c.probe.URL = s.URL
		if err := errors.Join(c.probe.Open(), c.probe.Probe(t.Context()), c.probe.Close()); (err != nil) != c.fails {
			t.Errorf("%s: got %v, want an error: %t", name, err, c.fails)
		}
		s.Close()
	}
}
