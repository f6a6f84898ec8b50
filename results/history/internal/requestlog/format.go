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
	finerTimes string // how to get finer timestamps than seconds, as the end of a note
}

const (
	closedLoopEffect = "a closed loop sends fewer requests while the service stalls, so the error rate and the latency percentiles understate an outage (coordinated omission)"
	closedLoop       = "the load is normally a closed loop: " + closedLoopEffect
	omittedFailures  = "requests without an HTTP response are not in the log, so the error rate is unknown, and every long gap between successes counts as an outage"
)

// HeadSize is how much of a file [Detect] needs.
const HeadSize = 16 << 10

// Detect returns the format of the file that starts with head, or nil if it is not a known request log.
// It returns an error if the file comes from a known load testing tool but is not in a supported format.
func Detect(head []byte) (*Format, error) {
	first, _, _ := bytes.Cut(bytes.TrimSpace(head), []byte("\n"))
	starts := func(pattern string) bool { return regexp.MustCompile("^" + pattern).Match(first) }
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
	case starts(`\{`) && has(head, `"latencies"`, `"status_codes"`):
		return nil, errors.New("this is vegeta's report, which has no individual requests: use the output of vegeta encode --to csv")
	case starts(`\{`) && has(head, `"metrics"`, `"http_req_duration"`):
		return nil, errors.New("this is k6's summary, which has no individual requests: run k6 with --out json=FILE")
	case starts(`<`) && has(head, "<testResults"):
		return jmeter("jmeter-xml", (*Log).readJMeterXML), nil
	case starts(`([^\t]*\t[^\t]*\t)?(RUN|USER|REQUEST|ASSERTION)\t`):
		return &Format{Name: "gatling-log", read: (*Log).readGatling, notes: []string{
			"Gatling does not log its injection profile, and each of its users is a closed loop: " + closedLoopEffect,
		}}, nil
	case starts(`"?\d{19}("?[,;\t]"?\d+){4}"?[,;\t]`):
		return vegeta("vegeta-csv", mustMap("start=1:ns,latency=3:ns,error=6,method=10,label=11").optional(roleMethod, roleLabel).read), nil
	case header("metric_name", "timestamp", "metric_value"):
		return k6("k6-csv", (*Log).readK6CSV), nil
	case header("timestamp", "elapsed", "label", "success"):
		return jmeter(jmeterCSV, jmeterMapping().withDefaultUnit(time.Millisecond).read), nil
	case header("response-time", "status-code", "offset"):
		return withoutFailures("hey-csv", "start=offset:s,latency=response-time:s,status=status-code"), nil
	case header("request-start", "request-duration", "status"):
		return withoutFailures("oha-csv", "start=request-start:s,latency=request-duration:s,status=status"), nil
	case regexp.MustCompile(`^\s*(\[\s*)?\{\s*"`).Match(head) && !has(head, `"f"`) && !has(head, `"process"`) && !has(head, `"kind"`, `"outcome"`), starts(`<`): // not a history in JSON
		return nil, Unrecognized(head)
	}
	if m, ok := headerlessJMeter(head); ok {
		return jmeter(jmeterCSV, m.withDefaultUnit(time.Millisecond).read), nil
	}
	return nil, nil
}

// Mapped returns the format of a CSV file whose columns the user describes, as in
// "start=time,latency=took:ms,status=code". If head is the start of a JMeter log, the columns that tell its
// requests from its other rows are added.
func Mapped(columns string, head []byte) (*Format, error) {
	m, err := parseMapping(columns)
	if err != nil {
		return nil, err
	}
	if known, _ := Detect(head); known != nil && known.Name == jmeterCSV { // the user's columns replace any advice
		m.addJMeterColumns(head)
	}
	f := &Format{Name: "csv", read: m.read, notes: []string{"the log does not say whether the load was an open loop: " + closedLoopEffect}}
	f.facts.StampsEnd = !m.has(roleStart)
	if f.facts.OmitsFailures = !m.has(roleOK) && !m.has(roleStatus) && !m.has(roleError); f.facts.OmitsFailures {
		f.notes = append(f.notes, "no column gives the result, so the log is taken to omit failed requests: the error rate is unknown, and every long gap between requests counts as an outage")
	} else {
		f.notes = append(f.notes, "the log is assumed to have a row for every request: if requests without a response are omitted, the error rate is too low, and an outage appears as an unobserved period")
	}
	return f, nil
}

func k6(name string, read func(*Log, *bufio.Reader) error) *Format {
	return &Format{Name: name, read: read, facts: results.RequestLog{StampsEnd: true}, finerTimes: ": for finer times, run k6 with K6_CSV_TIME_FORMAT=unix_micro", notes: []string{
		"k6 does not log its executor, and only the arrival-rate executors are an open loop: " + closedLoopEffect,
		"latency is the sum of k6's http_req_blocked and http_req_duration; service time is http_req_duration alone",
	}}
}

func vegeta(name string, read func(*Log, *bufio.Reader) error) *Format {
	return &Format{Name: name, read: read, notes: []string{
		"vegeta does not log when a request was scheduled: latency omits any wait for a worker under -max-workers",
	}}
}

const jmeterCSV = "jmeter-csv"

func jmeter(name string, read func(*Log, *bufio.Reader) error) *Format {
	assumed := "the timestamp is assumed to be the start of a request, as in JMeter's default settings"
	if name == jmeterCSV {
		assumed += ": otherwise pass --columns end=timeStamp,latency=elapsed:ms,ok=success"
	}
	return &Format{Name: name, read: read, notes: []string{closedLoop, assumed}}
}

func withoutFailures(name, columns string) *Format {
	return &Format{Name: name, read: mustMap(columns).read, facts: results.RequestLog{OmitsFailures: true}, notes: []string{closedLoop, omittedFailures}}
}
