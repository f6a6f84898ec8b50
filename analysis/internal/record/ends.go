package record

import (
	"time"

	"nines/bench"
	"nines/results"
	"nines/results/measure/outage"
)

// The measured period of an imported file is rounded, or is a window that the user chose. So the file may not fill it.

// ends says how the operations of an imported file lie in the measured period. The zero value fills it.
type ends struct {
	lacking []outage.Outage // the ends of the period that the file lacks
	untimed []outage.Outage // those, and the short times by which the period was rounded
	drain   time.Duration   // the time at the end of the period that only waits for responses
}

// Skipped returns the number of requests that an imported file had no valid row for. due is the number of the others.
func Skipped(f *results.Facts, due uint64) int {
	switch e := f.Elsewhere; {
	case e == nil:
		return 0
	case e.Log != nil:
		return e.Log.Missing
	case f.Cut && f.Offered > due:
		return int(f.Offered - due)
	}
	return 0
}

// Extent returns the time from the first start to the last completion of the operations of an imported file, and the
// same for those that overlap the measured period.
func (t *Trial) Extent() (all, inPeriod Period) {
	all = Period{From: bench.Never, To: -bench.Never}
	inPeriod = all
	add := func(from, to time.Duration) {
		all = Period{From: min(all.From, from), To: max(all.To, to)}
		if from < t.End && to >= 0 {
			inPeriod = Period{From: min(inPeriod.From, from), To: max(inPeriod.To, to)}
		}
	}
	for s := range t.Each {
		if s.Done == bench.Never {
			add(s.Due, s.Due)
		} else {
			add(s.Due, s.Done)
		}
	}
	if t.Thinned != nil {
		for i := range t.Thinned.requests {
			r := &t.Thinned.requests[i]
			add(r.Sent, r.Sent+r.Latency())
		}
	}
	return all, inPeriod
}

// FindEnds finds the ends of the measured period that an imported file does not fill. Its requests observe the service
// with the given spacing.
func (t *Load) FindEnds(spacing time.Duration) {
	if t.Requests.Len() == 0 || !t.Kind().HasTimes() {
		return
	}
	all, inPeriod := t.Extent()
	log := t.Facts.Elsewhere.Log
	if log == nil {
		log = &results.RequestLog{}
	}
	maxIdle := outage.MaxIdleAtEnd(spacing, log.Precision)
	add := func(idle, outsideFile outage.Outage, partOfTest bool) {
		switch {
		case idle.Length() > maxIdle && !partOfTest:
			t.ends.lacking = append(t.ends.lacking, idle)
			t.ends.untimed = append(t.ends.untimed, idle)
		case idle.Length() <= maxIdle && outsideFile.Length() > 0 && t.Facts.Elsewhere.Log != nil:
			t.ends.untimed = append(t.ends.untimed, outsideFile)
		}
	}
	// If a log omits failures, a time without rows is an outage. A default period covers only the tool's activity.
	add(outage.Outage{To: inPeriod.From}, outage.Outage{To: all.From}, log.OmitsFailures)
	add(outage.Outage{From: inPeriod.To, To: t.End}, outage.Outage{From: all.To, To: t.End}, log.OmitsFailures && !log.EndsEarly || log.DefaultPeriod)
	if sent := t.LastDue().Truncate(TimelineBin) + TimelineBin; sent < min(t.End, inPeriod.To) {
		t.ends.drain = t.End - sent
	}
}

// LastDue returns when the last request of the measured period was due, or 0 without any.
func (t *Load) LastDue() (last time.Duration) {
	for s := range t.Requests.All {
		last = s.Due
	}
	return last
}

// Lacking returns how much of a period lies in the ends of the measured period that an imported file lacks.
func (t *Load) Lacking(from, to time.Duration) time.Duration {
	return outage.Overlap(t.ends.lacking, outage.Outage{From: from, To: to})
}

// Timed returns the time by which a rate in a period is divided. As in the report of a load testing tool, it leaves
// out the time before the first request and after the last response.
func (t *Load) Timed(from, to time.Duration) time.Duration {
	timed := to - from - outage.Overlap(t.ends.untimed, outage.Outage{From: from, To: to})
	if timed <= 0 && t.Lacking(from, to) == 0 { // all requests have the same time
		return to - from
	}
	return timed
}

// LoadEnd returns the end of the measured period, without the final wait for the responses of an imported file.
func (t *Load) LoadEnd() time.Duration { return t.End - t.ends.drain }
