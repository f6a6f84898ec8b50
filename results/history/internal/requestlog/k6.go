package requestlog

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/table"
)

// k6 writes one row for each metric of a request or an iteration. These are the metrics that are read.
const (
	k6Duration   = "http_req_duration"
	k6Blocked    = "http_req_blocked" // the wait for a connection; k6 writes it after the request's duration
	k6Dropped    = "dropped_iterations"
	k6Iteration  = "iteration_duration"
	k6Iterations = "iterations"
	k6Sent       = "data_sent"     // k6 writes it when an iteration ends, whether or not it has completed
	k6Received   = "data_received" // k6 writes it after k6Sent, and before the rows of a completed iteration
	k6Users      = "vus"
	k6Checked    = "checks" // 1 if a check of the script passed, and 0 if it failed
)

var k6Metrics = []string{k6Duration, k6Blocked, k6Dropped, k6Iteration, k6Iterations, k6Sent, k6Received, k6Users, k6Checked}

// k6Refused is k6's error code for a refused connection, which takes no time.
const k6Refused = "1212"

// A k6Point is one value of a metric. Values that are not times are scaled as if they were milliseconds.
type k6Point struct {
	metric       string
	stamp, value time.Duration
	k6Tags
}

type k6Tags struct {
	Expected                                   string `json:"expected_response"`
	ErrorCode                                  string `json:"error_code"`
	Status, Method, Name, URL, Scenario, Group string
	Check                                      string
}

// isFixture reports whether a point comes from setup() or teardown(). They run outside the scenarios, unlike a group
// to which the script gave such a name.
func (t *k6Tags) isFixture() bool {
	outermost, _, _ := strings.Cut(strings.TrimPrefix(t.Group, "::"), "::")
	return t.Scenario == "" && (outermost == "setup" || outermost == "teardown")
}

// A k6Request is a request, or one hop of it.
type k6Request struct {
	request
	line        int
	scenario    *k6Scenario
	context     string // its scenario and group
	redirect    bool
	unconnected bool // it failed without a response, and may have waited for a connection
}

// k6Requests joins the points of each request.
type k6Requests struct {
	*Log
	k6Run
	pending   k6Request // the latest request, whose connection time may still follow; its line is 0 if there is none
	hops      hops
	latest    time.Duration // the timestamp of the latest point
	durations bool          // the log has k6Iteration, so k6Iterations adds nothing

	timeouts       int // requests whose duration was taken from their iteration
	stuck, waiting int // unfinished iterations that count as a failed request, and that may have had one

	failedChecks map[string]int // by name
}

// A k6Run is the state of the current run.
type k6Run struct {
	scenarios []*k6Scenario
	byName    map[string]*k6Scenario

	iterationEnd       time.Duration // when the last iteration completed
	activeUntil        time.Duration // the last time at which an iteration was running
	lastActive, active int           // how many were running then, and are running now
}

func newK6Run() k6Run { return k6Run{byName: map[string]*k6Scenario{}} }

func (l *Log) newK6Requests() *k6Requests {
	return &k6Requests{Log: l, k6Run: newK6Run(), failedChecks: map[string]int{}}
}

// wanted returns the name of a metric if it is read, and otherwise "".
func (k *k6Requests) wanted(metric []byte) string {
	at := slices.IndexFunc(k6Metrics, func(m string) bool { return m == string(metric) })
	if at < 0 || k.durations && k6Metrics[at] == k6Iterations {
		return ""
	}
	return k6Metrics[at]
}

func (k *k6Requests) addPoint(line int, p k6Point) error {
	if p.metric == k6Blocked && p.stamp == k.pending.stamp {
		k.pending.connecting = p.value
	}
	if err := k.flush(); err != nil || p.metric == k6Blocked || !k.inRange(line, request{stamp: p.stamp, latency: p.value}) {
		return err
	}
	if (p.stamp-k.latest).Abs() > runPause && k.activeUntil > 0 { // a running test has a k6Users row every second
		if err := k.finishRun(); err != nil {
			return err
		}
	}
	k.latest = p.stamp
	if p.isFixture() {
		if p.metric == k6Duration {
			k.omit(fixture)
		}
		return nil
	}
	s := k.scenario(p.Scenario)
	switch p.metric {
	case k6Duration:
		k.begin(line, p, s)
	case k6Dropped:
		s.droppedAt = p.stamp
		k.note("each of k6's dropped iterations counts as one request that could not be sent, and thus as an error")
		_, err := k.add(line, k.unlogged(s, p.stamp, bench.Dropped))
		return err
	case k6Iteration:
		k.durations = true
		return k.completed(s, p.stamp, p.value)
	case k6Iterations:
		return k.completed(s, p.stamp, 0)
	case k6Sent:
		s.ending = k6Ending{line: line, at: p.stamp, sent: p.value}
	case k6Received:
		s.ending.received = p.value
		k.ended(s)
	case k6Checked:
		k.addCheck(s, p)
	case k6Users:
		if k.active = int(p.value / time.Millisecond); k.active > 0 && p.stamp > k.activeUntil {
			k.activeUntil, k.lastActive = p.stamp, k.active
		}
	}
	return nil
}

// begin makes a request the pending one.
func (k *k6Requests) begin(line int, p k6Point, s *k6Scenario) {
	if p.Expected == "" && p.Status == "" {
		k.book.Add(line, 0, "", "the request has no result: keep expected_response or status in k6's systemTags")
		return
	}
	ok := strings.EqualFold(p.Expected, "true") || p.Expected == "" && isSuccessStatus([]byte(p.Status), anyRedirect) // as k6 expects by default
	k.pending = k6Request{
		stamp: p.stamp, latency: p.value, outcome: outcomeOf(ok), method: p.Method,
		label: k.labels.of([]byte(p.Method), []byte(cmp.Or(p.Name, p.URL))),
		line:  line, scenario: s, context: p.Scenario + p.Group,
		redirect: isRedirect(p.Status), unconnected: !ok && cmp.Or(p.Status, "0") == "0" && p.ErrorCode != k6Refused,
	}
}

func (k *k6Requests) flush() error {
	r := k.pending
	if k.pending.line = 0; r.line == 0 {
		return nil
	}
	return k.addRequest(r)
}

func (k *k6Requests) finish() error {
	if err := k.flush(); err != nil {
		return err
	}
	err := k.finishRun()
	k.noteChecks()
	if k.noteIterations(); err != nil || k.valid > 0 || k.book.Skipped() > 0 {
		return err
	}
	return errors.New("the log has no requests: only k6's HTTP requests (" + k6Duration + ") are read")
}

func (l *Log) readK6CSV(in *bufio.Reader) error {
	r, k := l.newCSVReader(in), l.newK6Requests()
	columns := []table.Column{{Name: "metric_name"}, {Name: "timestamp"}, {Name: "metric_value"}}
	for _, tag := range []string{"expected_response", "error_code", "status", "method", "name", "url", "scenario", "group", "check"} {
		columns = append(columns, table.Column{Name: tag, Optional: true})
	}
	places, _ := r.table.Header(columns)
	if err := l.book.Err(); err != nil {
		return err
	}
	stamp, value := column{name: "timestamp"}, column{name: "metric_value", unit: time.Millisecond}
	cell := func(i int) []byte { return r.cell(places[i].At) }
	tag := func(i int) string { return string(cell(i)) }
	err := r.each(func() error {
		p := k6Point{metric: k.wanted(cell(0))}
		if p.metric == "" {
			r.isHeader(cell(0), "metric_name")
			return nil
		}
		if p.stamp, p.value = r.timestamp(&stamp, cell(1)), r.duration(&value, cell(2)); !r.valid {
			return nil
		}
		p.k6Tags = k6Tags{tag(3), tag(4), tag(5), tag(6), tag(7), tag(8), tag(9), tag(10), tag(11)}
		return k.addPoint(r.table.Line, p)
	})
	if err != nil {
		return err
	}
	return k.finish()
}

// A k6Line is one line of k6's JSON output.
type k6Line struct {
	Type, Metric string
	Data         struct {
		Time  time.Time
		Value float64
		Tags  k6Tags
	}
}

func (l *Log) readK6JSON(in *bufio.Reader) error {
	k := l.newK6Requests()
	wanted := func(line []byte) bool {
		_, rest, compact := bytes.Cut(line, []byte(`"metric":"`))
		metric, _, _ := bytes.Cut(rest, []byte(`"`))
		return !compact || !bytes.HasSuffix(line, []byte("}")) || k.wanted(metric) != ""
	}
	err := eachObject(l, in, wanted, func(line int, o *k6Line) error {
		p := k6Point{metric: k.wanted([]byte(o.Metric)), stamp: sinceEpoch(o.Data.Time), k6Tags: o.Data.Tags}
		if o.Type != "Point" || p.metric == "" {
			return nil
		}
		p.value = time.Duration(max(-maxTime, min(o.Data.Value*float64(time.Millisecond), maxTime)))
		return k.addPoint(line, p)
	})
	if err != nil {
		return err
	}
	return k.finish()
}
