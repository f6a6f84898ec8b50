package prober

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"nines/internal/outage"
	"nines/results"
)

// A report holds the suspensions, outages and notices that have not been announced yet.
type report struct {
	suspensions  []results.Away
	ended, begun []Outage
	notices      []Notice
}

// take returns the items that are ready to be reported, each only once. A gap is ready once no stall or
// suspension of the prober that is detected later can overlap it. If final is set, all gaps are ready.
func (t *tracker) take(final bool) (r report) {
	t.mu.Lock()
	defer t.mu.Unlock()
	settled := min(t.now()-t.delay, t.lastDue, t.lastHeartbeat)
	for _, s := range t.streams() {
		for _, gap := range s.Take(settled) {
			if o, ok := t.classify(s, gap); ok && o.Node == "" && o.Excluded == "" {
				t.held = append(t.held, o)
			} else if ok {
				r.ended = append(r.ended, o)
			}
		}
		unjudged, ok := s.Unjudged()
		s.described = slices.DeleteFunc(s.described, func(d description) bool { return !ok || d.end <= unjudged.From })
		if ok && s == t.cluster { // the other streams' outages are compared with the cluster's
			settled = min(settled, unjudged.To-1)
		}
	}
	if final || t.heldAreComplete() {
		merged := merge(t.held)
		t.held, t.reported, r.ended = nil, append(t.reported, merged...), append(merged, r.ended...)
	}
	for _, n := range t.takeDegraded(final) {
		if t.notices = append(t.notices, n); !n.Began {
			t.incidents = append(t.incidents, n.Incident)
		}
	}
	r.begun = t.announce()
	r.suspensions, r.notices, t.suspensions, t.notices = t.suspensions, t.notices, nil, nil
	return r
}

// classify returns the report of a gap. It returns false if the gap adds nothing to the cluster's, or is
// no outage and of no interest.
func (t *tracker) classify(s *stream, gap outage.Gap) (Outage, bool) {
	var d description
	for _, step := range s.described {
		if step.end > gap.From && step.from < gap.To {
			d.cause, d.announced = cmp.Or(d.cause, step.cause), d.announced || step.announced
			if d.end == 0 {
				d.first = step.first
			}
			if d.end = step.end; d.end >= gap.To {
				break
			}
		}
	}
	o := s.report(gap, d)
	o.Ongoing = gap.Censored && gap.To == t.length
	switch {
	case gap.Verdict == outage.Down && s == t.cluster && t.excludeByControl(&o):
		return o, true
	case gap.Verdict == outage.Down:
		s.outages = append(s.outages, gap.Outage)
		return o, t.count(s, &o)
	case gap.Verdict == outage.Unobserved && len(s.outages) > 0 && s.outages[len(s.outages)-1].To > gap.From:
		return o, false // its observed parts were reported
	case gap.Verdict == outage.Unobserved && s == t.cluster && gap.Length() > minSuspension:
		return o, d.announced || !t.blind.Hides(gap.Outage) // a suspension has its own line
	}
	return o, d.announced && !gap.BySendTime
}

// heldAreComplete reports whether the outages held back for merging are final: no pending or ongoing
// outage overlaps them.
func (t *tracker) heldAreComplete() bool {
	var end time.Duration
	for i := range t.held {
		end = max(end, t.held[i].To)
	}
	incomplete := func(s *stream) bool {
		gap, ok := s.Unjudged()
		return s.last.Done < end || ok && gap.From < end
	}
	return !slices.ContainsFunc(t.serviceStreams(), incomplete) &&
		!slices.ContainsFunc(t.refusing, func(i results.Incident) bool { return i.Node == "" && i.From < end })
}

// connections records what the connection monitor has found: the incidents that have ended since the last
// call, and those in progress.
func (t *tracker) connections(ended, ongoing []results.Incident) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.incidents = append(t.incidents, ended...)
	for _, i := range ended {
		if o, ok := connectionOutage(i); ok {
			t.held = append(t.held, o)
		} else if i.Kind == results.Reconnecting {
			t.blind.Reconnects = append(t.blind.Reconnects, outage.Outage{From: i.From, To: i.To})
		} else {
			t.notices = append(t.notices, Notice{Incident: i})
		}
	}
	for _, i := range ongoing {
		if !slices.ContainsFunc(t.refusing, func(known results.Incident) bool { return known.Node == i.Node && known.From == i.From }) {
			t.notices = append(t.notices, Notice{i, true})
		}
	}
	t.refusing = ongoing
}

// count records an outage, and adds what other streams know about it. It returns false if the outage adds
// nothing to the cluster's outages.
func (t *tracker) count(s *stream, o *Outage) bool {
	if s.node != "" { // after a failover, clients reconnect to the nodes at slightly different times
		o.Shared = outage.Overlap(t.full, o.Outage)
		return o.Exceeds(t.full, t.delay)
	}
	if s == t.cluster {
		t.full = append(t.full, o.Outage)
	} else if !o.Exceeds(t.full, s.Period) {
		return false
	}
	for _, c := range t.leaders {
		if c.at > o.From && c.at < o.To+t.delay {
			o.Leader, o.LeaderAfter = c.leader, c.at-o.From
			o.LeaderLate = c.late
		}
	}
	return true
}

// report returns the Outage for a gap of the stream.
func (s *stream) report(gap outage.Gap, d description) Outage {
	o := Outage{Gap: gap, Resolution: s.Period, What: s.what, Node: s.node, Ongoing: gap.Censored, First: d.first, Cause: d.cause}
	if gap.Verdict != outage.Down {
		o.Excluded = gap.Verdict.String()
	}
	return o
}

// ongoing returns the outages that are in progress, except those of single nodes.
func (t *tracker) ongoing() (outages []Outage) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now, full := t.now(), slices.Clip(t.full)
	if gap, ok := t.cluster.Unjudged(); ok {
		full = append(full, gap)
	}
	for _, s := range t.serviceStreams() {
		open, ok := s.openOutage(now)
		if ok && (s == t.cluster || open.Exceeds(full, s.Period)) {
			outages = append(outages, s.report(open, t.describe(s, now)))
		}
		if ok && s == t.cluster {
			full = append(full, open.Outage)
		}
	}
	for _, i := range t.refusing {
		if o, ok := connectionOutage(i); ok {
			outages = append(outages, o)
		}
	}
	return outages
}

// result returns what the tracker contributes to the result of a run.
func (t *tracker) result() Result {
	t.mu.Lock()
	defer t.mu.Unlock()
	r := Result{Outages: slices.Clone(t.reported), length: t.length, away: slices.Clone(t.away)}
	r.incidents, r.errors = slices.Concat(t.incidents, t.refusing), maps.Clone(t.errors)
	if t.degradation.announced {
		r.incidents = append(r.incidents, *t.degradation.period)
	}
	slices.SortStableFunc(r.away, func(a, b results.Away) int { return cmp.Compare(a.From, b.From) })
	for _, s := range t.blind.Stalls {
		r.stalls = append(r.stalls, results.Away{From: s.From, To: s.To, Why: "probes were late"})
	}
	return r
}
