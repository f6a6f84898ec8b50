package prober

import (
	"cmp"
	"slices"
	"time"

	"nines/results"
	"nines/results/measure/outage"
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
	until := make(map[*stream]time.Duration) // the other streams' outages wait for those that they are compared with
	for _, s := range t.streams() {
		until[s] = settled
		if s != t.cluster {
			until[s] = until[cmp.Or(s.whole, t.cluster)]
		}
		for _, gap := range s.Take(until[s]) {
			if o, ok := t.classify(s, gap); ok && o.Node == "" && o.Excluded == "" {
				s.shard.held = append(s.shard.held, o)
			} else if ok {
				r.ended = append(r.ended, o)
			}
		}
		s.forgetOthers()
		unjudged, ok := s.Unjudged()
		s.described = slices.DeleteFunc(s.described, func(d description) bool { return !ok || d.end <= unjudged.From })
		if ok {
			until[s] = min(until[s], unjudged.To-1)
		}
	}
	var merged []Outage
	for _, s := range t.shards {
		merged = append(merged, t.takeHeld(s, final)...)
	}
	t.reported = append(t.reported, merged...)
	nodesEnded, nodesBegun := t.takeSilences(final)
	r.ended = t.endings.pass(slices.Concat(merged, r.ended, nodesEnded), t.now(), final, endedAlike)
	for _, n := range t.takeDegraded(final) {
		if t.notices = append(t.notices, n); !n.Began {
			t.incidents = append(t.incidents, n.Incident)
		}
	}
	if !final {
		r.begun = t.beginnings.pass(append(nodesBegun, t.announce()...), t.now(), false, beganAlike)
	}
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
		awaited := d.announced && s.node != "" // no other line says that the node is back
		return o, t.count(s, &o) || awaited
	case gap.Verdict == outage.Unobserved && len(s.outages) > 0 && s.outages[len(s.outages)-1].To > gap.From:
		return o, false // its observed parts were reported
	case gap.Verdict == outage.Unobserved && s.whole == nil && s.shard != nil && gap.Length() > minSuspension:
		return o, d.announced || !t.blind.Hides(gap.Outage) // a suspension has its own line
	}
	return o, d.announced && !gap.BySendTime
}

// connections records what the connection monitor has found: the incidents that have ended since the last
// call, and those in progress.
func (t *tracker) connections(ended, ongoing []results.Incident) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.incidents = append(t.incidents, ended...)
	for _, i := range ended {
		switch {
		case refusesAll(i):
			for _, s := range t.shards {
				s.held = append(s.held, connectionOutage(i, s.Name))
			}
		case i.Kind == results.Reconnecting:
			t.blind.Reconnects = append(t.blind.Reconnects, outage.Outage{From: i.From, To: i.To})
		default:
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
// nothing to those of other streams.
func (t *tracker) count(s *stream, o *Outage) bool {
	switch {
	case s.node != "": // after a failover, clients reconnect to the nodes at slightly different times
		o.Shared = outage.Overlap(s.whole.counted, o.Outage)
		return o.Exceeds(s.whole.counted, t.delay)
	case s.whole == nil:
		s.counted = append(s.counted, o.Outage)
	case !o.Exceeds(s.whole.counted, s.Period):
		return false
	}
	if s.shard == nil { // each shard reports it
		return false
	}
	for _, c := range s.shard.leaders {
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
	if s.shard != nil {
		o.Shard = s.shard.Name
	}
	if gap.Verdict != outage.Down {
		o.Excluded = gap.Verdict.String()
	}
	return o
}

// ongoing returns the outages that are in progress, except those of single nodes.
func (t *tracker) ongoing() (outages []Outage) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, s := range t.shards {
		outages = append(outages, t.ongoingIn(s, t.now())...)
	}
	return outages
}

// result returns what the tracker contributes to the result of a run.
func (t *tracker) result() Result {
	t.mu.Lock()
	defer t.mu.Unlock()
	r := Result{Outages: slices.Clone(t.reported), length: t.length, away: slices.Clone(t.away)}
	r.incidents, r.errors = slices.Concat(t.incidents, t.refusing), t.errors.Counts()
	if t.degradation.announced {
		r.incidents = append(r.incidents, *t.degradation.period)
	}
	slices.SortStableFunc(r.away, func(a, b results.Away) int { return cmp.Compare(a.From, b.From) })
	for _, s := range t.blind.Stalls {
		r.stalls = append(r.stalls, results.Away{From: s.From, To: s.To, Why: "probes were late"})
	}
	return r
}
