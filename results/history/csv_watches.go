package history

import (
	"slices"
	"strconv"

	"nines/bench"
	"nines/internal/table"
	"nines/results"
)

// A history of watches has the rows receive and watch, and two further columns for [bench.Sample.Revision] and
// [bench.Sample.Through].

// hasRevisionIn reports whether one of these columns applies to a sample.
func hasRevisionIn(s *bench.Sample, column int) bool {
	return s.OfWatcher() || column == colRevision && s.HasRevision()
}

// isOfEvent reports whether a column has the revision of an event, which must not be empty.
func isOfEvent(s *bench.Sample, column int) bool {
	return s.Kind == bench.Receive && column == colRevision
}

func appendRevision(b []byte, s *bench.Sample, column int) []byte {
	revision := s.Revision()
	if column == colThrough {
		revision = s.Through()
	}
	if hasRevisionIn(s, column) && (revision != 0 || isOfEvent(s, column)) {
		return strconv.AppendUint(b, uint64(revision), 10)
	}
	return b
}

// parseRevisions parses both columns.
func (r *row) parseRevisions(s *bench.Sample) bool {
	hasRevisions := r.opts.Watches != "" || r.object == bench.Election // in another history, such a column is the user's own
	for _, column := range []int{colRevision, colThrough} {
		cell := r.cells[column]
		if len(cell) == 0 && isOfEvent(s, column) {
			return r.errorf(column, "the cell is empty: want the revision of the event")
		}
		if !hasRevisionIn(s, column) || len(cell) == 0 || !hasRevisions {
			continue
		}
		revision, ok := parseUint(cell)
		if !ok || revision >= zero {
			return r.errorf(column, "%s is not a revision: want a number that increases with each write", table.Quote(cell))
		}
		if column == colThrough {
			s.SetThrough(bench.Revision(revision))
		} else {
			s.SetRevision(bench.Revision(revision))
		}
	}
	return true
}

// parseWatcher parses a row of a watcher, whose key has been parsed.
func (r *row) parseWatcher(s *bench.Sample) (ok bool) {
	if err := r.setObject(bench.Watches); err != nil {
		return r.errorf(colKind, "%v", err)
	}
	if _, numbered := parseUint(r.cells[colKey]); !numbered && s.Kind == bench.Watch {
		return r.errorf(colKey, "%s is not a number of keys: want 10 for a watch of the keys 0 to 9", table.Quote(r.cells[colKey]))
	}
	if s.Done == bench.Never {
		return r.errorf(colDone, "the cell is empty: want the time at which the watcher got this")
	}
	if s.Class = bench.Delivery; s.Kind == bench.Receive {
		s.Result = r.value(r.cells[colResult])
	}
	return true
}

// watchesProblem says why the option Watches does not fit the history, or returns "".
func (b *builder) watchesProblem() string {
	const levels = "every-change (as etcd), latest-value (as ZooKeeper) or none"
	switch level := results.WatchLevel(b.opts.Watches); {
	case b.object != bench.Watches && level != "":
		return "--watches applies only to a history of watches: remove it"
	case b.object == bench.Watches && !slices.ContainsFunc(b.samples, func(s bench.Sample) bool { return s.Kind == bench.Watch }):
		return "the history has no row of the kind watch, which says what a watcher watches: want one for the start of each stream"
	case b.object != bench.Watches, level == results.EveryChange, level == results.LatestValue, level == results.UncheckedWatches:
		return ""
	}
	return "the history is of watches: pass --watches with what the system guarantees: " + levels
}
