package redundancy

import (
	"cmp"
	"slices"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
	"nines/results/measure/nodestate"
)

// A lapse is a period in which one replica was out of sync. It ends at [bench.Never] if the record ends first.
type lapse struct {
	nodestate.Period
	// seen is when it became evident. A replica always trails a little, so From can be just before the fault.
	seen        time.Duration
	resolution  time.Duration // the largest error of To
	interrupted bool          // it ends because a later fault took the replica away
	// unproven is set if the replica only lacked the last writes before a pause. That may be due to an election.
	unproven bool
}

func (l lapse) beganIn(f record.Span) bool { return f.Begins() <= l.seen && l.seen < f.Limit }

// lapsesOf joins a replica's absences with what its readings show.
func (t *trial) lapsesOf(r *replica) (all []lapse) {
	parts := t.lapsesInReadings(r)
	for _, p := range r.absences {
		parts = append(parts, lapse{Period: p, seen: p.From})
	}
	for _, l := range joined(parts, r.tolerance) {
		impaired := func(p nodestate.Period) bool { return p.From < l.To && l.From < p.To }
		explained := slices.ContainsFunc(t.States.Periods(r.index, nodestate.Degraded), impaired)
		if !l.unproven || explained || l.To == bench.Never {
			all = append(all, t.splitByFault(r, l)...)
		}
	}
	return all
}

// lapsesInReadings returns the runs of readings in which a replica differed from its leader, or was stopped. An unknown
// position begins no such run, and ends none: a replica is back only once it is seen to be.
func (t *trial) lapsesInReadings(r *replica) (all []lapse) {
	var lastInSync reading
	open := false
	for i, x := range r.readings {
		inSync := x.known && !r.differs(x)
		missing := !open && !x.known && t.explainsSilence(r, &t.Positions[i])
		switch {
		case !x.known && !missing:
			continue
		case inSync && open:
			l := &all[len(all)-1]
			l.To = max(x.at, l.From)
			l.resolution = t.Positions[i].At - r.readings[i-1].at
		case !inSync && !open:
			l := lapse{From: x.at, To: bench.Never, seen: max(x.at, x.aheadAt), unproven: true}
			if x.known && x.lag > r.tolerance { // a restarted replica can be further back than it has been for long
				l.From = max(x.at-x.lag, lastInSync.at-lastInSync.lag)
				l.seen = min(l.seen, t.evidentAt(r, l.From))
			}
			for j := i - 1; missing && j >= 0 && !r.readings[j].known && includes(r.mayStop, r.readings[j].at); j-- {
				l.From = r.readings[j].at // the poll that failed was yet to come
			}
			all = append(all, l)
		}
		if missing || r.proves(x) {
			all[len(all)-1].unproven = false
		}
		if inSync {
			lastInSync = x
		}
		open = !inSync
	}
	return all
}

// explainsSilence reports whether a replica has no position in a row because it was absent. The record does not say when
// a fault such as the crash of one process stopped a node, so there it takes a poll that was sent meanwhile, and failed.
func (t *trial) explainsSilence(r *replica, row *results.Positions) bool {
	polled := row.At - entry(row.Age, r.index)
	return includes(r.absences, row.At) || slices.Contains(row.Silent, r.name) && includes(r.mayStop, polled)
}

func includes(periods []nodestate.Period, at time.Duration) bool {
	return slices.ContainsFunc(periods, func(p nodestate.Period) bool { return p.From <= at && at < p.To })
}

// blindSpots returns the periods outside a replica's lapses in which its position was unknown. It cannot have fallen
// behind by more than its tolerance in one that is no longer than that.
func (t *trial) blindSpots(r *replica) (all []nodestate.Period) {
	lapses, open := r.lapses, false
	for i, row := range t.Positions {
		for len(lapses) > 0 && lapses[0].To <= row.At {
			lapses = lapses[1:]
		}
		blind := !r.readings[i].known && (len(lapses) == 0 || row.At < lapses[0].From)
		switch {
		case blind && !open:
			all = append(all, nodestate.Period{From: row.At, To: bench.Never})
		case open && !blind:
			all[len(all)-1].To = row.At
		}
		open = blind
	}
	return slices.DeleteFunc(all, func(p nodestate.Period) bool { return p.To-r.tolerance <= p.From })
}

// evidentAt returns the first reading after a replica's usual lag has passed since it missed a write. If no fault was
// active then, the replica only trailed more than usual, and it returns [bench.Never].
func (t *trial) evidentAt(r *replica, missed time.Duration) time.Duration {
	next := min(t.readingAt(missed+r.tolerance-leastTolerance)+1, len(t.Positions)-1)
	at := t.Positions[next].At
	if slices.ContainsFunc(t.Spans, func(f record.Span) bool { return f.Begins() <= at && at < f.End }) {
		return at
	}
	return bench.Never
}

// joined merges the lapses between which the replica did not stay in sync for longer than its tolerance.
func joined(parts []lapse, tolerance time.Duration) (all []lapse) {
	slices.SortFunc(parts, func(a, b lapse) int { return cmp.Compare(a.From, b.From) })
	for _, p := range parts {
		if len(all) == 0 || p.From-tolerance > all[len(all)-1].To {
			all = append(all, p)
			continue
		}
		l := &all[len(all)-1]
		l.seen = min(l.seen, p.seen)
		l.unproven = l.unproven && p.unproven
		if p.To > l.To {
			l.To, l.resolution = p.To, p.resolution
		}
	}
	return all
}

// splitByFault starts a new lapse wherever a later episode takes the replica away again.
func (t *trial) splitByFault(r *replica, l lapse) (all []lapse) {
	for _, f := range t.MeasuredSpans() {
		if f.Begins() <= l.seen {
			continue
		}
		if f.Begins() >= l.To {
			break
		}
		at, takesAway := t.takesAway(f, r)
		if !takesAway || at >= l.To {
			continue
		}
		all = append(all, lapse{From: l.From, To: at, seen: l.seen, interrupted: true})
		l.From, l.seen = at, at
	}
	return append(all, l)
}

// takesAway returns when a fault's episode first made a replica absent, or would have if it had been present.
func (t *trial) takesAway(f record.Span, r *replica) (at time.Duration, ok bool) {
	alone := nodestate.During(t.Facts.Nodes, &f.Interval)
	onItsOwn := func(side []string) bool { return slices.Equal(side, []string{r.name}) }
	if slices.Contains(alone.Absent(), r.name) || slices.ContainsFunc(alone.Sides(), onItsOwn) {
		return f.Begins(), true
	}
	begins := func(p nodestate.Period) bool { return f.Begins() <= p.From && p.From < f.Limit }
	if i := slices.IndexFunc(r.absences, begins); i >= 0 {
		return r.absences[i].From, true
	}
	return 0, false
}
