package requestlog

import (
	"bufio"
	"bytes"
	"errors"
	"regexp"
	"time"

	"nines/results"
)

// A Format is a kind of request log.
type Format struct {
	Name       string // the tool and the encoding, such as k6-csv
	read       func(*Log, *bufio.Reader) error
	facts      results.RequestLog
	notes      []string
	finerTimes string  // how to get finer timestamps than seconds, as the end of a note
	columns    mapping // of a CSV file with one row per request
	// columnsFlag is the value of --columns that reads the file in the same way, if nines judges its HTTP statuses.
	columnsFlag string
	mostRows    int // if not 0, the tool discards the results after so many
	// exitsOnFailure means that a test which outlasts an outage is a series of runs, with the outage between two of them.
	exitsOnFailure bool
	// ignoresFailures means that the tool has no setting that ends a test at a failure.
	ignoresFailures bool
}

const (
	closedLoopEffect = "a closed loop sends fewer requests while the service stalls, so the error rate and the latency percentiles understate an outage (coordinated omission)"
	closedLoop       = "the load is normally a closed loop: " + closedLoopEffect
	omissionEffect   = "the error rate is only a lower bound, and every long gap between successes counts as an outage"
	omittedFailures  = "requests without an HTTP response are not in the log: " + omissionEffect
)

// HeadSize is how much of a file [Detect] needs.
const HeadSize = 16 << 10

// Detect returns the format of the file that starts with head, or nil if it is not a known request log.
// It returns an error if the file comes from a known load testing tool but is not in a supported format.
func Detect(head []byte) (*Format, error) {
	first, _, _ := bytes.Cut(bytes.TrimSpace(head), []byte("\n"))
	starts := func(pattern string) bool { return regexp.MustCompile("^" + pattern).Match(first) }
	contains := func(pattern string) bool { return regexp.MustCompile(pattern).Match(head) }
	has := func(text []byte, words ...string) bool {
		for _, w := range words {
			if !bytes.Contains(text, []byte(w)) {
				return false
			}
		}
		return true
	}
	// header reports whether one of the first lines has these column names.
	header := func(names ...string) bool {
		for line := range bytes.Lines(bytes.ToLower(head)) {
			if has(line, names...) {
				return !starts(`[\[{(]`)
			}
		}
		return false
	}
	switch {
	case starts(`\{`) && has(first, `"metric"`, `"type"`, `"data"`):
		return k6("k6-json", (*Log).readK6JSON), nil
	case starts(`\{`) && has(first, `"timestamp"`, `"latency"`, `"code"`):
		return vegeta("vegeta-json", (*Log).readVegetaJSON), nil
	case starts(`<`) && has(head, "<testResults"):
		return jmeter("jmeter-xml", (*Log).readJMeterXML), nil
	case starts(`([^\t]*\t[^\t]*\t)?(RUN|USER|REQUEST|ASSERTION)\t`):
		return &Format{Name: "gatling-log", read: (*Log).readGatling, notes: []string{
			"Gatling does not log its injection profile, and each of its users is a closed loop: " + closedLoopEffect,
		}}, nil
	case starts(`"?\d{19}("?[,;\t]"?\d+){4}"?[,;\t]`):
		m := mustMap("start=1:ns,latency=3:ns,error=6,method=10,label=11").optional(roleMethod, roleLabel)
		return vegeta("vegeta-csv", m.read).withColumns(m), nil
	case header("metric_name", "timestamp", "metric_value"):
		return k6("k6-csv", (*Log).readK6CSV), nil
	case header("timestamp", "elapsed", "label", "success"):
		return jmeterTable(jmeterMapping()), nil
	case header("response-time", "status-code", "offset"):
		f := withoutFailures("hey-csv", "start=offset:s,latency=response-time:s,status=status-code")
		f.mostRows = 1_000_000
		return f, nil
	case header("request-start", "request-duration", "status"):
		return withoutFailures("oha-csv", "start=request-start:s,latency=request-duration:s,status=status"), nil
	case contains(`(?m)^"?[\w-]+` + ycsbTitle):
		return ycsb(), nil
	case contains(goYCSBTitle):
		return goYCSB(), nil
	case contains(pgbenchLine):
		return pgbench(), nil
	}
	if m, ok := headerlessJMeter(head); ok {
		return jmeterTable(m), nil
	}
	if err := refuseAggregate(head); err != nil {
		return nil, err
	}
	isHistory := has(head, `"f"`) || has(head, `"process"`) || has(head, `"kind"`, `"outcome"`)
	if contains(`^\s*(\[\s*)?\{\s*"`) && !isHistory || starts(`<`) {
		return nil, Unrecognized(head)
	}
	return nil, nil
}

// Mapped returns the format of a CSV file whose columns the user describes, as in
// "start=time,latency=took:ms,status=code". If head is the start of a known log, what the user's columns do not say
// about its failures and its other rows is added.
func Mapped(columns string, head []byte) (*Format, error) {
	m, err := parseMapping(columns)
	if err != nil {
		return nil, err
	}
	known, err := Detect(head)
	if errors.As(err, new(aggregate)) { // the user's columns replace any other advice
		return nil, err
	}
	if known != nil && !m.hasResult() && !m.addResult(known.columns) {
		known.notes = append(known.notes, "--columns is ignored, because it does not identify the failed requests, and the file has the known format "+known.Name)
		return known, nil
	}
	if known != nil && known.Name == jmeterCSV {
		m.addJMeterColumns(head)
	}
	f := &Format{Name: mappedCSV, read: m.read, columnsFlag: columns}
	if !m.has(roleDue) {
		f.notes = []string{"the log does not say whether the load was an open loop: " + closedLoopEffect + "; if it has intended start times, add due=COLUMN to --columns"}
	}
	f.facts.StampsEnd = !m.has(roleStart)
	if known != nil {
		f.facts.OwnZero, f.ignoresFailures, f.mostRows = known.facts.OwnZero, known.ignoresFailures, known.mostRows
	}
	switch {
	case !m.hasResult():
		f.facts.OmitsFailures = true
		f.notes = append(f.notes, "no column gives the result, so the log is taken to omit failed requests: "+omissionEffect)
	case known != nil && known.facts.OmitsFailures:
		f.facts.OmitsFailures = true
		f.notes = append(f.notes, omittedFailures)
	default:
		f.notes = append(f.notes, "the log is assumed to have a row for every request: if requests without a response are omitted, the error rate is too low, and an outage appears as an unobserved period")
	}
	return f, nil
}

func (f *Format) withColumns(m mapping) *Format {
	f.columns = m
	return f
}

func k6(name string, read func(*Log, *bufio.Reader) error) *Format {
	return &Format{Name: name, read: read, facts: results.RequestLog{StampsEnd: true}, finerTimes: ": for finer times, run k6 with K6_CSV_TIME_FORMAT=unix_micro", notes: []string{
		"k6 does not log its executor, and only the arrival-rate executors are an open loop: " + closedLoopEffect,
		"latency is the sum of k6's http_req_blocked and http_req_duration; service time is http_req_duration alone",
	}}
}

func vegeta(name string, read func(*Log, *bufio.Reader) error) *Format {
	return &Format{Name: name, read: read, ignoresFailures: true, notes: []string{
		"vegeta does not log when a request was scheduled: latency omits any wait for a worker under -max-workers",
	}}
}

const (
	jmeterCSV = "jmeter-csv"
	mappedCSV = "csv"
)

func jmeter(name string, read func(*Log, *bufio.Reader) error) *Format {
	assumed := "the timestamp is assumed to be the start of a request, as in JMeter's default settings"
	if name == jmeterCSV {
		assumed += ": otherwise pass --columns end=timeStamp,latency=elapsed:ms,ok=success"
	}
	return &Format{Name: name, read: read, notes: []string{closedLoop, assumed}}
}

func jmeterTable(m mapping) *Format {
	return jmeter(jmeterCSV, m.withDefaultUnit(time.Millisecond).read).withColumns(m)
}

// withoutFailures returns the format of hey or oha. Both count the time from their start, and log only responses.
func withoutFailures(name, columns string) *Format {
	m := mustMap(columns)
	return &Format{
		Name: name, read: m.read, columns: m, columnsFlag: columns,
		facts: results.RequestLog{OmitsFailures: true, OwnZero: true}, notes: []string{closedLoop, omittedFailures},
	}
}
