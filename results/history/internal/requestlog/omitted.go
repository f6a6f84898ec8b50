package requestlog

import (
	"nines/bench"
	"nines/internal/humanize"
)

// A reason is why a valid row does not count as a request.
type reason int

const (
	subResult reason = iota
	transaction
	redirectHop
	auxiliary
	fixture
	unselected
	numReasons
)

var reasonTexts = [numReasons]string{
	subResult:   "of sub-results, such as redirects and embedded resources, which are part of another request",
	transaction: "of transaction controllers, which repeat the requests in them",
	redirectHop: "of redirects that were followed, which are part of the request that ends at their target",
	auxiliary:   "of measurements that are not requests or that repeat other rows, such as CLEANUP, TOTAL and READ-MODIFY-WRITE",
	fixture:     "of the test's setup and teardown, which are not part of the load",
	unselected:  "of labels that were not selected",
}

// A row refers to a request that was added, so that a later row can show that it was not one.
type row struct {
	label  *label
	index  int
	stored bool
}

// A bitset is a set of row indexes.
type bitset []uint64

func (b *bitset) add(i int) {
	for i/64 >= len(*b) {
		*b = append(*b, 0)
	}
	(*b)[i/64] |= 1 << (i % 64)
}

func (b bitset) has(i int) bool { return i/64 < len(b) && b[i/64]&(1<<(i%64)) != 0 }

// omit counts a row that is not added.
func (l *Log) omit(why reason) {
	l.omitted[why]++
	l.valid++
}

// remove takes back a request that was added.
func (l *Log) remove(r row, why reason) {
	if !r.stored {
		return
	}
	l.removed.add(r.index)
	l.omitted[why]++
	if r.label.rows--; l.redirects.has(r.index) {
		r.label.pending--
	}
}

// fail turns a request that was added as a success into a failure.
func (l *Log) fail(r row) {
	if r.stored {
		l.failed.add(r.index)
	}
}

// isRequest reports whether a stored row is a request of the selected run, now that all rows are known.
func (l *Log) isRequest(index int, s *bench.Sample) bool {
	label := l.labels.selected[s.Label()-1]
	return !l.removed.has(index) && !label.silent && !label.repeats && !(l.redirects.has(index) && label.followsRedirects()) && l.selected.contains(index, s.Due)
}

// noteOmitted says how many rows were left out and why.
func (l *Log) noteOmitted() {
	var silent []*label
	silentRows := 0
	for _, label := range l.labels.selected {
		switch {
		case label.silent && label.rows > 0:
			silent, silentRows = append(silent, label), silentRows+label.rows
		case label.repeats:
			l.omitted[transaction] += label.rows
		case label.followsRedirects():
			l.omitted[redirectHop] += label.pending
		}
	}
	for why, n := range l.omitted {
		if n > 0 {
			l.note("left out %s %s", humanize.Count(n, "row"), reasonTexts[why])
		}
	}
	if silent != nil {
		const listed = 3
		l.note("left out %s of samplers that appear to send nothing (%s): to count them, select the labels with --label",
			humanize.Count(silentRows, "row"), humanize.Some(quotedNames(silent), listed))
	}
}
