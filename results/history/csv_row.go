package history

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/suggest"
	"nines/internal/table"
	"nines/results/history/internal/requestlog"
)

// The columns of a CSV history. Those not marked optional must be present, but cells that do not apply
// may be empty.
const (
	colSession = iota
	colNode
	colKind
	colKey
	colArg
	colResult
	colOutcome
	colDue
	colSent
	colDone
	colUser
	colClass
	colExpect
	colSize
	colObject
	colPhase
	colShard
	colReason
	colUnfinished
	colDoubtful
	colRevision
	colThrough
	colToken
	allColumns
)

var historyColumns = [allColumns]table.Column{
	colSession: {Name: "session"}, colNode: {Name: "node"}, colKind: {Name: "kind"}, colKey: {Name: "key"}, colArg: {Name: "arg"},
	colResult: {Name: "result"}, colOutcome: {Name: "outcome"}, colDue: {Name: "due_ms", Optional: true, Instant: true},
	colSent: {Name: "sent_ms", Instant: true}, colDone: {Name: "done_ms", Instant: true},
	colUser: {Name: "user", Optional: true}, colClass: {Name: "class", Optional: true}, colExpect: {Name: "expect", Optional: true},
	colSize: {Name: "size", Optional: true}, colObject: {Name: "object", Optional: true},
	colPhase: {Name: "phase", Optional: true}, // written by nines export and ignored on reading
	colShard: {Name: "shard", Optional: true}, // written for a sharded system
	// These are read only from an export.
	colReason: {Name: "reason", Optional: true}, colUnfinished: {Name: "unfinished", Optional: true}, colDoubtful: {Name: "doubtful", Optional: true},
	// These are for a history of watches.
	colRevision: {Name: "revision", Optional: true}, colThrough: {Name: "through", Optional: true},
	colToken: {Name: "token", Optional: true}, // for a history of an election, with the revision
}

// The keywords that cells may hold, including Jepsen's synonyms.
var (
	kindWords = keywords[bench.Kind]{"kind", []keyword[bench.Kind]{
		{"read", bench.Read}, {"write", bench.Write}, {"cas", bench.CAS}, {"txn", bench.Transact},
		{acquire, bench.CAS}, {release, bench.CAS}, {"receive", bench.Receive}, {"watch", bench.Watch},
		{"campaign", bench.Campaign}, {"resign", bench.Resign},
	}}
	outcomeWords = keywords[bench.Outcome]{"outcome", []keyword[bench.Outcome]{
		{"ok", bench.OK}, {"rejected", bench.Rejected}, {"unknown", bench.Unknown}, {"dropped", bench.Dropped},
		{"fail", bench.Rejected}, {"info", bench.Unknown},
	}}
	classWords = keywords[bench.Class]{"class", []keyword[bench.Class]{
		{"main", bench.Main}, {"probe", bench.Probe}, {"preload", bench.Preload}, {"final", bench.Final}, {"attempt", bench.Attempt},
		{"delivery", bench.Delivery}, {"contender", bench.Contender},
	}}
	objectWords = keywords[bench.Object]{"object", []keyword[bench.Object]{
		{"registers", bench.Registers}, {"accounts", bench.Accounts}, {"lists", bench.Lists}, {"counters", bench.Counters},
		{"queues", bench.Queues}, {"sets", bench.Sets}, {"locks", bench.Locks}, {"ranges", bench.Ranges}, {"watches", bench.Watches},
		{"election", bench.Election},
	}}
)

// The kinds of a compare-and-swap on a lock: acquire swaps a token in, and release swaps it out (see
// [bench.Held]).
const (
	acquire = "acquire"
	release = "release"
)

type keyword[T any] struct {
	text  string
	value T
}

type keywords[T any] struct {
	what string
	list []keyword[T]
}

// find looks up a keyword, ignoring case. For an unknown keyword, it returns an error text that lists
// the valid ones.
func (ws *keywords[T]) find(cell []byte) (is T, why string) {
	for i := range ws.list {
		if bytes.EqualFold(cell, []byte(ws.list[i].text)) {
			return ws.list[i].value, ""
		}
	}
	var known []string
	for _, w := range ws.list {
		known = append(known, w.text)
	}
	if len(cell) == 0 {
		return is, "the cell is empty: want one of " + strings.Join(known, ", ")
	}
	return is, suggest.Unknown(ws.what, string(cell[:min(len(cell), 40)]), known).Error()
}

// A row is the CSV row that is being parsed.
type row struct {
	*builder
	line   int
	cells  [allColumns][]byte
	places []table.Place
	comma  bool // numbers have a decimal comma

	headers, zeroTimes []rowMark // the repeated headers, and the first operations at time 0
}

// readCSV reads a CSV history.
func (b *builder) readCSV(in *bufio.Reader, size int64) error {
	head, _ := in.Peek(requestlog.HeadSize) // a shorter file is not an error
	head = bytes.Clone(head)
	t := table.NewReader(in, &b.book)
	places, others := t.Header(historyColumns[:])
	if places != nil && places[colPhase].At < 0 {
		others = append(others, ignoreEndings(places)...)
	}
	if err := b.book.Err(); err != nil {
		if len(others) > 0 && places[colKind].At < 0 && (places[colKey].At < 0 || places[colOutcome].At < 0) {
			return b.readError(requestlog.Unrecognized(head))
		}
		return err
	}
	if len(others) > 0 {
		b.note("ignored unknown columns: %s", strings.Join(others, ", "))
	}
	b.hasDue, b.hasUser, b.exported = places[colDue].At >= 0, places[colUser].At >= 0, places[colPhase].At >= 0
	if err := b.checkSize(size, "\n"); err != nil {
		return err
	}
	if width := t.Width(); width > 0 {
		b.samples = make([]bench.Sample, 0, min(size/int64(width)*21/20, maxOperations))
	}
	b.clock.Unit = strings.TrimPrefix(places[colSent].Name, "sent_")
	r := row{builder: b, places: places, comma: t.Comma}
	t.SkipRagged = func(line int, problem string) bool { return b.skip(&Problem{Line: line, Text: problem}) }
	for !b.book.Enough(t.Line) {
		t.AllowTruncated = len(b.samples) > 0
		cells, err := t.Next()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return b.readError(err)
		}
		r.line = t.Line
		for i, place := range places {
			if place.At >= 0 {
				r.cells[i] = cells[place.At]
			}
		}
		cut := -1
		if t.AllowTruncated && t.Unterminated() {
			cut = len(cells) - 1
		}
		r.add(cut)
		b.noteShard(r.cells[colShard])
		if len(b.samples) > maxOperations {
			return b.tooMany("")
		}
	}
	if t.Truncated {
		b.skipCutLine(t.Line, false)
	}
	r.joinParts()
	r.skipZeroTimes()
	return b.finishReading()
}

const (
	// maxOperations limits the size of a history, which is held in memory at 80 bytes or more per
	// operation.
	maxOperations = 20_000_000
	// minOperationBytes is the least space that an operation takes in a file.
	minOperationBytes = 20
)

// checkSize rejects a file with too many operations before it is parsed. It estimates their number by
// counting word, which occurs once per operation.
func (b *builder) checkSize(size int64, word string) error {
	if size < maxOperations*minOperationBytes {
		return nil
	}
	if n := b.estimateCount(word); n > maxOperations {
		return b.tooMany(fmt.Sprintf(", about %.1f million", float64(n)/1e6))
	}
	return nil
}

// tooMany returns the error for a file with too many operations. The argument is text that gives their
// estimated number, or is empty.
func (b *builder) tooMany(about string) error {
	return &Problem{File: b.path, Text: fmt.Sprintf("the file has more than %d million operations%s: split it by key or by time", maxOperations/1_000_000, about)}
}

// readError adds the file name to a read error.
func (b *builder) readError(err error) error { return fileError(b.path, err) }

func (r *row) errorf(column int, format string, args ...any) bool {
	r.book.Add(r.line, 0, r.column(column), format, args...)
	return false
}

// column returns a column's name as it is spelled in the file.
func (r *row) column(i int) string {
	if name := r.places[i].Name; name != "" {
		return name
	}
	return historyColumns[i].Name
}

// parseSample parses the row into an operation.
func (r *row) parseSample() (s bench.Sample, ok bool) {
	ok = true
	take := func(column int, why string) {
		if why != "" {
			ok = r.errorf(column, "%s", why)
		}
	}
	var why string
	s.Kind, why = kindWords.find(r.cells[colKind])
	take(colKind, why)
	s.Outcome, why = outcomeWords.find(r.cells[colOutcome])
	take(colOutcome, why)
	if s.Class = bench.Main; len(r.cells[colClass]) > 0 {
		s.Class, why = classWords.find(r.cells[colClass])
		take(colClass, why)
	}
	if object := r.cells[colObject]; len(object) > 0 {
		is, why := objectWords.find(object)
		if take(colObject, why); why == "" {
			if err := r.setObject(is); err != nil {
				ok = r.errorf(colObject, "%v", err)
			}
		}
	}
	s.Session = r.sessions.id(r.cells[colSession])
	user := r.cells[colUser]
	if !r.hasUser {
		user = r.cells[colSession]
	}
	s.User = r.users.id(user)
	var few bool
	if len(r.cells[colNode]) == 0 {
		s.Node = bench.NoNode
	} else if s.Node, few = r.nodes.index(r.cells[colNode]); !few {
		ok = r.errorf(colNode, "there are more than %d nodes", len(r.nodes.list))
	}
	if size := r.cells[colSize]; len(size) > 0 {
		n, plainly := parseUint(size)
		if !plainly || n > 1<<32-1 {
			ok = r.errorf(colSize, "%s is not a size in bytes: want a number such as 100", table.Quote(size))
		}
		s.Size = uint32(n)
	}
	ok = r.parseTimes(&s) && ok
	if !ok { // the remaining cells depend on the ones that failed to parse
		return s, false
	}
	ok = r.parseOperands(&s) && r.parseToken(&s) && r.parseRevisions(&s)
	r.parseReason(&s)
	return s, ok
}

// parseTimes parses and checks the operation's times.
func (r *row) parseTimes(s *bench.Sample) (ok bool) {
	ok = true
	for _, c := range []struct {
		column int
		to     *time.Duration
	}{{colDue, &s.Due}, {colSent, &s.Sent}, {colDone, &s.Done}} {
		var fine bool
		if *c.to, fine = table.ParseTime(r.cells[c.column], r.places[c.column].Unit, r.comma); !fine {
			ok = r.errorf(c.column, "%s is not a valid time: %s", table.Quote(r.cells[c.column]), table.TimeAdvice(r.cells[c.column], r.places[c.column].Unit))
		}
	}
	if !ok {
		return false
	}
	if len(r.samples) == 0 {
		r.detectTimestamps(r.cells[colSent])
	}
	r.noteTimesIn1970(s.Sent)
	if !r.hasDue || s.Due == bench.Never {
		s.Due = s.Sent
	}
	switch {
	case s.Outcome == bench.Dropped:
		if s.Due == bench.Never {
			return r.errorf(colDue, "the cell is empty: want the scheduled send time of the dropped operation")
		}
		s.Sent, s.Done = bench.Never, bench.Never
	case s.Sent == bench.Never:
		return r.errorf(colSent, "the cell is empty: want the time when the operation was sent, or the outcome dropped")
	case s.Outcome == bench.OK && s.Done == bench.Never:
		return r.errorf(colDone, "the cell is empty: want the time of the response, or the outcome unknown")
	case s.Done < s.Sent:
		return r.errorf(colDone, "%s is before %s, %s: an operation cannot finish before it is sent", r.cells[colDone], r.column(colSent), r.cells[colSent])
	case s.Due > s.Sent:
		return r.errorf(colSent, "%s is before %s, %s: an operation cannot be sent before its scheduled time", r.cells[colSent], r.column(colDue), r.cells[colDue])
	}
	return true
}
