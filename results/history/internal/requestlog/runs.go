package requestlog

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/humanize"
)

// FirstUnixTime is in 2001. Earlier times in a request log count from the start of the test.
const FirstUnixTime = 1_000_000_000 * time.Second

const (
	// runPause is the time without a request that separates two runs of a log with several requests a minute.
	runPause = time.Minute
	// sparseRunPause separates the runs of any other log.
	sparseRunPause = 24 * time.Hour
	// strayDistance is how far from the main run a few rows must be to count as having a wrong timestamp.
	strayDistance = 7 * 24 * time.Hour
	// maxPeriods limits the minutes in which requests began. It allows for two years.
	maxPeriods = 1 << 20
)

// A period is a group of rows that are close in time.
type period struct {
	part        int // the number of splits before it, and of headers if they separate the runs
	first, last time.Duration
	from, to    int // the range of the indexes of its stored rows
	line, rows  int // its first line, and its number of rows
}

func (p *period) merge(o period) {
	p.first, p.last, p.from, p.to = min(p.first, o.first), max(p.last, o.last), min(p.from, o.from), max(p.to, o.to)
	p.line, p.rows = min(p.line, o.line), p.rows+o.rows
}

func (p *period) contains(index int, start time.Duration) bool {
	return p.from <= index && index < p.to && p.first <= start && start <= p.last
}

func (p *period) isUnix() bool { return p.first >= FirstUnixTime }

// distance is the time between two periods. It is negative if they overlap.
func (p *period) distance(o period) time.Duration { return max(p.first-o.last, o.first-p.last) }

func (p *period) String() string {
	if p.isUnix() {
		return fmt.Sprintf("line %d, %s UTC", p.line, time.Unix(0, int64(p.first)).UTC().Format(time.DateTime))
	}
	return fmt.Sprintf("line %d", p.line)
}

// A timeline records when a log has rows, so that the runs that were appended to one file can be told apart.
type timeline struct {
	periods map[periodKey]*period
	headers []int // the lines of repeated headers
	splits  int   // how often the log showed that the following rows are from another run or load generator
	// omitsFailures means that a pause looks like an outage, so that it separates runs only with a header.
	omitsFailures bool
}

type periodKey struct {
	part   int
	minute time.Duration
}

// split separates the following rows from the earlier ones, unless their Unix times overlap.
func (t *timeline) split() { t.splits++ }

// add records the period of one row.
func (t *timeline) add(p period) error {
	if p.part = t.splits; !p.isUnix() || t.omitsFailures {
		p.part += len(t.headers)
	}
	key := periodKey{p.part, p.first / time.Minute}
	switch known := t.periods[key]; {
	case known != nil:
		known.merge(p)
	case len(t.periods) == maxPeriods:
		return fmt.Errorf("the timestamps up to line %d are spread over years: are all times in the same unit, and from the same clock?", p.line)
	default:
		first := p // a copy, so that p stays on the stack
		t.periods[key] = &first
	}
	return nil
}

// runs returns the runs in the order of the file.
func (t *timeline) runs() (all []period) {
	periods := slices.SortedFunc(maps.Values(t.periods), func(a, b *period) int {
		return cmp.Or(cmp.Compare(a.part, b.part), cmp.Compare(a.first, b.first))
	})
	rows, pause := 0, sparseRunPause
	for _, p := range periods {
		rows += p.rows
	}
	if !t.omitsFailures && rows > 2*len(periods) {
		pause = runPause
	}
	for _, p := range periods {
		if n := len(all); n > 0 && all[n-1].part == p.part && all[n-1].distance(*p) <= pause {
			all[n-1].merge(*p)
		} else {
			all = append(all, *p)
		}
	}
	all = mergeConcurrent(all)
	slices.SortFunc(all, func(a, b period) int { return cmp.Or(a.line-b.line, cmp.Compare(a.first, b.first)) })
	return all
}

// mergeConcurrent merges the runs that overlap in Unix time, which come from several load generators.
func mergeConcurrent(runs []period) (merged []period) {
	slices.SortFunc(runs, func(a, b period) int { return cmp.Compare(a.first, b.first) })
	for _, p := range runs {
		if n := len(merged); n > 0 && merged[n-1].isUnix() && merged[n-1].distance(p) <= 0 {
			merged[n-1].merge(p)
		} else {
			merged = append(merged, p)
		}
	}
	return merged
}

// withoutStrays reports the rows whose timestamps cannot belong to the log as problems, and returns the
// remaining runs.
func (l *Log) withoutStrays(runs []period) []period {
	const fewestInRun = 3
	if len(runs) == 0 {
		return nil
	}
	main := slices.MaxFunc(runs, func(a, b period) int { return a.rows - b.rows })
	return slices.DeleteFunc(runs, func(p period) bool {
		stray := main.distance(p) > strayDistance && (p.rows < min(fewestInRun, main.rows) || p.isUnix() != main.isUnix())
		if stray {
			l.book.Add(p.line, 0, "", "the timestamp is %.0f days from those of the other rows", main.distance(p).Hours()/24)
			l.book.Skip(p.rows - 1)
			l.valid -= p.rows
		}
		return stray
	})
}

// selectRun chooses the rows to analyze: those of the run that the user named, or otherwise all of them.
func (l *Log) selectRun(runs []period, s Selection) error {
	const listed = 5
	var each []string
	all, overlap := runs[0], false
	for i := range runs {
		each = append(each, fmt.Sprintf("%d (from %v)", i+1, &runs[i]))
		if i > 0 {
			overlap = overlap || all.part != runs[i].part && all.distance(runs[i]) < 0
			all.merge(runs[i])
		}
	}
	list := fmt.Sprintf("the log has %s: %s", humanize.Count(len(runs), "run"), strings.Join(each[:min(len(each), listed)], ", "))
	if len(each) > listed {
		list += ", up to " + each[len(each)-1]
	}
	switch {
	case s.Run > len(runs):
		return fmt.Errorf("--run: there is no run %d, because %s", s.Run, list)
	case len(runs) == 1:
	case s.Run > 0:
		all = runs[s.Run-1]
		l.note("%s; only run %d is analyzed", list, s.Run)
	case overlap || all.last-all.first > cmp.Or(s.MaxPeriod, bench.Never):
		return fmt.Errorf("%s. They do not fit into one measured period: choose one, as in --run %d", list, len(runs))
	case l.format.exitsOnFailure:
		l.note("%s; the time between them counts as an outage, because the tool exits when the service fails, and --run selects one", list)
	case l.OmitsFailures:
		return fmt.Errorf("%s. The time between them would count as an outage, because the log omits failed requests: choose one, as in --run %d", list, len(runs))
	default:
		l.note("%s; they are analyzed together, and --run selects one", list)
	}
	l.selected = all
	l.OwnZero = l.startsAtZero(all, runs)
	l.EndsEarly = slices.ContainsFunc(l.cuts, func(rows int) bool { return all.from < rows && rows <= all.to })
	for _, end := range l.ends {
		if !slices.ContainsFunc(runs, func(p period) bool { return all.last < p.first && p.first <= end }) && end-all.last < strayDistance {
			l.Until = max(l.Until, end)
		}
	}
	return nil
}

// startsAtZero reports whether the test of the selected run began at the log's time zero. That is so if the format says it.
// Other times may be from any clock, such as a machine's uptime. They count from the start of the test unless the wait
// for the first row would separate two runs, and is longer than the run too.
func (l *Log) startsAtZero(selected period, runs []period) bool {
	if selected.isUnix() || slices.ContainsFunc(runs, func(p period) bool { return p.part == selected.part && p.first < selected.first }) {
		return false
	}
	return l.OwnZero || selected.first <= max(runPause, selected.last-selected.first)
}
