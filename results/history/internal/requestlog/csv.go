package requestlog

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/humanize"
	"nines/internal/table"
)

// A csvReader reads the rows of a CSV log.
type csvReader struct {
	*Log
	table *table.Reader
	cells [][]byte
	valid bool // the current row has had no problem
}

func (l *Log) newCSVReader(in io.Reader) *csvReader {
	r := &csvReader{Log: l, table: table.NewReader(in, l.book)}
	r.table.AllowTruncated = true
	return r
}

// each calls do for each row, until the file ends or has too many problems.
func (r *csvReader) each(do func() error) (err error) {
	for err == nil && !r.book.Enough(r.table.Line) {
		if r.cells, err = r.table.Next(); err == nil {
			r.valid = true
			err = do()
		}
	}
	if r.table.Truncated {
		r.noteTruncated(r.table.Line)
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// isHeader reports whether a cell is the name of its column, and then records that the header is repeated.
func (r *csvReader) isHeader(cell []byte, name string) bool {
	cell = bytes.TrimPrefix(cell, []byte("\ufeff"))
	is := len(cell) >= len(name) && name != "" && !table.Digits(cell[:1]) && table.NormalizeName(string(cell)) == name
	if is {
		r.timeline.headers = append(r.timeline.headers, r.table.Line)
	}
	return is
}

// cell returns the cell at an index, or nothing if the file has no such column.
func (r *csvReader) cell(at int) []byte {
	if at < 0 || at >= len(r.cells) {
		return nil
	}
	return r.cells[at]
}

func (r *csvReader) errorf(c *column, format string, args ...any) {
	r.book.Add(r.table.Line, 0, c.name, format, args...)
	r.valid = false
}

// zonelessLayouts are the timestamps without a time zone that are accepted, with any fraction of a second.
var zonelessLayouts = []string{time.DateTime, "2006-01-02T15:04:05", "2006/01/02 15:04:05"}

// timestamp parses a time. If the column has no unit, the unit is inferred from the magnitude of its
// first Unix time.
func (r *csvReader) timestamp(c *column, cell []byte) time.Duration {
	if c.unit == 0 || c.unitDoubtful {
		switch unit := table.Unit(table.UnixUnit(bytes.Replace(table.Ungrouped(cell), []byte(","), []byte("."), 1))); {
		case unit != 0:
			c.unit, c.unitDoubtful = unit, false
		case !bytes.HasPrefix(cell, []byte("0")):
			c.unitDoubtful = false
		}
	}
	if at, ok := table.ParseTime(cell, c.unit, r.table.Comma); ok && at != bench.Never {
		return at
	}
	for _, layout := range zonelessLayouts {
		if at, err := time.Parse(layout, string(cell)); err == nil {
			r.note("the timestamps have no time zone, and are assumed to be in UTC")
			return time.Duration(at.UnixNano())
		}
	}
	if table.IsRounded(cell) {
		r.errorf(c, "%s is not a valid time: %s", table.Quote(cell), table.TimeAdvice(cell, c.unit))
	} else {
		r.errorf(c, "%s is not a valid time: want a Unix time, a timestamp such as 2026-01-31T12:00:00.123Z, or a number whose unit --columns gives, as in start=%s:ms", table.Quote(cell), humanize.ShellWord(c.name))
	}
	return 0
}

// duration parses a number in the column's unit, or one with its own unit, such as 12ms.
func (r *csvReader) duration(c *column, cell []byte) time.Duration {
	if d, ok := table.ParseTime(cell, c.unit, r.table.Comma); ok && d != bench.Never {
		return d
	}
	d, err := time.ParseDuration(strings.ReplaceAll(string(cell), " ", ""))
	whole, fraction, _ := bytes.Cut(cell, []byte(","))
	switch {
	case table.Digits(whole) && table.Digits(fraction) && !r.table.Comma:
		r.errorf(c, "%s is not a valid latency: a comma can separate thousands or decimals, so write the number without one", table.Quote(cell))
	case err != nil:
		r.errorf(c, "%s is not a valid latency: want a number whose unit --columns gives, as in latency=%s:ms", table.Quote(cell), humanize.ShellWord(c.name))
	}
	return d
}

// read reads a log with one row per request.
func (m mapping) read(l *Log, in *bufio.Reader) error {
	r := mappedReader{csvReader: l.newCSVReader(in), mapping: m}
	numbered := r.locate()
	if err := l.book.Err(); err != nil {
		return err
	}
	first, stampRole, jmeter := true, roleStart, l.newJMeterSamples()
	if !m.has(roleStart) {
		stampRole = roleEnd
	}
	header := m[stampRole].name
	missingLast := 0
	err := r.each(func() error {
		stamp := r.get(stampRole)
		if first {
			if first = false; numbered && !r.isData() {
				header = table.NormalizeName(string(stamp))
				return l.book.Err()
			}
			r.checkUnit(&r.mapping[stampRole], stamp)
		}
		if r.isHeader(stamp, header) {
			return nil
		}
		request := r.request()
		if r.valid {
			missingLast = 0
		} else if request.stamp != 0 { // it is no footer
			missingLast++
		}
		switch {
		case !r.valid:
			return nil
		case r.measurement.auxiliary:
			l.omit(auxiliary)
			return nil
		case m.has(roleMessage):
			return jmeter.addSample(r.table.Line, r.sample(request))
		default:
			_, err := l.add(r.table.Line, request)
			return err
		}
	})
	l.MissingLast += missingLast
	if m.has(roleMessage) {
		jmeter.finish()
	}
	if r.redirected > 0 {
		accepting := regexp.MustCompile(`\bstatus=[^,:]*(:3..)?`).ReplaceAllLiteralString(l.format.columnsFlag, "status="+m[roleStatus].name+":"+anyRedirect)
		l.note("redirects count as failures, because they do not show that the service works: to accept them, pass --columns %s", humanize.ShellWord(accepting))
	} else if m.has(roleStatus) && l.successes == 0 {
		l.note("no request has an HTTP status from 200 to 299: if another value means success, pass --columns with ok=%s:VALUE", humanize.ShellWord(m[roleStatus].name))
	}
	return err
}

// checkUnit notes if a timestamp that the user declared as milliseconds looks like a Unix time in seconds.
func (r *csvReader) checkUnit(c *column, cell []byte) {
	if c.unit == time.Millisecond && !c.unitDoubtful && table.UnixUnit(cell) == "s" {
		r.note("the timestamp %s is read as milliseconds, but looks like a Unix time in seconds: if it is, pass --columns with %s:s", table.Quote(cell), humanize.ShellWord(c.name))
	}
}

// A mappedReader reads the cells of each row by their roles.
type mappedReader struct {
	*csvReader
	mapping
	at [numRoles]int // the index of each role's column, or -1
	// measurement is what the name of the current row says, in a log without a column for the result.
	measurement measurement
	redirected  int // the rows that failed because they are redirects
}

// locate finds the columns, and reports whether they are given by number.
func (r *mappedReader) locate() (numbered bool) {
	var wanted []table.Column
	for role, c := range r.mapping {
		r.at[role] = c.number() - 1
		numbered = numbered || c.number() > 0
		if c.name != "" && !slices.ContainsFunc(wanted, func(w table.Column) bool { return w.Name == c.name }) {
			wanted = append(wanted, table.Column{Name: c.name, Optional: c.optional})
		}
	}
	if numbered {
		r.table.NoHeader()
		return true
	}
	places, _ := r.table.Header(wanted)
	for role, c := range r.mapping {
		if i := slices.IndexFunc(places, func(p table.Place) bool { return p.Name == c.name }); i >= 0 && c.name != "" {
			if r.at[role] = places[i].At; role <= roleLatency {
				r.table.ExpectNumbers(places[i].At, c.name)
			}
		}
	}
	return false
}

// isData reports whether the first row holds data rather than a header, in a file whose columns are
// given by number. It records an error for each required column that the row lacks.
func (r *mappedReader) isData() bool {
	for role, c := range r.mapping {
		if r.at[role] >= len(r.cells) && !c.optional {
			r.errorf(&c, "not found: the file has %d columns", len(r.cells))
		}
	}
	stamp := r.cell(max(r.at[roleStart], r.at[roleEnd]))
	return r.valid && bytes.ContainsAny(stamp, "0123456789")
}

func (r *mappedReader) get(role int) []byte { return r.cell(r.at[role]) }

func (r *mappedReader) request() request {
	method := r.get(roleMethod)
	if !r.hasResult() {
		r.measurement = parseMeasurement(string(r.name()))
		if r.has(roleMethod) {
			method = []byte(r.measurement.operation)
		}
	}
	q := request{outcome: outcomeOf(r.succeeded() && !r.measurement.failed), method: string(method)}
	stamp, other := roleStart, roleLatency
	if !r.has(roleStart) {
		stamp = roleEnd
	} else if r.has(roleEnd) {
		other = roleEnd
	}
	q.stamp = r.timestamp(&r.mapping[stamp], r.get(stamp))
	cell := r.get(other)
	switch outcome, isWord := pgbenchOutcome(cell); {
	case isWord:
		q.outcome = outcome
	case q.outcome != bench.OK && isEmpty(cell):
	case other == roleEnd:
		q.latency = r.timestamp(&r.mapping[other], cell) - q.stamp
	default:
		q.latency = r.duration(&r.mapping[other], cell)
	}
	if due := r.get(roleDue); !isEmpty(due) {
		q.connecting = max(0, r.start(q)-r.timestamp(&r.mapping[roleDue], due))
		if !r.StampsEnd {
			q.stamp -= q.connecting
		}
	}
	q.user, q.label = r.user(r.get(roleUser)), r.labels.of(method, r.get(roleLabel))
	return q
}

// name returns the cell that would name the operation in a log that was derived from YCSB's.
func (r *mappedReader) name() []byte {
	switch {
	case r.has(roleMethod):
		return r.get(roleMethod)
	case r.has(roleLabel):
		return r.get(roleLabel)
	}
	return r.cell(0)
}

// succeeded reports whether all columns that give a result say that the request succeeded.
func (r *mappedReader) succeeded() bool {
	ok := r.statusSucceeded() && isEmpty(r.get(roleError))
	if !r.has(roleOK) {
		return ok
	}
	c, cell := &r.mapping[roleOK], r.get(roleOK)
	if c.success != "" {
		return ok && strings.EqualFold(string(cell), c.success)
	}
	switch word := strings.ToLower(string(cell)); word {
	case "ok", "yes", "success", "pass":
		return ok
	case "ko", "no", "fail", "failed", "failure", "error", "timeout":
		return false
	default:
		success, err := strconv.ParseBool(word)
		if err != nil {
			r.errorf(c, "%s is not true or false: name the value that means success in --columns, as in ok=%s:done", table.Quote(cell), humanize.ShellWord(c.name))
		}
		return ok && success
	}
}

// statusSucceeded reports whether the row has no column for the HTTP status, or one that is a success.
func (r *mappedReader) statusSucceeded() bool {
	status := r.get(roleStatus)
	ok := !r.has(roleStatus) || isSuccessStatus(status, r.mapping[roleStatus].success)
	if !ok && isSuccessStatus(status, anyRedirect) {
		r.redirected++
	}
	return ok
}

// isEmpty reports whether a cell has no value, in any usual spelling.
func isEmpty(cell []byte) bool {
	if len(cell) == 0 || string(cell) == "-" || string(cell) == "nil" || string(cell) == "<nil>" {
		return true
	}
	_, null := table.NullWord(cell)
	return null
}
