package history

import (
	"slices"
	"strings"

	"nines/bench"
	"nines/internal/humanize"
	"nines/internal/table"
	"nines/results/measure/unfinished"
)

// endingColumns are the columns in which an export says how a request ended.
func endingColumns() []int { return []int{colReason, colUnfinished, colDoubtful} }

// ignoreEndings treats those columns as unknown ones, and returns their names. In a file that nines did not export,
// they may hold anything.
func ignoreEndings(places []table.Place) (names []string) {
	for _, column := range endingColumns() {
		if places[column].At >= 0 {
			names = append(names, places[column].Name)
			places[column] = table.Place{At: -1}
		}
	}
	return names
}

// parseReason sets the reason of an operation. Any other text in the column is ignored.
func (r *row) parseReason(s *bench.Sample) {
	for _, reason := range []bench.Reason{bench.ReasonAborted, bench.ReasonRefused, bench.ReasonCanceled, bench.ReasonFenced} {
		if strings.EqualFold(string(r.cells[colReason]), reason.String()) {
			s.SetReason(reason)
		}
	}
}

// A classifiedRow is how a sample counts. Its due time and session are not final until the history is built.
type classifiedRow struct {
	sample   int
	class    unfinished.Class
	doubtful bool
}

// parseUnfinished notes how the sample that was added last counts, if its row says so.
func (r *row) parseUnfinished() {
	if len(r.cells[colUnfinished]) == 0 {
		return
	}
	last := len(r.samples) - 1
	s := &r.samples[last]
	class := unfinished.Class(strings.ToLower(string(r.cells[colUnfinished])))
	// Each request must be in only one of the counts, from which the errors are computed by subtraction.
	fits := s.Class == bench.Main && (s.Outcome != bench.OK || class == unfinished.Omitted)
	if !fits || !slices.Contains(unfinished.Classes(), class) {
		r.unclassified++
		return
	}
	isError := class == unfinished.Overdue || class == unfinished.Inferred
	doubtful := !isError && strings.EqualFold(string(r.cells[colDoubtful]), "true")
	r.classified = append(r.classified, classifiedRow{last, class, doubtful})
}

// deleteSample removes a sample, and what its row said about it.
func (b *builder) deleteSample(at int) {
	b.samples = slices.Delete(b.samples, at, at+1)
	b.classified = slices.DeleteFunc(b.classified, func(c classifiedRow) bool { return c.sample == at })
	for i := range b.classified {
		if c := &b.classified[i]; c.sample > at {
			c.sample--
		}
	}
}

// unfinishedRequests returns the classes that the file states, and notes those that it lacks.
func (b *builder) unfinishedRequests() (all unfinished.Requests) {
	for _, c := range b.classified {
		s := &b.samples[c.sample]
		all = append(all, unfinished.Request{Due: s.Due, Session: s.Session, Class: c.class, Doubtful: c.doubtful})
	}
	all.Sort()
	if b.unclassified > 0 {
		b.note("ignored the column unfinished in %s: want overdue, inferred, excused or omitted, for a request of class main without a result",
			humanize.Count(b.unclassified, "row"))
	}
	isCanceled := func(s bench.Sample) bool { return s.Class == bench.Main && s.Reason() == bench.ReasonCanceled }
	if b.format == Parquet && slices.ContainsFunc(b.samples, isCanceled) {
		b.note("the requests that nines canceled count as errors: for the error rate of a watch, analyze the trial's directory")
	}
	return all
}
