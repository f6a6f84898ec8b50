package requestlog

import (
	"bufio"
	"bytes"
	"regexp"
	"slices"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/base/table"
	"nines/results"
)

// YCSB and go-ycsb log the name of a measurement, a timestamp and a latency in microseconds. The name gives the
// result, and some measurements are not requests. Both tools write the rows of one name together, at the end of a run.

const (
	ycsbTitle   = " latency raw data:" // follows the name in the first line of each block
	ycsbCleanup = "CLEANUP"            // the last measurement of each thread
	goYCSBTitle = `(?im)^\W*operation\W+timestamp_us\W+latency_us\W*$`
)

func ycsb() *Format {
	read := func(l *Log, in *bufio.Reader) error { return l.readYCSB(in, time.Millisecond) }
	return &Format{Name: "ycsb-raw", read: read, facts: results.RequestLog{StampsEnd: true}, notes: []string{closedLoop}}
}

func goYCSB() *Format {
	read := func(l *Log, in *bufio.Reader) error { return l.readYCSB(in, time.Microsecond) }
	return &Format{Name: "go-ycsb-csv", read: read, notes: []string{closedLoop}}
}

// A measurement is what the name of a row says.
type measurement struct {
	operation string // the name without the result
	failed    bool
	auxiliary bool // it is not a request, or it repeats other rows
}

// parseMeasurement parses a name such as READ, UPDATE-FAILED, READ-NOT_FOUND or INSERT_ERROR.
func parseMeasurement(name string) measurement {
	name, intended := strings.CutPrefix(name, "Intended-")
	m := measurement{operation: name}
	for _, suffix := range []string{"_ERROR", "-ERROR", "-FAILED"} {
		if operation, ok := strings.CutSuffix(name, suffix); ok {
			m = measurement{operation: operation, failed: true}
		}
	}
	switch m.operation {
	case "TOTAL", ycsbCleanup, "VERIFY", "READ-MODIFY-WRITE", "READ_MODIFY_WRITE":
		m.auxiliary = true
		return m
	}
	// A database binding can define its own statuses.
	if operation, _, ok := strings.Cut(name, "-"); ok && isCoreOperation(operation) {
		m = measurement{operation: operation, failed: true}
	}
	m.auxiliary = intended
	return m
}

func isCoreOperation(name string) bool {
	return slices.Contains([]string{"READ", "SCAN", "UPDATE", "INSERT", "DELETE"}, strings.TrimPrefix(name, "BATCH_"))
}

// A ycsbReader reads the rows of one file, which can also hold the tool's other output.
type ycsbReader struct {
	*Log
	unit  time.Duration // of the timestamps
	cells [][]byte

	name   string // of the current block
	block  measurement
	names  map[string]bool // of the blocks of the current run
	latest time.Duration   // the highest timestamp so far
}

func (l *Log) readYCSB(in *bufio.Reader, unit time.Duration) error {
	y := ycsbReader{Log: l, unit: unit, names: map[string]bool{}}
	header := regexp.MustCompile(goYCSBTitle)
	return l.eachLine(in, func(line int, text []byte, unterminated bool) error {
		y.cells = slices.AppendSeq(y.cells[:0], bytes.FieldsFuncSeq(text, isYCSBSeparator))
		for i, cell := range y.cells {
			y.cells[i] = bytes.TrimSpace(cell)
		}
		y.cells = slices.DeleteFunc(y.cells, func(cell []byte) bool { return len(cell) == 0 })
		switch {
		case len(y.cells) == 0:
		case bytes.Contains(text, []byte(ycsbTitle)), !bytes.ContainsAny(text, "0123456789") && header.Match(text):
			y.name = ""
		case y.isRow(text):
			return y.readRow(line, unterminated)
		default:
			l.note("ignored the lines that are not measurements, such as the tool's messages and summary")
		}
		return nil
	})
}

// isYCSBSeparator also accepts what a spreadsheet writes. No cell is empty or contains a separator.
func isYCSBSeparator(r rune) bool { return r == ',' || r == ';' || r == '\t' || r == '"' }

// isRow reports whether the current line is meant as a row, unlike a message, a setting or a line of the summary.
func (y *ycsbReader) isRow(text []byte) bool {
	if len(y.cells) == 3 && table.UnixUnit(y.cells[1]) != "" && table.Digits(y.cells[2]) {
		return true
	}
	name := y.cells[0]
	if bytes.ContainsAny(name, " [:") || bytes.ContainsRune(text, '=') {
		return false
	}
	return len(y.cells) > 1 || string(name) == y.name
}

func (y *ycsbReader) readRow(line int, unterminated bool) error {
	r, problem := y.parse()
	switch {
	case problem != "" && unterminated:
		y.noteTruncated(line)
		return nil
	case problem != "":
		y.book.Add(line, 0, "", "%s: want an operation, a Unix time and a latency in microseconds", problem)
		return nil
	case string(y.cells[0]) != y.name:
		y.beginBlock(string(y.cells[0]), r.stamp)
	}
	if y.latest = max(y.latest, r.stamp); y.block.auxiliary {
		y.omit(auxiliary)
		return nil
	}
	r.outcome = outcomeOf(!y.block.failed)
	r.label = y.labels.of(nil, []byte(y.block.operation))
	if r.kind = bench.Read; isCoreOperation(y.block.operation) {
		r.kind = kindOf(y.block.operation)
	}
	_, err := y.add(line, r)
	return err
}

func (y *ycsbReader) parse() (r request, problem string) {
	if len(y.cells) != 3 {
		return r, "the row does not have three cells"
	}
	stamp, ok := table.ParseTime(y.cells[1], y.unit, false)
	if !ok || stamp < FirstUnixTime || stamp > maxTime {
		return r, table.Quote(y.cells[1]) + " is not a valid time"
	}
	latency, ok := table.ParseTime(y.cells[2], time.Microsecond, false)
	if !ok || latency == bench.Never {
		return r, table.Quote(y.cells[2]) + " is not a valid latency"
	}
	return request{stamp: stamp, latency: latency}, ""
}

// beginBlock starts the rows of a name. They belong to a new run if they begin after all earlier rows, and those
// had ended with a cleanup, or had the same name. Time alone does not show it, because a service can fail for good.
func (y *ycsbReader) beginBlock(name string, stamp time.Duration) {
	titled := y.name == "" // a file that was sorted by time has no blocks
	if titled && stamp > y.latest && (y.names[ycsbCleanup] || y.names[name] || y.unit == time.Microsecond) {
		y.timeline.split()
		clear(y.names)
	}
	y.name = name
	y.block = parseMeasurement(name)
	if len(y.names) < maxLabels {
		y.names[name] = true
	}
	switch {
	case y.block.auxiliary:
	case !isCoreOperation(y.block.operation):
		y.note("operations other than YCSB's standard ones are listed as reads, so that they hide no write outage")
	case y.block.failed && y.block.operation == "INSERT" && y.StampsEnd:
		y.note("in YCSB's load phase, a thread stops at its first failed insert, and the log then ends before the outage does: set core_workload_insertion_retry_limit")
	}
}
