package history

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/humanize"
	"nines/internal/table"
)

// A history whose writer was killed has an incomplete line, and one that was joined from several files
// repeats its header. A few such lines are skipped with a note. A line that is intact but not understood
// remains an error, because the whole file may then be misread.
//
// One missing write can make a correct history look like a violation, so a history that lacks operations
// is marked as cut, and the analysis then reports any violation as inconclusive.

const (
	maxSkipped     = 10 // damaged lines in a file
	minIntactRatio = 5  // operations for each damaged line
)

// skip sets aside the problems of a damaged line. It returns false if the file is refused anyway.
func (b *builder) skip(problems ...*Problem) bool {
	if len(b.skipped) == maxSkipped {
		b.refuseSkipped()
	}
	if !b.book.Empty() {
		return false
	}
	b.skipped = append(b.skipped, problems)
	return true
}

// refuseSkipped records the problems that were set aside.
func (b *builder) refuseSkipped() {
	for _, problems := range b.skipped {
		b.record(problems)
	}
	b.skipped = nil
}

func (b *builder) record(problems Problems) {
	for _, p := range problems {
		b.book.Add(p.Line, p.Col, p.Column, "%s", p.Text)
	}
}

// skipCutLine notes that the last line is incomplete. ordered means that the file lists its events in the
// order of time, so that nothing in it can depend on what is missing.
func (b *builder) skipCutLine(line int, ordered bool) {
	b.note("skipped line %d, the last one, which is incomplete", line)
	if !ordered {
		b.lacking++
	}
}

// finishReading returns the problems of the file, or notes its damaged lines if they are few and it has
// no other problem.
func (b *builder) finishReading() error {
	if !b.book.Empty() || minIntactRatio*len(b.skipped) > len(b.samples) {
		b.refuseSkipped()
	}
	for _, problems := range b.skipped {
		b.note("skipped line %d, which is damaged: %s", problems[0].Line, problems[0].Text)
		b.lacking++
	}
	err := b.book.Err()
	if all := Problems(nil); errors.As(err, &all) {
		slices.SortStableFunc(all, func(p, q *Problem) int {
			return cmp.Compare(cmp.Or(p.Line, math.MaxInt), cmp.Or(q.Line, math.MaxInt))
		})
	}
	return err
}

// startsOver reports whether an operation at the time next, after others from first to last, begins
// another run.
func startsOver(first, last, next time.Duration) bool { return next <= first/2+last/2 }

// A rowMark is a line of a CSV file, and the index of the operation in it or after it.
type rowMark struct{ line, sample int }

// add adds the operation of the row, or skips the row if it repeats the header or is damaged. cut is the
// index of the cell that may be cut off, or -1.
func (r *row) add(cut int) {
	mark, before := rowMark{r.line, len(r.samples)}, r.book
	if r.isHeader() {
		r.headers = append(r.headers, mark)
		return
	}
	if s, ok := r.parseSample(); ok {
		if r.samples = append(r.samples, s); s.Due == 0 && len(r.zeroTimes) <= maxSkipped {
			r.zeroTimes = append(r.zeroTimes, mark)
		}
		r.parseUnfinished()
		return
	}
	var problems Problems
	if !before.Empty() || !errors.As(r.book.Err(), &problems) {
		return
	}
	onlyIn := func(columns ...int) bool {
		return !slices.ContainsFunc(problems, func(p *Problem) bool {
			return !slices.ContainsFunc(columns, func(c int) bool { return p.Column == r.column(c) })
		})
	}
	last := slices.IndexFunc(r.places, func(p table.Place) bool { return cut >= 0 && p.At == cut })
	r.book = before
	if last >= 0 && onlyIn(last) {
		r.skipCutLine(r.line, false)
	} else if !onlyIn(colDue, colSent, colDone) || !r.skip(problems...) {
		r.record(problems)
	}
}

// isHeader reports whether the row repeats the header, with its columns in the same order.
func (r *row) isHeader() bool {
	if _, why := kindWords.find(r.cells[colKind]); why == "" {
		return false
	}
	for i, place := range r.places {
		if place.At >= 0 && table.NormalizeName(strings.TrimPrefix(string(r.cells[i]), "\ufeff")) != place.Name {
			return false
		}
	}
	return true
}

// skipZeroTimes removes the operations at time 0 if all others have Unix timestamps.
func (r *row) skipZeroTimes() {
	others := 0
	for i := range r.samples {
		if r.samples[i].Due > maxPeriod {
			others++
		}
	}
	if others < minIntactRatio*len(r.zeroTimes) || others+len(r.zeroTimes) != len(r.samples) {
		return
	}
	for _, zero := range slices.Backward(r.zeroTimes) {
		if r.skip(&Problem{Line: zero.line, Text: zeroTime}) {
			r.deleteSample(zero.sample)
		}
	}
}

const zeroTime = "the time is 0, unlike the times around it"

// joinParts accepts the parts between repeated headers as one history, unless a session's times start
// over, as when several runs were appended to one file.
func (r *row) joinParts() {
	if len(r.headers) == 0 {
		return
	}
	type stream struct {
		session uint64
		class   bench.Class
	}
	type span struct {
		first, last time.Duration
		part        int
	}
	spans, part := map[stream]span{}, 0
	for i := range r.samples {
		for part < len(r.headers) && r.headers[part].sample <= i {
			part++
		}
		s := &r.samples[i]
		if s.Outcome == bench.Dropped {
			continue
		}
		at, seen := spans[stream{s.Session, s.Class}]
		if seen && at.part < part && startsOver(at.first, at.last, s.Sent) {
			r.book.Add(r.headers[part-1].line, 0, "", "the header is repeated, and the times start over after it: want one run per file")
			return
		}
		if !seen {
			at.first, at.last = s.Sent, s.Sent
		}
		spans[stream{s.Session, s.Class}] = span{min(at.first, s.Sent), max(at.last, s.Sent), part}
	}
	lines := make([]string, len(r.headers))
	for i, h := range r.headers {
		lines[i] = strconv.Itoa(h.line)
	}
	r.note("skipped the repeated header in line %s: all rows count as one run, on the same data and the same clock", humanize.Some(lines, 5))
}
