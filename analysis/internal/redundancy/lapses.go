package redundancy

import (
	"cmp"
	"slices"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/nodestate"
)

// A lapse is a period in which one replica was out of sync. It ends at [bench.Never] if the record ends first.
type lapse struct {
	nodestate.Period
	// seen is when it became evident. A replica always trails a little, so From can be just before the fault.
	seen        time.Duration
	resolution  time.Duration // the largest error of To
	interrupted bool          // it ends because a later fault took the replica away
	// unproven is set if the replica only lacked the last writes before a pause, or did not respond. That may be due to
	// an election, or to the connection of nines.
	unproven bool
}

func (l lapse) beganIn(f record.Span) bool { return f.Begins() <= l.seen && l.seen < f.Limit }

// findAbsences sets when the faults or events show that each replica of a set was down, paused or cut off.
func (t *trial) findAbsences(set []*replica) {
	moments := t.States.Moments(0, bench.Never)
	for i, from := range moments {
		to := bench.Never
		if i+1 < len(moments) {
			to = moments[i+1]
		}
		present := largestSide(t.States.At(from), set)
		for _, r := range set {
			last := len(r.absences) - 1
			switch {
			case slices.Contains(present, r.name):
			case last >= 0 && r.absences[last].To == from:
				r.absences[last].To = to
			default:
				r.absences = append(r.absences, nodestate.Period{From: from, To: to})
			}
		}
	}
}

// largestSide returns the most replicas of a set that run and can exchange messages.
func largestSide(s nodestate.State, set []*replica) (largest []string) {
	outsider := func(node string) bool {
		return !slices.ContainsFunc(set, func(r *replica) bool { return r.name == node })
	}
	for _, side := range s.Sides() {
		if side = slices.DeleteFunc(side, outsider); len(side) > len(largest) {
			largest = side
		}
	}
	return largest
}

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

// lapsesInReadings returns the runs of readings in which a replica differed from its leader, or did not respond.
func (t *trial) lapsesInReadings(r *replica) (all []lapse) {
	var lastInSync reading
	open := false
	for i, x := range r.readings {
		inSync := x.known && !r.differs(x)
		switch {
		case inSync && open:
			l := &all[len(all)-1]
			l.To = max(x.at, l.From)
			l.resolution = t.Positions[i].At - r.readings[i-1].at
		case !inSync && !open:
			l := lapse{From: x.at, To: bench.Never, seen: max(x.at, x.aheadAt), unproven: true}
			if x.lag > r.tolerance { // a restarted replica can be further back than it has been for long
				l.From = max(x.at-x.lag, lastInSync.at-lastInSync.lag)
				l.seen = min(l.seen, t.evidentAt(r, l.From))
			}
			all = append(all, l)
		}
		if r.proves(x) {
			all[len(all)-1].unproven = false
		}
		if inSync {
			lastInSync = x
		}
		open = !inSync
	}
	return all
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
