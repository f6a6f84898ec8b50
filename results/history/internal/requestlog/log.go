// Package requestlog reads the logs of load testing tools, which have the time, the latency and the
// result of each request, but no keys or values.
//
// It knows the formats of k6, vegeta, JMeter, Gatling, hey, oha, pgbench, YCSB and go-ycsb, and reads any other CSV
// file through a column mapping. The requests are kept in a temporary file, so that reading needs little memory.
//
// Rows whose success would hide an outage are left out: followed redirects, setup and teardown, and JMeter's
// sub-results, transaction controllers and samplers that send nothing. --label can select the last two. The redirects
// of k6 are recognized by their timing, which can err with whole-second timestamps or thousands of requests per second.
// Runs that were appended to one file are analyzed together by default, and the pauses between them are unobserved.
//
// A request without a method has the one that its label starts with: in upper case, as in "POST order", or in any case
// before a URL. If --reads and --writes both match a request, the narrower name decides. That is a name which the other
// one matches, one that matches only a part of the other's requests, or the whole label. If neither is narrower, the
// kind is a guess.
package requestlog

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/table"
	"nines/results"
	"nines/results/spill"
)

const (
	batchSize = 100_000
	// maxRequests limits a log, because finding its outages takes 16 bytes of memory per request.
	maxRequests = 50_000_000
	// maxTime and maxLatency limit timestamps and latencies, so that their sums do not overflow. As a Unix
	// time, maxTime is in the year 2116.
	maxTime    = 1 << 62
	maxLatency = maxTime / 8
	// maxUsers limits the names that are held in memory. Further users count as one.
	maxUsers = 1_000_000
)

// A Selection chooses the requests of a log. The zero value selects all.
type Selection struct {
	Labels, ExcludeLabels []string      // names, in which * stands for any text
	Reads, Writes         []string      // methods or labels, in the same form
	Run                   int           // one of the runs that were appended to the file, from 1
	MaxPeriod             time.Duration // if not 0, runs that span more time cannot be analyzed together
}

// A Log is a request log. The caller must close it.
type Log struct {
	results.RequestLog
	Labels  []string      // the names of the labels by key, from 1, or nil if the log has none
	Guessed []string      // as in [results.Elsewhere]
	Notes   []string      // what the format does not record, and what was assumed
	Until   time.Duration // if not 0, requests without a row may have been waiting until then
	Lead    time.Duration // for how long before the first request the skipped rows may have been sent

	format    *Format
	selection Selection
	book      *table.Book
	file      *spill.File
	rows      int // rows that were stored, including those that were removed
	valid     int // rows that had no problem, including those that were not stored
	successes int
	fractions bool // some timestamp has a fraction of a second
	users     map[string]uint32
	labels    labels
	timeline  timeline
	selected  period
	ends      []time.Duration // the candidates for Until, from all runs
	edges     skippedEdges
	cuts      []int // the number of stored rows at each point after which a run has lost its rows

	omitted            [numReasons]int
	removed, redirects bitset
	failed             bitset // successes that a later row showed to be failures

	sinceDue []time.Duration // by row: the latency from the intended start, if another row gave it

	kinds kinds
}

// A request is one row of a log.
type request struct {
	stamp      time.Duration // the request's start or, with [results.RequestLog].StampsEnd, its end
	connecting time.Duration // the wait for a connection and for earlier hops, if the format separates it from the latency
	latency    time.Duration
	outcome    bench.Outcome
	method     string
	user       uint32
	label      *label
}

// A File is one file of a log.
type File struct {
	Path   string
	Format *Format
	In     *bufio.Reader
}

// New returns an empty log. The caller reads its files, which all have the given format, and then finishes it.
func New(f *Format, s Selection) (*Log, error) {
	file, err := spill.Create("", maxRequests/batchSize)
	if err != nil {
		return nil, err
	}
	return &Log{
		RequestLog: f.facts, Notes: slices.Clone(f.notes), format: f, selection: s,
		book: &table.Book{SkipsRows: true}, file: file, users: map[string]uint32{}, labels: newLabels(s), kinds: newKinds(s),
		timeline: timeline{periods: map[periodKey]*period{}, omitsFailures: f.facts.OmitsFailures},
	}, nil
}

// Read adds the rows of a file.
func (l *Log) Read(file File) error {
	l.book.File = file.Path
	l.timeline.split()
	defer func() { l.edges.endFile(l.book.Skipped()) }()
	before := l.valid
	in := &cutOffReader{in: file.In}
	err := file.Format.read(l, bufio.NewReaderSize(in, file.In.Size()))
	if in.cut {
		l.cutOff("the file is cut off, so the end of the test is missing")
	}
	if most := file.Format.mostRows; most > 0 && l.valid-before == most {
		l.cutOff("the tool logs only its first %d responses, so the rest of the test is missing: lower its rate, or shorten the test", most)
	}
	return err
}

// A cutOffReader reads as much as there is of a file whose writer was killed within a compressed block or a character.
type cutOffReader struct {
	in  io.Reader
	cut bool
}

func (r *cutOffReader) Read(b []byte) (int, error) {
	n, err := r.in.Read(b)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		r.cut, err = true, io.EOF
	}
	return n, err
}

// Finish decides what depends on all rows. It skips invalid rows with a note, unless they are many.
func (l *Log) Finish() error {
	runs := l.withoutStrays(l.timeline.runs())
	skipped, err := l.book.Tolerate(l.valid)
	if err != nil {
		return err
	}
	if l.Missing += l.book.Skipped(); skipped != "" {
		l.note("%s", skipped)
	}
	if lines := l.timeline.headers; len(lines) == 1 {
		l.note("skipped a repeated header on line %d", lines[0])
	} else if lines != nil {
		l.note("skipped %d repeated headers, the first on line %d", len(lines), lines[0])
	}
	if len(runs) == 0 {
		return errors.New("the log has no requests")
	}
	if err := l.labels.check(); err != nil {
		return err
	}
	l.Labels = l.labels.names()
	l.noteOmitted()
	if err := l.settleKinds(); err != nil {
		return err
	}
	if !l.fractions {
		l.Precision = time.Second
		l.note("the timestamps are whole seconds, so outages are known only to a second, and the charts spread the requests evenly over each second%s", l.format.finerTimes)
	}
	l.coverSkippedEdges(runs)
	if err := l.selectRun(runs, l.selection); err != nil {
		return err
	}
	return l.checkStop()
}

// Close removes the temporary file.
func (l *Log) Close() error { return l.file.Close() }

func (l *Log) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(l.Notes, text) {
		l.Notes = append(l.Notes, text)
	}
}

// cutOff records that the current run may have gone on after the rows that have been read, and notes why.
func (l *Log) cutOff(format string, args ...any) {
	l.cuts = append(l.cuts, l.rows)
	l.note(format, args...)
}

func (l *Log) noteTruncated(line int) {
	l.cutOff("ignored the last line (line %d), which is incomplete", line)
}

// user returns the ID of a user, or 0 if it has no name.
func (l *Log) user(name []byte) uint32 {
	id := l.users[string(name)]
	if id == 0 && len(name) > 0 && len(l.users) < maxUsers {
		id = uint32(len(l.users) + 1)
		l.users[string(name)] = id
	}
	return id
}

// start returns when a request began.
func (l *Log) start(r request) time.Duration {
	if l.StampsEnd {
		return r.stamp - r.connecting - r.latency
	}
	return r.stamp
}

// inRange reports whether the times of a request are possible, and records a problem if they are not.
func (l *Log) inRange(line int, r request) bool {
	switch {
	case r.latency < 0 || r.connecting < 0 || max(r.latency, r.connecting) > maxLatency:
		l.book.Add(line, 0, "", "the latency %v is out of range: a request cannot end before it starts", r.latency)
	case r.stamp < 0 || r.stamp > maxTime:
		l.book.Add(line, 0, "", "the timestamp is out of range: want a Unix time, or the time since the start of the test")
	default:
		return true
	}
	return false
}

// add stores a request that was parsed from the given line of the log, unless it is invalid or not selected.
func (l *Log) add(line int, r request) (row, error) {
	added := row{label: r.label, index: l.rows}
	if l.rows == maxRequests {
		return added, fmt.Errorf("the log has more than %d million requests: split it by time", maxRequests/1_000_000)
	}
	if !l.inRange(line, r) {
		return added, nil
	}
	l.edges.addRow(l.book.Skipped())
	start := l.start(r)
	end := start + r.connecting + r.latency
	l.fractions = l.fractions || r.stamp%time.Second != 0
	p := period{first: start, last: end, from: l.rows, to: l.rows, line: line, rows: 1}
	if r.label.selected {
		p.to++
	}
	if err := l.timeline.add(p); err != nil {
		return added, err
	}
	if r.outcome == bench.OK {
		l.successes++
	}
	if !r.label.selected {
		l.omit(unselected)
		return added, nil
	}
	s := bench.Sample{Due: start, Sent: bench.Never, Done: bench.Never, Outcome: r.outcome, Class: bench.Main, User: r.user}
	s.SetLabel(r.label.key)
	s.SetGuess(l.kinds.indexOf(r)) // until all kinds are known, when Each replaces it
	if r.outcome != bench.Dropped {
		s.Sent, s.Done, s.Session, s.Tries = start+r.connecting, end, uint64(l.rows+1), 1
	}
	l.rows, l.valid, r.label.rows, added.stored = l.rows+1, l.valid+1, r.label.rows+1, true
	return added, l.file.Add(added.index/batchSize, &s)
}

// Each calls do with the requests in batches, in the order of the file. Their times are relative to base.
func (l *Log) Each(base time.Duration, do func([]bench.Sample) error) error {
	for part := 0; part*batchSize < l.rows; part++ {
		rows, err := l.file.Read(part)
		if err != nil {
			return err
		}
		batch := rows[:0]
		for i := range rows {
			index := part*batchSize + i
			if l.failed.has(index) {
				rows[i].Outcome = outcomeOf(false)
			}
			op := &l.kinds.operations[rows[i].Guess()]
			rows[i].Kind = op.kind
			rows[i].SetGuess(op.guess)
			if !l.isRequest(index, &rows[i]) {
				continue
			}
			if index < len(l.sinceDue) {
				rows[i].Due = min(rows[i].Due, rows[i].Done-l.sinceDue[index])
			}
			batch = append(batch, rows[i])
		}
		if l.Precision > 0 {
			l.spread(batch)
		}
		for i := range batch {
			if shift(&batch[i], -base); l.Labels == nil {
				batch[i].SetLabel(0)
			}
		}
		if err := do(batch); err != nil {
			return err
		}
	}
	return nil
}

// spread distributes the requests that share a rounded timestamp evenly over the time that it stands
// for. Otherwise all requests of a second would fall into one time bucket.
func (l *Log) spread(batch []bench.Sample) {
	stamp := func(s *bench.Sample) time.Duration {
		if l.StampsEnd && s.Outcome != bench.Dropped {
			return s.Done
		}
		return s.Due
	}
	for len(batch) > 0 {
		n := 1
		for n < len(batch) && stamp(&batch[n]) == stamp(&batch[0]) {
			n++
		}
		for i := range n {
			shift(&batch[i], l.Precision*time.Duration(2*i+1)/time.Duration(2*n))
		}
		batch = batch[n:]
	}
}

func shift(s *bench.Sample, by time.Duration) {
	if s.Due += by; s.Outcome != bench.Dropped {
		s.Sent, s.Done = s.Sent+by, s.Done+by
	}
}

// outcomeOf gives a failed request an unknown outcome, because it may have had an effect.
func outcomeOf(ok bool) bench.Outcome {
	if ok {
		return bench.OK
	}
	return bench.Unknown
}
