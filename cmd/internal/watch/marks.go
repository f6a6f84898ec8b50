package watch

import (
	"bufio"
	"io"
	"strings"
	"time"

	"nines/bench"
	"nines/chaos"
)

// clock converts an offset from v.base to wall-clock time. It counts back from now, because the
// monotonic clock stops while the machine sleeps.
func (v *session) clock(at time.Duration) time.Time {
	return time.Now().Add(at - time.Since(v.base))
}

// readMarks records each input line as a mark, an annotation in the report. Its goroutine runs until the
// input or the process ends, because a blocked read cannot be canceled.
func (j *journal) readMarks(in io.Reader, v *session) {
	ignoreBackgroundRead()
	go func() {
		lines := bufio.NewScanner(in)
		for lines.Scan() {
			if text := v.secrets.Hide(strings.TrimSpace(lines.Text())); text != "" {
				j.mark(text)
				v.display.Line("marked: %s", text)
			}
		}
	}()
}

// markOf returns the index of the mark that the outage between from and to belongs to, or -1. That is
// the last mark before the outage. If no mark was made after since, the end of the previous outage, the
// first mark during the outage takes precedence.
func (j *journal) markOf(since, from, to time.Time) int {
	j.mu.Lock()
	defer j.mu.Unlock()
	last := -1
	for i, at := range j.markTimes {
		switch {
		case at.Before(from):
			last = i
		case at.Before(to) && (last < 0 || j.markTimes[last].Before(since)):
			return i
		}
	}
	return last
}

func (j *journal) mark(text string) {
	now := time.Now()
	j.mu.Lock()
	defer j.mu.Unlock()
	j.markTexts = append(j.markTexts, text)
	j.faults = append(j.faults, bench.Interval{Fault: chaos.Mark(text), Evidence: "typed at " + now.Format("15:04:05")})
	j.markTimes = append(j.markTimes, now)
}
