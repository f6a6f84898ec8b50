package edn

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// maxText limits the length of a string, symbol or number.
const maxText = 1 << 20

func (r *Reader) fail(format string, args ...any) error {
	return &SyntaxError{r.line, r.col, fmt.Sprintf(format, args...)}
}

// unexpectedEOF turns io.EOF into a syntax error that says what was expected.
func (r *Reader) unexpectedEOF(err error, want string) error {
	if errors.Is(err, io.EOF) {
		return r.fail("unexpected end of input: want %s", want)
	}
	return err
}

func (r *Reader) peek() (byte, error) {
	if len(r.ahead) == 0 {
		if err := r.fill(1); err != nil {
			return 0, err
		}
	}
	return r.ahead[0], nil
}

// fill reads until n bytes are ahead. It returns an error if there are fewer.
func (r *Reader) fill(n int) error {
	_, _ = r.in.Discard(r.in.Buffered() - len(r.ahead)) // cannot fail within the buffer
	_, err := r.in.Peek(n)
	r.ahead, _ = r.in.Peek(r.in.Buffered())
	return err
}

// peekSecond returns the byte after the next one, or 0 if there is none.
func (r *Reader) peekSecond() byte {
	if len(r.ahead) < 2 && r.fill(2) != nil {
		return 0
	}
	return r.ahead[1]
}

// take consumes the byte that was peeked at.
func (r *Reader) take() byte {
	c := r.ahead[0]
	r.ahead = r.ahead[1:]
	r.read++
	if c == '\n' {
		r.line, r.col = r.line+1, 1
	} else {
		r.col++
	}
	return c
}

// space skips white space, commas, comments and values discarded with #_. It returns the next byte
// without consuming it.
func (r *Reader) space() (byte, error) {
	discard := 0 // number of following values to discard
	for {
		c, err := r.peek()
		switch {
		case r.read > maxSize:
			return 0, r.fail("a value is larger than %d MB: want one operation per value", maxSize>>20)
		case err != nil && discard > 0:
			return 0, r.unexpectedEOF(err, "a value")
		case err != nil:
			return 0, err
		case c == ' ' || c == ',' || c >= '\t' && c <= '\r':
			r.take()
		case c == ';':
			for c != '\n' && r.read <= maxSize {
				r.take()
				if c, err = r.peek(); err != nil {
					return 0, err
				}
			}
		case c == '#' && r.peekSecond() == '_':
			r.take()
			r.take()
			discard++
		case discard > 0:
			if _, err := r.value(); err != nil {
				return 0, err
			}
			discard--
		default:
			return c, nil
		}
	}
}

// token reads a symbol, number or the name of a keyword.
func (r *Reader) token() (string, error) {
	r.text = r.text[:0]
	for {
		c, err := r.peek()
		if err != nil && err != io.EOF {
			return "", err
		}
		if err == io.EOF || c <= ' ' || strings.IndexByte(`,;"[](){}\^`, c) >= 0 {
			if len(r.text) == 0 && err != nil {
				return "", r.unexpectedEOF(err, "a name")
			}
			if len(r.text) == 0 {
				return "", r.fail("a name is missing")
			}
			return string(r.text), nil
		}
		if len(r.text) == maxText {
			return "", r.fail("a name is longer than %d bytes", maxText)
		}
		r.text = append(r.text, r.take())
	}
}

// atom reads nil, a boolean, a number or a symbol.
func (r *Reader) atom(v Value) (Value, error) {
	text, err := r.token()
	if err != nil {
		return v, err
	}
	v.Text = text
	switch first := text[0]; {
	case text == "nil", text == "null" && r.json:
		v.Kind = Nil
	case text == "true" || text == "false":
		v.Kind = Bool
	case first >= '0' && first <= '9', (first == '-' || first == '+') && len(text) > 1 && text[1] >= '0' && text[1] <= '9':
		v.Kind = Number
		v.Text = strings.TrimPrefix(strings.TrimRight(text, "NM"), "+") // 1N is a big integer, 1M an exact decimal
	default:
		v.Kind = Symbol
	}
	return v, nil
}

var escapes = map[byte]byte{'n': '\n', 't': '\t', 'r': '\r', '"': '"', '\\': '\\', 'b': '\b', 'f': '\f', '/': '/'}

func (r *Reader) string(v Value) (Value, error) {
	v.Kind = String
	r.take()
	r.text = r.text[:0]
	for {
		c, err := r.peek()
		if err != nil {
			return v, r.unexpectedEOF(err, fmt.Sprintf("the closing quote of the string at line %d, column %d", v.Line, v.Col))
		}
		r.take()
		switch c {
		case '"':
			v.Text = string(r.text)
			return v, nil
		case '\\':
			next, err := r.peek()
			if err != nil {
				return v, r.unexpectedEOF(err, "a character after the backslash")
			}
			if plain, ok := escapes[next]; ok {
				c = plain
				r.take()
			} else if letter, ok := r.escaped(); ok {
				r.text = utf8.AppendRune(r.text, letter)
				continue
			} // other escapes are kept as written: strings are only compared
		}
		if len(r.text) == maxText {
			return v, r.fail("a string is longer than %d bytes", maxText)
		}
		r.text = append(r.text, c)
	}
}

// escaped consumes the rest of a \u0041 escape, or of a surrogate pair of them.
func (r *Reader) escaped() (letter rune, ok bool) {
	unit := func(b []byte) rune {
		if len(b) != 5 || b[0] != 'u' {
			return -1
		}
		n, err := strconv.ParseUint(string(b[1:]), 16, 16)
		if err != nil {
			return -1
		}
		return rune(n)
	}
	_ = r.fill(11) // the input may end earlier
	b := r.ahead[:min(11, len(r.ahead))]
	if letter = unit(b[:min(5, len(b))]); letter < 0 {
		return 0, false
	}
	size := 5
	if len(b) == 11 && b[5] == '\\' {
		if both := utf16.DecodeRune(letter, unit(b[6:])); both != utf8.RuneError {
			letter, size = both, 11
		}
	}
	for range size {
		r.take()
	}
	return letter, true
}

// character reads \a or \newline as a symbol.
func (r *Reader) character(v Value) (Value, error) {
	v.Kind = Symbol
	r.take()
	c, err := r.peek()
	if err != nil {
		return v, r.unexpectedEOF(err, "a character")
	}
	r.take()
	v.Text = string(c)
	if isTag(c) {
		if next, err := r.peek(); err == nil && isTag(next) {
			rest, err := r.token()
			v.Text += rest
			return v, err
		}
	}
	return v, nil
}
