package table

import "bytes"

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

// Digits reports whether text consists of one or more decimal digits.
func Digits(text []byte) bool {
	for _, c := range text {
		if c < '0' || c > '9' {
			return false
		}
	}
	return len(text) > 0
}
