package table

import (
	"bytes"
	"strings"
	"unicode/utf8"
)

// In a file with semicolons, both the comma and the point can be the decimal separator. A number such as
// 1.250 is then ambiguous, because the point may separate thousands. It is read as a decimal fraction,
// unless other numbers in the file suggest the opposite, in which case the file is rejected.

// A numberColumn records the notations that the cells of a numeric column have used.
type numberColumn struct {
	at      int
	name    string
	integer bool // a cell had no separator
	marks   [2]markUse
}

// decimalMarks are the characters of numberColumn.marks.
const decimalMarks = ".,"

// markUse records how the cells of a column have used the point or the comma.
type markUse struct {
	decimal   bool   // the mark occurred where it cannot be a thousands separator
	ambiguous string // the first cell in which the mark could be a thousands separator
	line      int    // the line number of the ambiguous cell
}

// ExpectNumbers declares that the column at this index holds numbers, so that the reader rejects
// thousands separators in it. Columns of timestamps are declared by [Reader.Header].
func (t *Reader) ExpectNumbers(at int, name string) {
	if t.Comma {
		t.numbers = append(t.numbers, numberColumn{at: at, name: name})
	}
}

func (c *numberColumn) observe(cell []byte, line int) {
	if _, separator := ungroup(cell); separator == '.' || separator == ',' {
		c.marks[1-strings.IndexRune(decimalMarks, separator)].decimal = true
		return
	}
	number := bytes.TrimPrefix(cell, []byte("-"))
	at := bytes.IndexAny(number, decimalMarks)
	if at < 0 {
		c.integer = c.integer || Digits(number)
		return
	}
	whole, fraction := number[:at], number[at+1:]
	use := &c.marks[bytes.IndexByte([]byte(decimalMarks), number[at])]
	switch {
	case !Digits(whole) || !Digits(fraction):
	case len(whole) > 3 || whole[0] == '0' || len(fraction) != 3:
		use.decimal = true
	case use.ambiguous == "":
		use.ambiguous, use.line = string(cell), line
	}
}

// checkThousands records a problem for each column whose separators may group thousands.
func (t *Reader) checkThousands() {
	var decimal [2]bool
	for _, c := range t.numbers {
		for i, use := range c.marks {
			decimal[i] = decimal[i] || use.decimal
		}
	}
	for _, c := range t.numbers {
		for i, use := range c.marks {
			mixed := decimal[1-i] || c.marks[1-i].ambiguous != ""
			if use.ambiguous != "" && (mixed || decimalMarks[i] == '.' && c.integer && !decimal[i]) {
				t.book.Add(use.line, 0, c.name, "%q may have a thousands separator, judging by the other numbers: write all numbers without one, and with the same decimal separator", use.ambiguous)
				t.book.fatal = true
			}
		}
	}
	t.numbers = nil
}

// thousandsSeparators includes the no-break spaces and the apostrophes that spreadsheets use.
const thousandsSeparators = ",. '\u2019\u00a0\u202f"

// Ungrouped returns a number such as 1,250.5 or 1 250,5 as 1250.5. It returns any other text as it is, including 1,250,
// whose comma may be a decimal separator.
func Ungrouped(text []byte) []byte {
	plain, _ := ungroup(text)
	return plain
}

// ungroup is like [Ungrouped], and also returns the thousands separator, or 0.
func ungroup(text []byte) (plain []byte, separator rune) {
	at := bytes.IndexAny(text, thousandsSeparators)
	if at < 0 {
		return text, 0
	}
	first := bytes.TrimPrefix(text[:at], []byte("-"))
	if !Digits(first) || len(first) > 3 || first[0] == '0' {
		return text, 0
	}
	separator, size := utf8.DecodeRune(text[at:])
	mark, rest := text[at:at+size], text[at:]
	plain = bytes.Clone(text[:at])
	for len(rest) >= size+3 && bytes.HasPrefix(rest, mark) && Digits(rest[size:size+3]) {
		plain = append(plain, rest[size:size+3]...)
		rest = rest[size+3:]
	}
	groups := (len(plain) - at) / 3
	hasFraction := len(rest) > 0 && strings.IndexByte(decimalMarks, rest[0]) >= 0 && rune(rest[0]) != separator && Digits(rest[1:])
	switch {
	case groups > 0 && hasFraction:
		return append(append(plain, '.'), rest[1:]...), separator
	case len(rest) == 0 && (groups > 1 || !strings.ContainsRune(decimalMarks, separator)):
		return plain, separator
	}
	return text, 0
}

// Digits reports whether text consists of one or more decimal digits.
func Digits(text []byte) bool {
	for _, c := range text {
		if c < '0' || c > '9' {
			return false
		}
	}
	return len(text) > 0
}
