package requestlog

import (
	"time"

	"nines/bench"
)

// skippedEdges counts the lines that were skipped before the first valid row of each file, and after its last. Unlike
// others they leave no pause, but make the log look shorter.
type skippedEdges struct {
	leading, trailing int
	seen              int  // the skipped lines up to the latest valid row, or the start of the file
	inFile            bool // the current file has had a valid row
}

// addRow records a valid row, before which a number of lines were skipped in total.
func (e *skippedEdges) addRow(skipped int) {
	if !e.inFile {
		e.leading += skipped - e.seen
	}
	e.seen = skipped
	e.inFile = true
}

func (e *skippedEdges) endFile(skipped int) {
	e.trailing += skipped - e.seen
	e.seen = skipped
	e.inFile = false
}

// coverSkippedEdges extends the first and the last run by the time that their skipped lines stand for.
func (l *Log) coverSkippedEdges(runs []period) {
	timeOf := func(lines int, run period) time.Duration {
		return (run.last - run.first) / time.Duration(run.rows) * time.Duration(lines)
	}
	if l.selection.Run <= 1 {
		l.Lead = timeOf(l.edges.leading, runs[0])
	}
	if 0 < l.selection.Run && l.selection.Run < len(runs) {
		l.MissingLast = 0
	}
	if last := runs[len(runs)-1]; l.edges.trailing > 0 {
		l.ends = append(l.ends, last.last+timeOf(l.edges.trailing, last))
	}
}

// stopDelay is how long a tool can go on sending after a failure has told it to stop.
const stopDelay = time.Second

// checkStop finds out whether the tool ended the test at a failure, as JMeter and k6 can, and as YCSB does while it
// loads. The log then has only the first moment of the outage. It ends with failures, more than the tool went on after.
func (l *Log) checkStop() error {
	if l.OmitsFailures || l.format.ignoresFailures {
		return nil
	}
	lastSuccess, lastStart := -bench.Never, -bench.Never
	err := l.eachRequest(func(s *bench.Sample) {
		if lastStart = max(lastStart, s.Due); s.Outcome == bench.OK {
			lastSuccess = max(lastSuccess, s.Due)
		}
	})
	if err != nil || lastSuccess == lastStart {
		return err
	}
	survived, final, firstFinal := 0, 0, bench.Never
	err = l.eachRequest(func(s *bench.Sample) {
		switch {
		case s.Outcome != bench.Unknown:
		case s.Due > lastSuccess:
			final, firstFinal = final+1, min(firstFinal, s.Done)
		case s.Done < lastSuccess:
			survived++
		}
	})
	if final > survived && lastStart-firstFinal < stopDelay {
		l.EndsEarly = true
		l.note("the log ends at its first failures, so the tool may have stopped the test at the start of an outage")
	}
	return err
}

func (l *Log) eachRequest(do func(*bench.Sample)) error {
	return l.Each(0, func(batch []bench.Sample) error {
		for i := range batch {
			do(&batch[i])
		}
		return nil
	})
}
