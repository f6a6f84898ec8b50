package analysis

import (
	"cmp"
	"slices"
	"time"

	"nines/bench"
)

// A Failover lists the phases of a failover: a node lost the leader, a new leader was elected
// ([Episode].Detect), a write succeeded, and all nodes served their clients. The first three are
// measured from injection. The last is measured from healing, because a faulty node cannot serve
// earlier. A phase that was not reached, or not observed, is NaN.
type Failover struct {
	Noticed MS    `json:"noticed_ms"`  // an unaffected node stopped following the leader
	Write   Phase `json:"first_write"` // 0 if no write outage was observed
	All     Phase `json:"all_serve"`   // all nodes served, and kept serving for half a second
	// Asked is the maximum delay with which the loss of the leader and the election were observed. For
	// nodes that do not report these events themselves, it is the polling interval.
	Asked MS `json:"asked_ms"`
	// LeaderAtLeast is set if there was an election that the polls could not observe. It is a lower bound of
	// the time until then, and replaces [Episode].Detect.
	LeaderAtLeast *MS `json:"leader_at_least_ms,omitempty"`
}

// A Phase is the time until a step of a failover. A censored phase was not reached before the next fault
// or the end of the measured period, and is a lower bound.
type Phase struct {
	After    MS   `json:"after_ms"`
	Censored bool `json:"censored,omitempty"`
}

// failover returns the phases of an episode, and the time from the start of the injection until a node became
// leader in a new highest term. That time is NaN if none did before the next fault, or if it was not observed.
func (t *trial) failover(f span, p probeOutages) (out *Failover, elected MS) {
	out = &Failover{Noticed: MS(nan), Write: t.firstWrite(f, p.writes), All: p.allServed(f)}
	if t.Facts.Guarantees.Partitioned { // a sharded system has no single leader
		return out, MS(nan)
	}
	replaced := t.replacedBy(f, out.Write)
	lost, noticed := t.first(f, t.isLeaderLoss(f))
	if !lost.Unanswered && !seenTooLate(lost, replaced) {
		out.Noticed = noticed
		out.Asked = ms(lost.Within)
	}
	led, elected := t.first(f, t.isNewLeader(f))
	switch {
	case seenTooLate(led, replaced): // the polls were wrong for an unknown time
		out.LeaderAtLeast = new(MS(0))
	case led.Unanswered:
		out.LeaderAtLeast = new(max(0, elected-ms(led.Within)))
	default:
		out.Asked = max(out.Asked, ms(led.Within))
		return out, elected
	}
	return out, MS(nan)
}

// replacedBy returns a time by which the leader had certainly been replaced, or Never. Writes that resume
// while a fault keeps the leader from serving must have gone to its successor.
func (t *trial) replacedBy(f span, write Phase) time.Duration {
	disables := func(kind string) bool {
		return slices.Contains([]string{"pause", "crash", "kill", "stop", "host-down", "isolate"}, kind)
	}
	kinds := faultKinds(&f.Interval)
	disabled := len(kinds) > 0 && !slices.ContainsFunc(kinds, func(kind string) bool { return !disables(kind) })
	if !disabled || !slices.Contains(f.Nodes, t.leaderBefore(f.Start).Node) || !(write.After > 0) || write.Censored {
		return bench.Never
	}
	resolution := 2 * t.Facts.Probe // every second probe is a write
	if by := f.Start + write.After.duration() + resolution; by < f.HealFrom {
		return by
	}
	return bench.Never
}

// seenTooLate reports whether polls went on naming the old state after the time by which it had changed.
func seenTooLate(e bench.Event, changedBy time.Duration) bool {
	return e.Within > 0 && e.At-e.Within > changedBy
}

// first returns the first matching event of an episode and its time since the start of the injection.
// The time is NaN if there is none before the next fault.
func (t *trial) first(f span, is func(bench.Event) bool) (first bench.Event, after MS) {
	first.At = bench.Never
	for _, e := range t.Events {
		if e.At >= f.Start && e.At < f.limit && e.At < first.At && is(e) {
			first = e
		}
	}
	if first.At == bench.Never {
		return bench.Event{}, MS(nan)
	}
	return first, ms(first.At - f.Start)
}

// leaderBefore returns the last leader event of the highest term before the given time.
func (t *trial) leaderBefore(before time.Duration) (last bench.Event) {
	for _, e := range t.Events {
		if e.Kind == bench.EventLeader && e.At < before && (last.Kind == "" || e.Term > last.Term || e.Term == last.Term && e.At >= last.At) {
			last = e
		}
	}
	return last
}

// isNewLeader matches the events of a node that becomes leader in a higher term than any before the
// fault.
func (t *trial) isNewLeader(f span) func(bench.Event) bool {
	old := t.leaderBefore(f.Start)
	return func(e bench.Event) bool { return e.Kind == bench.EventLeader && e.Term > old.Term }
}

// isLeaderLoss matches the events of nodes that stop following the old leader. It ignores nodes that the
// fault hit or that were killed, because their events reflect the fault or their restart. If the fault
// hit every node, it ignores only the leader and killed nodes.
func (t *trial) isLeaderLoss(f span) func(bench.Event) bool {
	old := t.leaderBefore(f.Start)
	all := len(f.Nodes) >= len(t.Facts.Nodes)
	ended := map[string]time.Duration{}
	for _, e := range t.Events {
		if at, ok := ended[e.Node]; e.Kind == bench.EventKilled && e.At >= f.Start && (!ok || e.At < at) {
			ended[e.Node] = e.At
		}
	}
	return func(e bench.Event) bool {
		at, down := ended[e.Node]
		if e.Node == old.Node || !all && slices.Contains(f.Nodes, e.Node) || down && e.At >= at {
			return false
		}
		other := e.Kind == bench.EventFollows && e.Detail != "" && e.Detail != old.Node
		news := e.Kind == bench.EventLeader || e.Kind == bench.EventFollows
		return e.Kind == bench.EventNoLeader || other || news && e.Term > old.Term
	}
}

// allServed returns the time from healing until all nodes served their clients again. It ignores outages
// that start after a full recovery window without one.
func (p probeOutages) allServed(f span) Phase {
	var out []Outage
	for _, node := range p.nodes {
		for _, o := range node {
			if !o.gaps.Measured {
				return Phase{After: MS(nan)}
			}
			parts, _ := o.gaps.during(f, ms(o.gapSlack))
			out = append(out, parts...)
		}
	}
	if len(p.nodes) == 0 || f.HealFrom >= f.limit {
		return Phase{After: MS(nan)}
	}
	slices.SortFunc(out, func(a, b Outage) int { return cmp.Compare(a.Start, b.Start) })
	const calm = recoveryBins * TimelineBin
	all, healed := Phase{}, ms(f.HealFrom)
	for _, o := range out {
		if end := o.Start + o.Length - healed; end > all.After && o.Start <= healed+all.After+ms(calm) {
			all = Phase{end, o.Censored}
		}
	}
	return all
}

// leaderStartTimes returns when each new highest term got its leader, up to the end of the measured
// period. It returns nil if there are no leader events. A follower's event proves that its term had a
// leader, even if polling never saw that leader.
func (t *trial) leaderStartTimes() (out []time.Duration) {
	if !t.Facts.Guarantees.Led() {
		return nil
	}
	events := slices.Clone(t.Events)
	slices.SortStableFunc(events, func(a, b bench.Event) int { return cmp.Compare(a.At, b.At) })
	term, leader := uint64(0), ""
	for _, e := range events {
		if e.Kind != bench.EventLeader && e.Kind != bench.EventFollows || e.At >= t.end {
			continue
		}
		// A polled server may change its leader within a term: Patroni overwrites the lock that the term is taken from.
		if e.Term > term || out == nil || e.Term == term && e.Within > 0 && e.Kind == bench.EventLeader && leader != "" && leader != e.Node {
			out, leader = append(out, e.At), namedLeader(e)
		}
		term = max(term, e.Term)
	}
	return out
}

// leaderChanges counts the elections in [from, to), not counting the trial's first leader. It returns
// nil if there are no leader events.
func (t *trial) leaderChanges(from, to time.Duration) *int {
	if t.leaderStarts == nil {
		return nil
	}
	n := countBetween(t.leaderStarts[1:], from, to)
	return &n
}

// mergeLateTerms corrects the terms of polled leader events. A server may report that it is the leader
// before it has applied an entry of its term, and report the new term only later. That would look like a
// second election. If another node was the leader in between, the two events really are two terms.
func mergeLateTerms(events []bench.Event) []bench.Event {
	var out []bench.Event
	last := map[string]int{} // index in out of each node's last event
	for _, e := range events {
		i, told := last[e.Node]
		if told && e.Within > 0 && e.Kind == bench.EventLeader && out[i].Kind == e.Kind && e.Term > out[i].Term &&
			!slices.ContainsFunc(out[i:], func(o bench.Event) bool {
				return o.Term > out[i].Term && namedLeader(o) != "" && namedLeader(o) != e.Node
			}) {
			out[i].Term = e.Term
			continue
		}
		last[e.Node] = len(out)
		out = append(out, e)
	}
	return out
}

// namedLeader returns the leader that an event names, or "".
func namedLeader(e bench.Event) string { return bench.Role{}.After(e).Leader }
