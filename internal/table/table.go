// Package table reads CSV files as spreadsheets and people write them. Cells may be separated by commas,
// semicolons, tabs or bars, a title or comments may precede the header, and blank rows may appear
// anywhere. It also writes CSV files that are safe to open in a spreadsheet.
package table

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"
)

const (
	// bufferSize is the size of the read buffer. Longer rows take a slower path.
	bufferSize = 1 << 20
	// MaxLine is the maximum length of a row. Rows with the lists of a transaction can be long.
	MaxLine = 16 << 20
	// maxCells is the maximum number of cells in a row.
	maxCells = 10_000
	// separators are the characters that may separate cells.
	separators = ",;\t|"
	// maxPreambleRows is the number of rows that are searched for the header.
	maxPreambleRows = 50
	// maxBlankRows is the maximum number of consecutive blank rows. A spreadsheet can export a million.
	maxBlankRows = 2_000_000
)

// A Column describes a column that the caller wants.
type Column struct {
	Name     string
	Optional bool
	// Instant means that the cells are timestamps and the name ends in their unit, as in sent_ms. The
	// file may use any of _s, _ms, _us and _ns instead, or no suffix if the cells are dates.
	Instant bool
}

// A Place says where a wanted column was found.
type Place struct {
	At   int           // 0-based index, or -1 if the table lacks the column
	Unit time.Duration // the unit of a timestamp column; 0 if the cells are dates
	Name string        // as spelled in the file
}

// A Reader reads a table in CSV format (RFC 4180).
type Reader struct {
	Line int // the 1-based line on which the most recent row began
	// Comma means that numbers use a decimal comma, which is assumed if cells are separated by
	// semicolons.
	Comma bool
	// AllowTruncated makes the reader ignore a last row that has no line terminator and too few cells,
	// as in a log whose writer was killed. Truncated reports that it did.
	AllowTruncated, Truncated bool
	// SkipRagged, if set, is offered each line with the wrong number of cells. If it returns true, the line
	// is skipped without recording the problem.
	SkipRagged func(line int, problem string) bool

	in           *bufio.Reader
	book         *Book
	sep          byte
	width        int
	cells        [][]byte
	unquoted     []byte // backing storage for unquoted copies of quoted cells
	long         []byte // a row that exceeds the read buffer or spans several lines
	lines        int    // lines read so far
	unterminated bool   // the most recent line has no terminator
	numbers      []numberColumn
	blank        int // consecutive blank rows so far
}

// NewReader returns a reader that records problems in book.
func NewReader(in io.Reader, book *Book) *Reader {
	return &Reader{in: bufio.NewReaderSize(in, bufferSize), book: book, sep: ','}
}

// Next returns the cells of the next non-blank row, which are valid until the following call. It records
// and skips rows whose number of cells differs from the header's.
func (t *Reader) Next() (cells [][]byte, err error) {
	for {
		row, err := t.row()
		if err != nil {
			t.checkThousands()
			return nil, err
		}
		if t.width == widthOfFirstRow {
			t.adopt(row)
		}
		if t.AllowTruncated && t.unterminated {
			if t.splitQuietly(row); len(t.cells) < t.width {
				t.Truncated = true
				continue
			}
		}
		skipped := t.book.skipped
		t.split(row)
		for len(t.cells) > t.width && len(t.cells[len(t.cells)-1]) == 0 {
			t.cells = t.cells[:len(t.cells)-1]
		}
		if t.SkipRagged != nil && len(t.cells) != t.width && t.lines == t.Line && !blank(t.cells) &&
			t.SkipRagged(t.Line, fmt.Sprintf("%s cells, but the header row has %d", t.cellCount(), t.width)) {
			continue
		}
		switch {
		case blank(t.cells):
			t.blank++
		case len(t.cells) != t.width || t.book.SkipsRows && t.book.skipped > skipped:
			if len(t.cells) != t.width {
				t.book.Add(t.Line, 0, "", "%s cells, but the header row has %d", t.cellCount(), t.width)
			}
			if t.book.Skip(t.lines - t.Line); t.book.Enough(t.Line) {
				return nil, t.book.Err()
			}
		default:
			t.blank = 0
			for i := range t.numbers {
				t.numbers[i].observe(t.cells[t.numbers[i].at], t.Line)
			}
			for i, cell := range t.cells {
				t.cells[i] = unescapeFormula(cell)
			}
			return t.cells, nil
		}
	}
}

// cellCount formats the number of cells in the current row.
func (t *Reader) cellCount() string {
	if len(t.cells) > maxCells {
		return fmt.Sprintf("more than %d", maxCells)
	}
	return strconv.Itoa(len(t.cells))
}

func blank(cells [][]byte) bool {
	for _, c := range cells {
		if len(c) > 0 {
			return false
		}
	}
	return true
}

// split divides a row into cells and trims unquoted spaces.
func (t *Reader) split(row []byte) {
	t.cells, t.unquoted = t.cells[:0], t.unquoted[:0]
	if bytes.IndexByte(row, '"') < 0 { // fast path
		for len(t.cells) <= maxCells {
			i := bytes.IndexByte(row, t.sep)
			if i < 0 {
				t.cells = append(t.cells, bytes.TrimSpace(row))
				return
			}
			t.cells = append(t.cells, bytes.TrimSpace(row[:i]))
			row = row[i+1:]
		}
		return
	}
	t.unquoted = slices.Grow(t.unquoted, len(row)) // so that appending does not invalidate earlier cells
	for first, rest := true, row; (first || rest != nil) && len(t.cells) <= maxCells; first = false {
		var cell []byte
		cell, rest = t.cell(rest, len(row)-len(rest))
		t.cells = append(t.cells, cell)
	}
}

// cell returns the first cell of a row and the rest, which is nil after the last cell.
func (t *Reader) cell(row []byte, at int) (cell, rest []byte) {
	text := bytes.TrimLeft(row, t.spaces())
	if len(text) == 0 || text[0] != '"' {
		cell, rest, more := bytes.Cut(row, []byte{t.sep})
		if !more {
			rest = nil
		} else if rest == nil {
			rest = []byte{}
		}
		return bytes.TrimSpace(cell), rest
	}
	from := len(t.unquoted)
	for i := 1; i < len(text); i++ {
		if text[i] != '"' {
			t.unquoted = append(t.unquoted, text[i])
			continue
		}
		if i+1 < len(text) && text[i+1] == '"' {
			t.unquoted = append(t.unquoted, '"')
			i++
			continue
		}
		after := bytes.TrimLeft(text[i+1:], t.spaces())
		if len(after) > 0 && after[0] != t.sep {
			t.book.Add(t.Line, at+1, "", "text after a quoted cell: want a separator, or a doubled quote for a quote inside the cell")
		}
		if j := bytes.IndexByte(after, t.sep); j >= 0 {
			return t.unquoted[from:], after[j+1:]
		}
		return t.unquoted[from:], nil
	}
	t.book.Add(t.Line, at+1, "", "a quote that is never closed")
	return t.unquoted[from:], nil
}

// Unterminated reports whether the most recent row is the last one and has no line terminator.
func (t *Reader) Unterminated() bool { return t.unterminated }

// Width estimates the length of a row in bytes from the buffered input. It is 0 if no row follows.
func (t *Reader) Width() int {
	head, _ := t.in.Peek(1 << 16)
	if rows := bytes.Count(head, []byte("\n")); rows > 0 {
		return max(1, len(head)/rows)
	}
	return 0
}

func (t *Reader) spaces() string {
	if t.sep == '\t' {
		return " "
	}
	return " \t"
}
