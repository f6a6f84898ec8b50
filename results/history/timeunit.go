package history

import (
	"fmt"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/table"
)

// If a file has seconds in a column of milliseconds, everything appears a thousand times too fast. That
// cannot be detected with certainty, so these thresholds only trigger a note.

const (
	minPlausiblePeriod  = time.Second            // real histories are longer
	minPlausibleLatency = 200 * time.Microsecond // only a simulated replicated system responds faster
	maxInspected        = 10_000                 // operations used for the median
)

// minEpochOffset is the Unix time of September 2001 in seconds, misread as milliseconds. A time
// between this and twice this is in January 1970, and is probably a recent Unix time in a unit 1000
// times larger.
const minEpochOffset = 1_000_000_000 * time.Millisecond

// noteTimesIn1970 notes a time in January 1970, which suggests that the column has the wrong unit.
func (r *row) noteTimesIn1970(sent time.Duration) {
	unit := r.places[colSent].Unit
	if r.unitNote != "" || unit == 0 || unit == time.Second || sent == bench.Never || sent <= minEpochOffset || sent >= 2*minEpochOffset {
		return
	}
	long := map[time.Duration]string{time.Millisecond: "s", time.Microsecond: "ms", time.Nanosecond: "us"}[unit]
	r.unitNote = fmt.Sprintf("times such as %s would be in January 1970: if they are in %s, put that unit in the column name, as in sent_%[2]s", r.cells[colSent], long)
}

// noteShortTimes notes times in milliseconds that look like elapsed seconds.
func (b *builder) noteShortTimes() {
	if b.format != CSV || b.clock.Unit != "ms" || b.exported {
		return
	}
	var took []time.Duration
	first, last := bench.Never, -bench.Never
	for i := range b.samples {
		s := &b.samples[i]
		if s.Outcome != bench.OK {
			continue
		}
		if first, last = min(first, s.Sent), max(last, s.Done); last-first >= minPlausiblePeriod {
			return
		}
		if len(took) < maxInspected {
			took = append(took, s.Done-s.Sent)
		}
	}
	if len(took) == 0 {
		return
	}
	slices.Sort(took)
	if median := took[len(took)/2]; median > 0 && median < minPlausibleLatency {
		b.note("half of the operations took %s ms or less, and the whole history %s ms: if the times are in seconds, put that unit in the column names, as in sent_s", millis(median), millis(last-first))
	}
}

// noteEarlyFaults notes if all faults from a faults file are within the first thousandth of the measured
// period.
func (b *builder) noteEarlyFaults(duration time.Duration) {
	last := time.Duration(0)
	for _, f := range b.faults[len(b.faults)-len(b.opts.Faults):] {
		if last = max(last, f.Start); f.End != bench.Never {
			last = max(last, f.End)
		}
	}
	if last > 0 && last <= duration/1000 {
		b.note("all faults are within the first %s ms of %s: if their times are in seconds, put that unit in the column names, as in start_s", millis(last), fmt.Sprint(duration))
	}
}

// detectTimestamps records whether the file uses timestamps, and in which time zone.
func (b *builder) detectTimestamps(cell []byte) {
	if at, ok := table.ParseTimestamp(cell); ok {
		b.clock.Unit = bench.Dates
		_, b.clock.Zone = at.Zone()
	}
}
