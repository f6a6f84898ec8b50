// Package availability answers what share of the workload's requests was served: over the whole trial, in its worst
// windows, and by kind, node and user.
package availability

import (
	"iter"
	"math"
	"time"

	"nines/analysis/internal/downtime"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
)

// Result holds the metrics of one trial. The fields are those of the same name in analysis.Summary.
type Result struct {
	SuccessRatio         float64
	SuccessRange         number.Range
	SuccessBy            string
	IntervalAvailability float64
	UserUptime           float64
	Downtime             number.MS
	DowntimeYear         number.MS
	Windows              Windows
	Shares               []Share
	Alerts               []Alert
	ByKind               []KindOut
}

type trial struct{ *record.Load }

// Of measures a trial's load. probed has the outages of the kinds of operation that probes use. A user counts as
// inactive between operations that are further apart than cutoff, and 0 selects the default.
func Of(load *record.Load, probed map[bench.Kind]downtime.Stream, cutoff time.Duration) Result {
	t := &trial{load}
	if e := t.Facts.Elsewhere; e != nil && cutoff == 0 {
		cutoff = e.Cutoff
	}
	counts := t.Counts()
	stretches := t.stretches(t.Requests, cutoff)
	ops, withinSLO := t.totals()
	r := Result{
		SuccessRatio:         number.Ratio(float64(counts.Good), float64(counts.Due)),
		IntervalAvailability: withinSLO,
		UserUptime:           userUptime(stretches, t.LeadIn.End),
		Windows:              t.windows(ops, stretches),
		Shares:               t.shares(),
		Alerts:               t.alerts(ops),
		ByKind:               t.byKind(probed, cutoff),
	}
	r.SuccessRange, r.SuccessBy = t.successInterval()
	r.Downtime = equivalentDowntime(r.SuccessRatio, t.LoadEnd()-t.LeadIn.End)
	r.DowntimeYear = equivalentDowntime(r.SuccessRatio, year)
	if t.Facts.OmitsFailures() || t.ClientFailed() {
		return r.withoutRatios()
	}
	return r
}

// WorstWindows is like [Of] with the default cutoff, but returns only the windows.
func WorstWindows(load *record.Load) Windows {
	t := &trial{load}
	ops, _ := t.totals()
	return t.windows(ops, t.stretches(t.Requests, 0))
}

func (t *trial) windows(ops sums, stretches iter.Seq[userStretch]) Windows {
	grid := t.Grid()
	return Windows{
		BinMS: number.Millis(grid.Bin),
		Ops:   ops.curve(lengths(grid)),
		Users: userTimeSums(grid, stretches).curve(lengths(grid)),
	}
}

// totals returns the requests on the grid and the interval availability. They are exact in a long trial too.
func (t *trial) totals() (ops sums, withinSLO float64) {
	exact := t.Exact()
	if exact == nil {
		return t.requestSums(t.Grid(), t.Requests), t.intervalAvailability(t.Counted)
	}
	good := make([]int64, len(exact.Grid)+1)
	total := make([]int64, len(exact.Grid)+1)
	for i, tally := range exact.Grid {
		good[i] = int64(tally.Good)
		total[i] = int64(tally.Due)
	}
	return newSums(t.Grid(), good, total), t.shareWithinSLO(exact.SLO)
}

// withoutRatios removes the metrics that are wrong if failed requests are missing, or were the client's fault.
func (r Result) withoutRatios() Result {
	for i := range r.ByKind {
		k := &r.ByKind[i]
		k.SuccessRatio = math.NaN()
		k.IntervalAvailability = math.NaN()
		k.UserUptime = math.NaN()
		k.Downtime = number.NaN()
	}
	return Result{
		SuccessRatio:         math.NaN(),
		SuccessRange:         number.NoRange,
		IntervalAvailability: math.NaN(),
		UserUptime:           math.NaN(),
		Downtime:             number.NaN(),
		DowntimeYear:         number.NaN(),
		Windows:              Windows{BinMS: r.Windows.BinMS},
		ByKind:               r.ByKind,
	}
}
