package table

import (
	"slices"
	"strings"
	"time"

	"nines/internal/suggest"
)

// widthOfFirstRow is the placeholder width of a table without a header, until its first row is read.
const widthOfFirstRow = -1

// NoHeader declares that the table has no header row. Its first row then determines the separator and
// the number of cells.
func (t *Reader) NoHeader() { t.width = widthOfFirstRow }

// adopt sets the table's separator to the one that divides row into the most cells. In a tie it avoids
// the comma, which may be a decimal separator.
func (t *Reader) adopt(row []byte) {
	best := t.sep
	for _, t.sep = range []byte(separators) {
		if t.splitQuietly(row); len(t.cells) >= max(2, t.width) {
			best, t.width = t.sep, len(t.cells)
		}
	}
	t.sep, t.width, t.Comma = best, max(1, t.width), best == ';'
}

// Header finds the header row. It returns the position of each wanted column, and the names of all other
// columns.
func (t *Reader) Header(columns []Column) (places []Place, others []string) {
	head := t.findHeader(columns)
	if head == nil && t.book.Err() != nil {
		return nil, nil
	}
	if head == nil {
		t.book.Add(0, 0, "", "the file is empty: want a header row with the columns %s", requiredNames(columns))
		return nil, nil
	}
	if strings.HasPrefix(head[0], "{") || strings.HasPrefix(head[0], "[") {
		t.book.Add(t.Line, 0, "", "this is JSON: want a CSV file with the columns %s", requiredNames(columns))
		return nil, nil
	}
	t.width = len(head)
	places = make([]Place, len(columns))
	for i := range places {
		places[i].At = -1
	}
	for at, name := range head {
		i, unit := Find(columns, name)
		switch {
		case i < 0:
			others = append(others, name)
		case places[i].At >= 0:
			t.book.Add(t.Line, 0, name, "the header has two columns with this name: remove one")
		default:
			places[i] = Place{at, unit, name}
			if unit != 0 {
				t.ExpectNumbers(at, name)
			}
		}
	}
	for i, c := range columns {
		if places[i].At >= 0 || c.Optional {
			continue
		}
		hint := ""
		if near := Nearest(c, others); near != "" {
			hint = "; did you mean the column \"" + near + "\"?"
		}
		t.book.Add(t.Line, 0, c.Name, "not found: the header row has %s; want %s%s", truncate(strings.Join(head, ",")), requiredNames(columns), hint)
	}
	others = slices.DeleteFunc(others, func(name string) bool { return name == "" })
	return places, others
}

// Nearest returns the name that is most likely a misspelling of the column, or "". For a timestamp
// column the unit must match, because a user who follows the suggestion would otherwise change the unit
// of the data.
func Nearest(c Column, names []string) string {
	if c.Instant {
		at := strings.LastIndexByte(c.Name, '_')
		names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !strings.HasSuffix(name, c.Name[at:]) })
	}
	return suggest.Nearest(c.Name, names)
}

func truncate(text string) string {
	const most = 400
	if len(text) > most {
		return strings.ToValidUTF8(text[:most], "") + "…"
	}
	return text
}

// findHeader reads up to the first row that has at least half of the required columns, and detects its
// separator. If no row qualifies it returns the first row, or nil if the input is empty.
func (t *Reader) findHeader(columns []Column) (head []string) {
	first, line := []string(nil), 0
	least := 0
	for _, c := range columns {
		if !c.Optional {
			least++
		}
	}
	for range maxPreambleRows {
		row, err := t.row()
		if len(row) > bufferSize {
			t.book.Add(t.Line, 0, "", "a row is longer than %d MB: want a header row with the columns %s", bufferSize>>20, requiredNames(columns))
			return nil
		}
		if err != nil {
			break
		}
		for _, sep := range []byte(separators) {
			t.sep = sep
			t.splitQuietly(row)
			names, known := normalizeNames(t.cells), 0
			for _, name := range names {
				if i, _ := Find(columns, name); i >= 0 && !columns[i].Optional {
					known++
				}
			}
			if 2*known >= least {
				t.Comma = sep == ';'
				return names
			}
			if first == nil && sep == ',' {
				first, line = names, t.Line
			}
		}
	}
	t.sep, t.Line = ',', line
	return first
}

// splitQuietly splits a row without recording problems, because it may be a title with stray quotes.
func (t *Reader) splitQuietly(row []byte) {
	book := t.book
	t.book = &Book{}
	t.split(row)
	t.book = book
}

func normalizeNames(cells [][]byte) (names []string) {
	for _, c := range cells {
		names = append(names, NormalizeName(string(c)))
	}
	return names
}

// NormalizeName normalizes the name of a column, so that "Sent (ms)" becomes "sent_ms".
func NormalizeName(name string) string {
	name = strings.Map(func(r rune) rune {
		if strings.ContainsRune("()[]", r) {
			return -1
		}
		return r
	}, strings.ToLower(name))
	return strings.Join(strings.Fields(name), "_")
}

// units maps the suffix of a timestamp column to its unit.
var units = []struct {
	suffix string
	unit   time.Duration
}{{"_ms", time.Millisecond}, {"_s", time.Second}, {"_us", time.Microsecond}, {"_ns", time.Nanosecond}, {"", 0}}

// Find returns the index of the column with this name and the unit of its cells, or -1.
func Find(columns []Column, name string) (i int, unit time.Duration) {
	for i, c := range columns {
		if !c.Instant {
			if c.Name == name {
				return i, 0
			}
			continue
		}
		stem := c.Name[:max(0, strings.LastIndexByte(c.Name, '_'))]
		for _, u := range units {
			if stem+u.suffix == name {
				return i, u.unit
			}
		}
	}
	return -1, 0
}

// summaryLabels are common labels of a spreadsheet's summary row.
var summaryLabels = []string{"total", "totals", "grand total", "subtotal", "sum", "summe", "gesamt", "average", "mean", "median", "count"}

// Sums reports whether a row whose first cell is name summarizes the rows above it.
func Sums(name string) bool {
	return slices.Contains(summaryLabels, strings.TrimRight(strings.ToLower(name), ": "))
}

func requiredNames(columns []Column) string {
	var all []string
	for _, c := range columns {
		if !c.Optional {
			all = append(all, c.Name)
		}
	}
	return strings.Join(all, ",")
}
