package render

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"nines/bench"
	"nines/results"
)

// This file merges what a trial recorded around its outages into one timeline: the nodes' log
// lines, the faults, and the changes of leader. Its memory use does not depend on the size of the
// logs.

// logMargin is how far an excerpt reaches before and after its outage.
const logMargin = 2 * time.Second

// maxEvents bounds the faults and events of an excerpt; an election storm has thousands.
const maxEvents = 60

// A loggedOutage is a period of a trial, in time since the start of the measured period.
type loggedOutage struct{ From, To time.Duration }

// A logExcerpt is what happened around one outage, in time order.
type logExcerpt struct {
	loggedOutage
	Entries []logEntry
	Omitted int // number of entries within logMargin that were dropped to meet the size limit
}

// A logEntry is a log line, a fault or an event. Exactly one of Line, Fault and Event is set.
type logEntry struct {
	At     time.Duration
	Node   string // empty for a fault
	Line   string // a log line from a server; arbitrary, untrusted text
	Fault  *bench.Interval
	Healed bool // the entry is the healing of Fault, not its injection
	Event  *bench.Event
}

// readNodeLogs makes an excerpt for each outage of the trial in dir, whose measured period began at the
// given time. Each has at most the given number of log lines, shared equally among the nodes. A
// trial without logs still has faults and events.
func readNodeLogs(dir string, started time.Time, outages []loggedOutage, lines int) ([]logExcerpt, error) {
	record, err := results.ReadTrial(dir)
	if err != nil {
		return nil, err
	}
	excerpts := make([]logExcerpt, len(outages))
	for i, o := range outages {
		excerpts[i].loggedOutage = o
		excerpts[i].merge(logEvents(&record, o))
	}
	files, err := os.ReadDir(filepath.Join(dir, results.NodesDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("list the node logs: %w", err)
	}
	files = slices.DeleteFunc(files, func(f fs.DirEntry) bool { return !f.Type().IsRegular() || filepath.Ext(f.Name()) != ".log" })
	for _, f := range files {
		nearest := make([]logSelection, len(outages))
		for i, o := range outages {
			nearest[i] = logSelection{loggedOutage: o, limit: max(1, lines/len(files))}
		}
		if err := scanLog(filepath.Join(dir, results.NodesDir, f.Name()), started, nearest); err != nil {
			return nil, fmt.Errorf("read a node log: %w", err)
		}
		for i := range excerpts {
			excerpts[i].merge(&nearest[i])
		}
	}
	for i := range excerpts {
		slices.SortStableFunc(excerpts[i].Entries, func(a, b logEntry) int { return cmp.Compare(a.At, b.At) })
	}
	return excerpts, nil
}

func (e *logExcerpt) merge(s *logSelection) {
	s.trim()
	e.Entries, e.Omitted = append(e.Entries, s.entries...), e.Omitted+s.omitted
}

func logEvents(record *results.Record, o loggedOutage) *logSelection {
	s := &logSelection{loggedOutage: o, limit: maxEvents}
	for i := range record.Faults {
		// A fault that is active during the outage is shown however long before it was injected.
		if f := &record.Faults[i]; f.NA == "" && f.Start <= o.To+logMargin && f.End >= o.From-logMargin {
			s.add(logEntry{At: f.Start, Fault: f})
			if s.covers(f.HealFrom) {
				s.add(logEntry{At: f.HealFrom, Fault: f, Healed: true})
			}
		}
	}
	shown := []bench.EventKind{bench.EventLeader, bench.EventNoLeader, bench.EventKilled, bench.EventRestarted, bench.EventFailed, bench.EventVersion}
	for i := range record.Events {
		if e := &record.Events[i]; slices.Contains(shown, e.Kind) && !e.Inferred && s.covers(e.At) {
			s.add(logEntry{At: e.At, Node: e.Node, Event: e})
		}
	}
	return s
}

// A logSelection keeps a bounded number of entries, in their order. It divides its period into slots
// and thins out the fullest slots first, so that a burst of lines does not displace all the others.
type logSelection struct {
	loggedOutage
	limit, omitted int
	entries        []logEntry
	ranks          []int // each entry's rank within its slot
	slots          [50]int
}

func (s *logSelection) covers(at time.Duration) bool {
	return at >= s.From-logMargin && at <= s.To+logMargin
}

func (s *logSelection) add(e logEntry) {
	rank := -1 // faults get the lowest rank, so they are dropped last
	if e.Fault == nil {
		slot := &s.slots[int(float64(e.At-s.From+logMargin)/float64(s.To-s.From+2*logMargin+1)*float64(len(s.slots)))%len(s.slots)]
		rank, *slot = *slot, *slot+1
	}
	if s.entries, s.ranks = append(s.entries, e), append(s.ranks, rank); len(s.entries) > 2*s.limit {
		s.trim()
	}
}

func (s *logSelection) trim() {
	if len(s.entries) <= s.limit {
		return
	}
	distance := func(i int) time.Duration {
		return min((s.entries[i].At - s.From).Abs(), (s.entries[i].At - s.To).Abs())
	}
	order := make([]int, len(s.entries))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Or(cmp.Compare(s.ranks[a], s.ranks[b]), cmp.Compare(distance(a), distance(b)))
	})
	slices.Sort(order[:s.limit])
	for to, from := range order[:s.limit] {
		s.entries[to], s.ranks[to] = s.entries[from], s.ranks[from]
	}
	s.entries, s.ranks, s.omitted = s.entries[:s.limit], s.ranks[:s.limit], s.omitted+len(order)-s.limit
}

// scanLog reads a log file and passes each line to the selections, which keep the lines around their
// outages. It reads only the start of a very long line.
func scanLog(path string, started time.Time, selections []logSelection) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	node := strings.TrimSuffix(filepath.Base(path), ".log")
	r := bufio.NewReaderSize(f, 16<<10)
	for continued := false; ; {
		line, more, err := r.ReadLine()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if at, rest, ok := logTimestamp(line); ok && !continued {
			for i := range selections {
				if since := at.Sub(started); selections[i].covers(since) {
					selections[i].add(logEntry{At: since, Node: node, Line: logMessage(string(rest))})
				}
			}
		}
		continued = more
	}
}
