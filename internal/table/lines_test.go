package table

import (
	"errors"
	"io"
	"strings"
	"testing"

	"nines/testbed/support/golden"
)

var columns = []Column{{Name: "name"}, {Name: "note", Optional: true}, {Name: "at_ms", Instant: true}}

// all reads a table and formats each row as its line number and its cells in brackets.
func all(text io.Reader) (rows []string, err error) {
	book := &Book{File: "f"}
	t := NewReader(text, book)
	t.Header(columns)
	for book.Err() == nil {
		cells, err := t.Next()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return rows, err
		}
		var row strings.Builder
		for _, c := range cells {
			row.WriteString("[" + string(c) + "]")
		}
		rows = append(rows, string(rune('0'+t.Line))+row.String())
	}
	return rows, book.Err()
}

// A quoted cell may span lines, and the line numbers of later rows remain correct.
func TestCellsOfSeveralLines(t *testing.T) {
	messages := golden.Open(t)
	for name, c := range map[string]struct{ text, want string }{
		"in a row":           {"name,note,at_ms\na,\"one\ntwo\",1\nb,,2\n", "2[a][one\ntwo][1] 4[b][][2]"},
		"with other ends":    {"name,note,at_ms\r\na,\"one\r\n\r\ntwo\",1\r\nb,,2\r\n", "2[a][one\n\ntwo][1] 5[b][][2]"},
		"with quotes in it":  {"name,note,at_ms\na,\"the \"\"one\"\"\nand, \"\"two\"\"\",1\n", "2[a][the \"one\"\nand, \"two\"][1]"},
		"at the end":         {"name;at_ms;note\na;1;\"x\n;y\"", "2[a][1][x\n;y]"},
		"in a name":          {"name,\"note\",\"at\n(ms)\"\na,b,1\n", "3[a][b][1]"},
		"in a title":         {"\"Night test,\nby the lab\"\nname,note,at_ms\na,b,1\n", "4[a][b][1]"},
		"an inch is a quote": {"name,note,at_ms\na,3.5\" disk,1\nb,,2\n", "2[a][3.5\" disk][1] 3[b][][2]"},
	} {
		rows, err := all(strings.NewReader(c.text))
		if got := strings.Join(rows, " "); err != nil || got != c.want {
			t.Errorf("%s: %q, %v; want %q", name, got, err, c.want)
		}
	}
	_, err := all(strings.NewReader("name,note,at_ms\nx,,1\na,\"one,1\nb,,2\n"))
	golden.Error(t, messages, "an open quote", err, "f:3:3")
}

// endless is a reader that repeats a text forever.
type endless struct {
	begin, text string
	read        int
}

func (e *endless) Read(b []byte) (int, error) {
	rest := e.begin[min(e.read, len(e.begin)):]
	if rest == "" {
		repeated := strings.Repeat(e.text, len(b)/len(e.text)+2)
		rest = repeated[(e.read-len(e.begin))%len(e.text):]
	}
	n := copy(b, rest)
	e.read += n
	return n, nil
}

// The reader gives up on malformed input, even if it never ends.
func TestEndlessTables(t *testing.T) {
	messages := golden.Open(t)
	const head = "name,note,at_ms\n"
	for name, c := range map[string]struct{ begin, text, values string }{
		"nothing":        {"", "\n", "2"},
		"spaces":         {"", " ", "16"},
		"a title":        {"", "a title\n", ""},
		"names":          {"", "name,", "16"},
		"blank rows":     {head, "\n", "2"},
		"bare commas":    {head, ",,\n", "2"},
		"a row":          {head, "a,", "16"},
		"a quote":        {head + "a,\"", "b\n", "f:2:3"},
		"too many cells": {head, "a,b,c,d\n", "4"},
	} {
		text := &endless{begin: c.begin, text: c.text}
		_, err := all(text)
		var problems Problems
		if !errors.As(err, &problems) {
			t.Errorf("%s: %v", name, err)
			continue
		}
		golden.Error(t, messages, name, problems[0], c.values)
		if text.read > 2*MaxLine {
			t.Errorf("%s: %d MB were read", name, text.read>>20)
		}
	}
}
