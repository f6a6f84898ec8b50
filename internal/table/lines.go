package table

import (
	"bufio"
	"bytes"
	"errors"
	"io"
)

// errLong reports a row longer than [MaxLine].
var errLong = errors.New("the row is too long")

// row reads the next non-empty row. A quoted cell may span several lines.
func (t *Reader) row() ([]byte, error) {
	for ; t.blank <= maxBlankRows; t.blank++ {
		row, err := t.line()
		switch {
		case errors.Is(err, errLong):
			t.book.Add(t.Line, 0, "", "a line is longer than %d MB", MaxLine>>20)
			return nil, t.book.Err()
		case err != nil && (!errors.Is(err, io.EOF) || len(row) == 0):
			return nil, err
		}
		t.unterminated = err != nil
		if row = trimEOL(row); len(row) == 0 {
			continue
		}
		if bytes.IndexByte(row, '"') >= 0 && t.inQuotes(row, false) {
			return t.readContinuation(row)
		}
		return row, nil
	}
	t.book.Add(t.Line, 0, "", "more than %d million blank rows precede this line: remove them", maxBlankRows/1_000_000)
	return nil, t.book.Err()
}

func (t *Reader) line() ([]byte, error) {
	line, err := t.in.ReadSlice('\n')
	if len(line) > 0 {
		t.lines++
		t.Line = t.lines
	}
	if !errors.Is(err, bufio.ErrBufferFull) {
		return line, err
	}
	t.long = append(t.long[:0], line...)
	err = t.readRestOfLine()
	return t.long, err
}

// readRestOfLine appends the rest of the current line to t.long.
func (t *Reader) readRestOfLine() error {
	for {
		piece, err := t.in.ReadSlice('\n')
		t.long = append(t.long, piece...)
		switch {
		case len(t.long) > MaxLine:
			return errLong
		case !errors.Is(err, bufio.ErrBufferFull):
			return err
		}
	}
}

// readContinuation appends lines to a row until its open quoted cell is closed. If it is never closed, the row
// runs to the end of the input, and split reports the error.
func (t *Reader) readContinuation(row []byte) ([]byte, error) {
	t.long = append(t.long[:0], row...)
	for open := true; open; t.lines++ {
		t.long = append(t.long, '\n')
		from := len(t.long)
		err := t.readRestOfLine()
		switch {
		case errors.Is(err, errLong), errors.Is(err, io.EOF) && len(t.long) == from:
			return t.long, nil
		case err != nil && !errors.Is(err, io.EOF):
			return nil, err
		}
		t.long = t.long[:from+len(trimEOL(t.long[from:]))]
		open = t.inQuotes(t.long[from:], true)
	}
	return t.long, nil
}

// trimEOL removes the line terminator.
func trimEOL(line []byte) []byte { return bytes.TrimRight(line, "\r\n") }

// inQuotes reports whether a quoted cell continues after the line. within means that the line starts inside
// one.
func (t *Reader) inQuotes(line []byte, within bool) bool {
	for {
		if !within {
			if line = bytes.TrimLeft(line, " "); len(line) > 0 && line[0] == '"' {
				line, within = line[1:], true
				continue
			}
		} else {
			at := bytes.IndexByte(line, '"')
			if at < 0 {
				return true
			}
			if line = line[at+1:]; len(line) > 0 && line[0] == '"' { // a doubled quote is a literal quote
				line = line[1:]
				continue
			}
		}
		at := t.separator(line)
		if at < 0 {
			return false
		}
		line, within = line[at+1:], false
	}
}

// separator returns the index of the next cell separator, or -1. Before the header is known, it accepts
// any of the possible separators.
func (t *Reader) separator(line []byte) int {
	if t.width <= 0 {
		return bytes.IndexAny(line, separators)
	}
	return bytes.IndexByte(line, t.sep)
}
