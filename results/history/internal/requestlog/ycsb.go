package requestlog

import (
	"bufio"
	"bytes"
	"regexp"
	"slices"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/table"
	"nines/results"
)

// YCSB and go-ycsb log the name of a measurement, a timestamp and a latency in microseconds. The name gives the
// result, and some measurements are not requests. Both tools write the rows of one name together, at the end of a run.

const (
	ycsbTitle    = " latency raw data:" // follows the name in the first line of each block
	ycsbCleanup  = "CLEANUP"            // the last measurement of each thread
	ycsbIntended = "Intended-"          // begins the names that measurement.interval=both adds
	goYCSBTitle  = `(?im)^\W*operation\W+timestamp_us\W+latency_us\W*$`
)

func ycsb() *Format {
	read := func(l *Log, in *bufio.Reader) error { return l.readYCSB(in, time.Millisecond) }
	return &Format{Name: "ycsb-raw", read: read, facts: results.RequestLog{StampsEnd: true}, notes: []string{closedLoop}}
}

func goYCSB() *Format {
	read := func(l *Log, in *bufio.Reader) error { return l.readYCSB(in, time.Microsecond) }
	return &Format{Name: "go-ycsb-csv", read: read, ignoresFailures: true, notes: []string{closedLoop}}
}

// A measurement is what the name of a row says.
type measurement struct {
	operation string // the name without the result
	failed    bool
	auxiliary bool // it is not a request, or it repeats other rows
	intended  bool // it repeats a request, with the latency from its intended start
}

// parseMeasurement parses a name such as READ, UPDATE-FAILED, READ-NOT_FOUND or INSERT_ERROR.
func parseMeasurement(name string) measurement {
	name, intended := strings.CutPrefix(name, ycsbIntended)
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
	m.intended = intended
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

	// The rows of a name and those of its intended twin are in the same order. Either block can come first.
	indexes           map[string][]int32
	intendedLatencies map[string][]time.Duration
	lastStart         time.Duration // of the requests of the current run
}

func (l *Log) readYCSB(in *bufio.Reader, unit time.Duration) error {
	y := ycsbReader{Log: l, unit: unit, names: map[string]bool{}, indexes: map[string][]int32{}, intendedLatencies: map[string][]time.Duration{}}
	defer y.finishRun()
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
		case unterminated:
			l.noteTruncated(line)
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
	y.latest = max(y.latest, r.stamp)
	if y.block.intended && y.names[y.name] && y.inRange(line, r) {
		y.intendedLatencies[y.name] = append(y.intendedLatencies[y.name], r.latency)
		y.valid++
		return nil
	}
	if y.block.auxiliary {
		y.omit(auxiliary)
		return nil
	}
	r.outcome = outcomeOf(!y.block.failed)
	r.label = y.labels.of(nil, []byte(y.block.operation))
	if isCoreOperation(y.block.operation) {
		r.method = y.block.operation
	}
	added, err := y.add(line, r)
	if added.stored && y.names[y.name] {
		y.indexes[y.name] = append(y.indexes[y.name], int32(added.index))
		y.lastStart = max(y.lastStart, y.start(r))
	}
	return err
}

// finishRun gives the requests of a run their intended start times, if it has any.
func (y *ycsbReader) finishRun() {
	if len(y.intendedLatencies) > 0 {
		y.sinceDue = append(y.sinceDue, make([]time.Duration, y.rows-len(y.sinceDue))...)
		y.ends = append(y.ends, y.lastStart) // a run that fell behind goes on after its last request was due
		y.note("latency counts from the intended start times in the Intended- rows, which avoids coordinated omission if YCSB ran with -target")
		y.Notes = slices.DeleteFunc(y.Notes, func(note string) bool { return note == closedLoop })
		for name, indexes := range y.indexes {
			latencies := y.intendedLatencies[ycsbIntended+name]
			if len(latencies) < len(indexes) {
				y.note("some requests have no Intended- row, so their latency counts from their actual start")
			}
			for i := range min(len(indexes), len(latencies)) {
				y.sinceDue[indexes[i]] = latencies[i]
			}
		}
	}
	clear(y.names)
	clear(y.indexes)
	clear(y.intendedLatencies)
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
	// A twin is stamped just after its row, which may be the last of the run.
	twin := strings.HasPrefix(name, ycsbIntended) && stamp-y.latest < sameInstant
	if titled && !twin && stamp > y.latest && (y.names[ycsbCleanup] || y.names[name] || y.unit == time.Microsecond) {
		y.timeline.split()
		y.finishRun()
	}
	y.name = name
	y.block = parseMeasurement(name)
	if len(y.names) < maxLabels {
		y.names[name] = true
	}
	if !y.block.auxiliary && y.block.failed && y.block.operation == "INSERT" && y.StampsEnd {
		y.note("in YCSB's load phase, a thread stops at its first failed insert, and the log then ends before the outage does: set core_workload_insertion_retry_limit")
	}
}
