package edn

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
)

const (
	// maxDepth limits nesting, and thus stack use.
	maxDepth = 64
	// MaxItems limits the number of values nested in one value, and thus memory use.
	MaxItems = 1 << 19
	// maxSize limits the bytes in one value and the space before it, and thus parsing time.
	maxSize = 16 << 20
)

// A SyntaxError is a parse error with its position.
type SyntaxError struct {
	Line, Col int
	Text      string
}

func (e *SyntaxError) Error() string { return fmt.Sprintf("%d:%d: %s", e.Line, e.Col, e.Text) }

// A Reader reads a stream of values.
type Reader struct {
	in        *bufio.Reader
	ahead     []byte // the bytes in the buffer of in that have not been taken
	line, col int    // position of the next byte
	read      int    // bytes since the last value
	text      []byte
	json      bool // the input is JSON: map keys are strings followed by a colon
	depth     int  // current nesting depth; 0 between values
	count     int  // items so far in the current top-level value
}

// NewReader returns a Reader of r.
func NewReader(r io.Reader) *Reader {
	size := 1 << 16
	if short, ok := r.(*bytes.Reader); ok { // a CSV history needs a Reader for each cell with a transaction
		size = min(size, short.Len())
	}
	return &Reader{in: bufio.NewReaderSize(r, size), line: 1, col: 1}
}

// Each calls do with every element of the input. If the first value is a vector or a list, these are its
// elements, of which only one is in memory at a time. Otherwise they are the top-level values. Each
// stops at the first error, which is a [*SyntaxError] or comes from the underlying reader or from do.
func (r *Reader) Each(do func(*Value) error) error {
	closing, err := r.enter()
	for err == nil {
		var c byte
		r.read = 0
		c, err = r.space()
		switch {
		case err == io.EOF && closing != 0:
			return r.fail("unexpected end of input in the outermost list: want %q", closing)
		case err != nil:
		case closing != 0 && c == closing:
			r.take()
			closing = 0 // values after the list are read too
		default:
			var v Value
			r.count = 0
			if v, err = r.value(); err == nil {
				err = do(&v)
			}
		}
	}
	if err == io.EOF {
		return nil
	}
	return err
}

// enter consumes the opening of an outermost vector or list, and returns its closing delimiter, or 0 if
// there is none.
func (r *Reader) enter() (closing byte, err error) {
	for {
		c, err := r.space()
		switch {
		case err != nil:
			return 0, err
		case c == '[' || c == '(':
			r.take()
			return closers[c], nil
		case c != '#' || !isTag(r.peekSecond()):
			return 0, nil
		}
		r.take()
		if _, err := r.token(); err != nil {
			return 0, err
		}
	}
}

var closers = map[byte]byte{'[': ']', '(': ')', '{': '}'}

// isTag reports whether a # followed by c begins a tag.
func isTag(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
}

// value reads one value, skipping any tag or metadata before it.
func (r *Reader) value() (Value, error) {
	if r.depth > maxDepth {
		return Value{}, r.fail("values are nested more than %d levels deep", maxDepth)
	}
	r.depth++
	defer func() { r.depth-- }()
	for {
		c, err := r.space()
		if err != nil {
			return Value{}, r.unexpectedEOF(err, "a value")
		}
		at := Value{Line: r.line, Col: r.col}
		switch c {
		case '[', '(', '{':
			return r.items(at)
		case '"':
			return r.string(at)
		case '\\':
			return r.character(at)
		case ':':
			r.take()
			at.Kind = Keyword
			at.Text, err = r.token()
			return at, err
		case ']', ')', '}':
			return at, r.fail("unmatched %q", c)
		case '^': // skip the metadata, which precedes the actual value
			r.take()
			if _, err := r.value(); err != nil {
				return at, err
			}
		case '#':
			set, err := r.hash(&at)
			if set || err != nil {
				if err != nil {
					return at, err
				}
				return r.items(at)
			}
		default:
			return r.atom(at)
		}
	}
}

// hash consumes a # and any tag after it. set reports that the items of a set follow.
func (r *Reader) hash(at *Value) (set bool, err error) {
	r.take()
	switch c, err := r.peek(); {
	case err != nil:
		return false, r.unexpectedEOF(err, "a tag or a set")
	case c == '{':
		at.Kind = Set
		return true, nil
	case c == '#': // ##Inf: the token that follows is a symbol
		r.take()
		return false, nil
	case isTag(c):
		_, err := r.token()
		return false, err
	default:
		return false, r.fail("%q after # does not begin a tag, a set or a comment", c)
	}
}

// items reads a collection.
func (r *Reader) items(v Value) (Value, error) {
	c, _ := r.peek()
	r.take()
	closing := closers[c]
	switch {
	case v.Kind == Set:
	case c == '[':
		v.Kind = Vector
	case c == '(':
		v.Kind = List
	default:
		v.Kind = Map
	}
	for {
		c, err := r.space()
		switch {
		case err != nil:
			return v, r.unexpectedEOF(err, fmt.Sprintf("the %q that closes the collection at line %d, column %d", closing, v.Line, v.Col))
		case c == closing:
			if v.Kind == Map && len(v.Items)%2 != 0 {
				return v, r.fail("the map at line %d, column %d has a key without a value", v.Line, v.Col)
			}
			r.take()
			return v, nil
		case c == ':' && r.isName(&v):
			r.take()
			if _, err = r.space(); err != nil {
				continue // the next call of space reports the error
			}
		}
		if r.count++; r.count > MaxItems {
			return v, r.fail("a value contains more than %d items: want one operation per value", MaxItems)
		}
		item, err := r.value()
		if err != nil {
			return v, err
		}
		v.Items = append(v.Items, item)
	}
}

// isName reports whether the last item of v is a JSON object key, which a colon follows. The outermost
// map decides whether the input is JSON, since in EDN an operation has keyword keys.
func (r *Reader) isName(v *Value) bool {
	if v.Kind != Map || len(v.Items)%2 == 0 || v.Items[len(v.Items)-1].Kind != String {
		return false
	}
	r.json = r.json || r.depth == 1
	return r.json
}
