package downtime

import (
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/results"
)

// SharedIn returns the longest outage that went on after the next fault had ended an episode, while the episode's own
// fault was still active. Its length is 0 if there was none. It is cut where that fault was healed, because a fault
// that overlaps only the start of a long outage cannot explain the rest. The whole outage counts for the later
// episode, so the result must not be added to that one's.
func SharedIn(all *Outages, e *Episode, f *results.Facts) (longest Outage) {
	if !results.KindOf(f).KnowsFaults() { // an annotation does not say when its effect ended
		return Outage{}
	}
	for _, o := range all.List {
		if o.Start+o.Length > e.HealFrom {
			o.Length, o.Censored = e.HealFrom-o.Start, false
		}
		// An outage may appear to start before its cause, so a shorter overlap may be none.
		overlap := o.Start + o.Length - max(o.Start, e.Until)
		if overlap > all.Threshold && o.Length > longest.Length {
			longest = o
		}
	}
	return longest
}

// shareOutcome corrects an ending which says that there was no outage, if the fault shared one with a later fault.
func (t *trial) shareOutcome(e *Episode, f record.Span, p Probes) {
	if e.Outcome.Ending != Unharmed && e.Outcome.Ending != Degraded {
		return
	}
	var end time.Duration
	for _, stream := range [][]outages{p.cluster, p.reads, p.writes} {
		for i := range stream {
			o := SharedIn(&stream[i].gaps, e, &t.Facts)
			end = max(end, number.Duration(o.Start+o.Length))
		}
	}
	if end == 0 {
		return
	}
	f.Limit = t.limitAfter(max(end, f.HealFrom))
	own := e.Outcome
	e.Outcome = t.outcome(f, p)
	e.Outcome.Changes, e.Outcome.NewLeaders = own.Changes, own.NewLeaders // those of later episodes count there
	if e.Outcome.Ending == BeyondHealing {                                // and so does the rest of the outage
		e.Outcome.Ending, e.Outcome.Censored = UntilHealed, false
		e.Outcome.After, e.Outcome.Timeouts = number.NaN(), number.NaN()
	}
}

// limitAfter returns the end of the episode that includes a time.
func (t *trial) limitAfter(at time.Duration) time.Duration {
	for _, f := range t.Spans {
		if f.Limit >= at {
			return f.Limit
		}
	}
	return t.End
}
