package requestlog

import (
	"bytes"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/table"
)

// JMeter logs more than requests. A sample is followed by its sub-results, a transaction controller has a
// row before or after those of its children, and some samplers send nothing. A thread runs one sampler at
// a time, so a row that lies within another row of its thread is part of it.

// A jmeterSample is one row of a JMeter log.
type jmeterSample struct {
	request
	name, message []byte
	thread        []byte
	idle          time.Duration // the pauses within a transaction, which its latency leaves out
	rounded       bool          // its timestamp has whole seconds, so that it seems to overlap the other rows of that second
	noMessage     bool          // the log has no messages
	traffic       bool          // it has a URL, a time to connect or a time to the first byte
}

const transactionMessage = "Number of samples in transaction"

func (s *jmeterSample) isTransaction() bool {
	return bytes.HasPrefix(s.message, []byte(transactionMessage))
}

// isEmptyTransaction reports whether the sample is a transaction in which no sampler ran.
func (s *jmeterSample) isEmptyTransaction() bool {
	return bytes.HasPrefix(s.message, []byte(transactionMessage+" : 0,"))
}

// isResource reports whether the sample comes from one of the threads that download embedded resources.
func (s *jmeterSample) isResource() bool { return bytes.HasPrefix(s.thread, []byte("ResDownload-")) }

// isFixture reports whether the sample comes from a setUp or tearDown thread group. Only the name shows that, and
// in a distributed test it follows that of the host.
func (s *jmeterSample) isFixture() bool {
	for _, kind := range []string{"setUp", "tearDown"} {
		if bytes.HasPrefix(s.thread, []byte(kind)) || bytes.Contains(s.thread, []byte(kind+" Thread Group")) {
			return true
		}
	}
	return false
}

// jmeterSamples sorts out the samples that are requests.
type jmeterSamples struct {
	*Log
	threads  []jmeterThread // by user; the first stands for all threads if the log does not name them
	samplers map[*label]*jmeterSampler
	fixtures []row // of setUp and tearDown thread groups
	hasLoad  bool  // another thread group has a row
}

// A jmeterThread is the recent past of one thread.
type jmeterThread struct {
	parent              interval // the latest sample that may have sub-results
	parentName          []byte
	subResults, renamed bool // it has had one, and one that was named after it

	last interval // the latest row that a following transaction may contain

	transaction    interval // the latest transaction, if no row has followed it
	transactionRow row
}

type interval struct{ start, end time.Duration }

// holds reports whether a row that starts at a time begins within the interval, which may be shorter than
// the millisecond that JMeter can measure.
func (i interval) holds(at time.Duration) bool {
	return i.end > 0 && (i.start == at || i.start < at && at < i.end)
}

// A jmeterSampler is the evidence on whether a label's samples reach a service.
type jmeterSampler struct {
	traffic, failed  bool
	plain            bool          // it has a row that is not a transaction
	repeats          int           // its transactions that were seen to contain other rows
	firstEnd         time.Duration // samples that start earlier may include the compilation of a script
	fastest, slowest time.Duration
}

func (l *Log) newJMeterSamples() *jmeterSamples {
	return &jmeterSamples{Log: l, samplers: map[*label]*jmeterSampler{}}
}

func (j *jmeterSamples) addSample(line int, s *jmeterSample) error {
	for int(s.user) >= len(j.threads) {
		j.threads = append(j.threads, jmeterThread{})
	}
	t, named := &j.threads[s.user], s.user > 0
	start, isTransaction := j.start(s.request), s.isTransaction()
	span := interval{start, start + s.latency}
	switch {
	case s.isEmptyTransaction(), isTransaction && s.latency < 0, s.noMessage && named && t.isSpannedBy(span, s.idle):
		j.omit(transaction)
		return nil
	case isTransaction:
		span.end += s.idle
		s.traffic = s.latency > 0
	case s.isResource() || t.isSubResult(s, span):
		j.omit(subResult)
		return nil
	default:
		t.parent, t.parentName, t.subResults, t.renamed = span, append(t.parentName[:0], s.name...), false, false
	}
	// If --label selects a transaction and not its children, the transaction is the request.
	visible := s.label.selected || len(j.labels.include) == 0
	nests := named && !s.rounded // one transaction can be seen to lie within another
	child := visible && t.transaction.holds(start) && (!isTransaction || nests && span.end <= t.transaction.end)
	if child {
		j.remove(t.transactionRow, transaction)
		j.sampler(t.transactionRow.label).repeats++
	}
	if visible {
		t.transaction = interval{}
	}
	if isTransaction && !child && t.last.start >= start && (t.last.end > start || s.latency <= 0) {
		j.omit(transaction)
		j.sampler(s.label).repeats++
		return nil
	}
	added, err := j.add(line, s.request)
	if isTransaction && visible {
		t.transaction, t.transactionRow = span, added
	}
	if visible && (nests || !isTransaction) {
		t.last = interval{start, max(span.end, t.last.end)}
	}
	if added.stored {
		j.observe(s, span)
		if s.isFixture() {
			j.fixtures = append(j.fixtures, added)
		} else {
			j.hasLoad = true
		}
	}
	return err
}

// isSpannedBy reports whether a row began before the thread's latest sample, and lasted until it. That shows
// a transaction if its message was not saved.
func (t *jmeterThread) isSpannedBy(span interval, idle time.Duration) bool {
	return span.start < t.parent.start && t.parent.start <= span.end+idle
}

// isSubResult reports whether a sample is a sub-result of the thread's latest parent. JMeter names them
// PARENT-0, PARENT-1 and so on, or else by their URLs. The first one starts with its parent.
func (t *jmeterThread) isSubResult(s *jmeterSample, span interval) (is bool) {
	suffix, renamed := bytes.CutPrefix(s.name, t.parentName)
	renamed = renamed && (t.subResults || string(suffix) == "-0") && len(suffix) > 1 && suffix[0] == '-' && table.Digits(bytes.ReplaceAll(suffix, []byte("-"), nil))
	switch {
	case renamed:
		is = s.rounded || span.start < t.parent.end || span.end <= t.parent.end
		t.renamed = t.renamed || is
	case s.user == 0: // the row may be from any thread
	case !bytes.Contains(s.name, []byte("://")) && (t.renamed || s.rounded || bytes.Equal(s.name, t.parentName)):
		// Only its time suggests a sub-result, and threads on several hosts can have the same name.
	default:
		is = t.parent.start <= span.start && span.start < t.parent.end && (t.subResults || span.start == t.parent.start)
	}
	t.subResults = t.subResults || is
	return is
}

func (j *jmeterSamples) sampler(l *label) *jmeterSampler {
	if j.samplers[l] == nil {
		j.samplers[l] = &jmeterSampler{}
	}
	return j.samplers[l]
}

func (j *jmeterSamples) observe(s *jmeterSample, span interval) {
	e := j.sampler(s.label)
	if e.firstEnd == 0 {
		e.firstEnd, e.fastest = span.end, s.latency
	}
	e.plain = e.plain || !s.isTransaction()
	e.traffic, e.failed, e.fastest = e.traffic || s.traffic, e.failed || s.outcome != bench.OK, min(e.fastest, s.latency)
	if span.start >= e.firstEnd {
		e.slowest = max(e.slowest, s.latency)
	}
}

// finish marks the labels whose rows are not requests. A transaction that usually contains other rows always
// does, even where the timestamps are too coarse to show it. Samplers that send nothing show no traffic while others do, and they never
// failed or stalled, as a script that calls a service might.
func (j *jmeterSamples) finish() {
	for _, r := range j.fixtures {
		if j.hasLoad && !j.removed.has(r.index) { // some plans run their whole load in a setUp group
			j.remove(r, fixture)
		}
	}
	for l, e := range j.samplers {
		l.repeats = !e.plain && e.repeats > l.rows
	}
	if len(j.labels.include) > 0 {
		return
	}
	others := slices.ContainsFunc(j.labels.selected, func(l *label) bool { return l.rows > 0 && !l.repeats && j.samplers[l].traffic })
	for l, e := range j.samplers {
		l.silent = !l.repeats && !e.traffic && !e.failed && e.slowest-e.fastest < time.Second && (others || l.name == "Debug Sampler")
	}
}

// isPositive reports whether a text is a number of milliseconds above 0.
func isPositive(text []byte) bool { return milliseconds(text) > 0 }

// milliseconds parses a number of milliseconds. It returns 0 for any other text.
func milliseconds(text []byte) time.Duration {
	if d, ok := table.ParseTime(text, time.Millisecond, false); ok && d > 0 && d < maxLatency {
		return d
	}
	return 0
}
