package project

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/internal/table"
)

const (
	colClass = iota
	colOutage
	colDuration
	colCensored
	colNodesDown
)

// columns are the columns of an outage file. Others are ignored.
var columns = []table.Column{
	colClass: {Name: "class"}, colOutage: {Name: "outage_s", Instant: true},
	colDuration: {Name: "duration_s", Optional: true, Instant: true}, colCensored: {Name: "censored", Optional: true},
	colNodesDown: {Name: "nodes_down", Optional: true},
}

// maxOutages limits the number of rows in a file.
const maxOutages = 100_000

// ReadCSV reads outages that were measured by other means, one per row, below a header row. The columns
// are class and outage_s (or outage_ms, and so on), and optionally duration_s, the fault's duration,
// censored, which is true if the outage is only a lower bound, and nodes_down, the number of stopped voters.
// Errors give the file and line. The notes are on ignored content and suspicious units.
func ReadCSV(name string, r io.Reader) (out []Episode, notes []string, err error) {
	book := &table.Book{File: name}
	t := table.NewReader(r, book)
	places, others := t.Header(columns)
	if err := book.Err(); err != nil {
		return nil, nil, err
	}
	others = slices.DeleteFunc(others, isDetailOfWatch)
	if len(others) > 0 {
		notes = append(notes, fmt.Sprintf("%s: ignored unknown columns: %s", name, strings.Join(others, ", ")))
	}
	for !book.Enough(t.Line) {
		cells, err := t.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, nil, fmt.Errorf("%s: %w", name, err)
		}
		row := outageRow{book: book, line: t.Line, places: places, comma: t.Comma, cells: cells}
		if class := row.cell(colClass); table.Sums(class) {
			notes = append(notes, fmt.Sprintf("%s:%d: ignored the summary row %s", name, t.Line, class))
			continue
		}
		if out = append(out, row.episode()); len(out) > maxOutages {
			return nil, nil, fmt.Errorf("%s: more than %d outages: is this the right file?", name, maxOutages)
		}
	}
	if err := book.Err(); err != nil {
		return nil, nil, err
	}
	if len(out) == 0 {
		return nil, nil, fmt.Errorf("%s: no outages below the header row", name)
	}
	return out, append(notes, otherUnit(name, places[colOutage], out)...), nil
}

// isDetailOfWatch reports whether nines watch writes a column for people to read.
func isDetailOfWatch(column string) bool {
	return slices.Contains([]string{"within_s", "at", "what", "leader", "shard"}, column)
}

// otherUnit returns a note if outages given in milliseconds are so short that they are probably seconds.
func otherUnit(name string, column table.Place, all []Episode) []string {
	longest := 0.0
	for _, e := range all {
		longest = max(longest, e.Outage)
	}
	if column.Unit != time.Millisecond || longest == 0 || longest >= 0.05 {
		return nil
	}
	return []string{fmt.Sprintf("%s: no outage is longer than %g ms: if the values are in seconds, name the column outage_s", name, longest*1000)}
}

// An outageRow is one row of an outage file.
type outageRow struct {
	book   *table.Book
	line   int
	places []table.Place
	comma  bool
	cells  [][]byte
}

func (o *outageRow) cell(column int) string {
	if at := o.places[column].At; at >= 0 {
		return string(o.cells[at])
	}
	return ""
}

func (o *outageRow) errorf(column int, format string, args ...any) {
	o.book.Add(o.line, 0, o.places[column].Name, format, args...)
}

func (o *outageRow) episode() Episode {
	e := Episode{Fault: o.cell(colClass), Outage: o.seconds(colOutage, 0), Duration: math.NaN()}
	if e.Fault == "" {
		o.errorf(colClass, "the cell is empty: want the fault, such as kill(leader)")
	}
	if o.cell(colDuration) != "" {
		e.Duration = o.seconds(colDuration, math.SmallestNonzeroFloat64)
	}
	switch text := strings.ToLower(o.cell(colCensored)); text {
	case "true", "yes", "1":
		e.Censored = true
	case "", "false", "no", "0":
	default:
		o.errorf(colCensored, "%q: want true or false", text)
	}
	if text := o.cell(colNodesDown); text != "" {
		var err error
		if e.stopped, err = strconv.Atoi(text); err != nil || e.stopped < 0 {
			o.errorf(colNodesDown, "%q: want the number of voting nodes that the fault stopped, such as 2", text)
		}
	}
	return e
}

// seconds parses a duration in its column's unit. It must be at least least seconds.
func (o *outageRow) seconds(column int, least float64) float64 {
	text := o.cell(column)
	if o.comma {
		text = strings.Replace(text, ",", ".", 1)
	}
	v, err := strconv.ParseFloat(text, 64)
	v *= float64(o.places[column].Unit) / float64(time.Second)
	switch {
	case err != nil || math.IsNaN(v) || o.places[column].Unit == 0:
		o.errorf(column, "%q is not a duration: want a number such as 2.5, with the unit in the column name, as in outage_s", o.cell(column))
	case v < least || v > Year:
		o.errorf(column, "%s is out of range: want 0 to one year (a fault's duration must be above 0)", text)
	default:
		return v
	}
	return 0
}
