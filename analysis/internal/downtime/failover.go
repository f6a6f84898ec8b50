package downtime

import (
	"cmp"
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/internal/base/faultkind"
	"nines/internal/outage"
)

// A Failover lists the phases of a failover: a node lost the leader, a new leader was elected
// ([Episode].Detect), a write succeeded, and all nodes served their clients. The first three are
// measured from injection. The last is measured from healing, because a faulty node cannot serve
// earlier. A phase that was not reached, or not observed, is NaN.
type Failover struct {
	Noticed number.MS `json:"noticed_ms"`  // an unaffected node stopped following the leader
	Write   Phase     `json:"first_write"` // 0 if no write outage was observed
	All     Phase     `json:"all_serve"`   // all nodes served, and kept serving for half a second
	// Asked is the maximum delay with which the loss of the leader and the election were observed. For
	// nodes that do not report these events themselves, it is the polling interval.
	Asked number.MS `json:"asked_ms"`
	// LeaderAtLeast is set if there was an election that the polls could not observe. It is a lower bound of
	// the time until then, and replaces [Episode].Detect.
	LeaderAtLeast *number.MS `json:"leader_at_least_ms,omitempty"`
}

// A Phase is the time until a step of a failover. A censored phase was not reached before the next fault
// or the end of the measured period, and is a lower bound.
type Phase struct {
	After    number.MS `json:"after_ms"`
	Censored bool      `json:"censored,omitempty"`
}

// failover returns the phases of an episode, and the time from the start of the injection until a node became
// leader in a new highest term. That time is NaN if none did before the next fault, or if it was not observed.
func (t *trial) failover(f record.Span, p Probes) (out *Failover, elected number.MS) {
	out = &Failover{Noticed: number.NaN(), Write: t.firstWrite(f, p.writes), All: p.allServed(f)}
	if t.Facts.Guarantees.Partitioned { // a sharded system has no single leader
		return out, number.NaN()
	}
	replaced := t.replacedBy(f, out.Write)
	lost, noticed := t.first(f, t.isLeaderLoss(f))
	if !lost.Unanswered && !seenTooLate(lost, replaced) {
		out.Noticed = noticed
		out.Asked = number.Millis(lost.Within)
	}
	led, elected := t.first(f, t.isNewLeader(f))
	switch {
	case seenTooLate(led, replaced): // the polls were wrong for an unknown time
		out.LeaderAtLeast = new(number.MS(0))
	case led.Unanswered:
		out.LeaderAtLeast = new(max(0, elected-number.Millis(led.Within)))
	default:
		out.Asked = max(out.Asked, number.Millis(led.Within))
		return out, elected
	}
	return out, number.NaN()
}

// replacedBy returns a time by which the leader had certainly been replaced, or Never. Writes that resume
// while a fault keeps the leader from serving must have gone to its successor.
func (t *trial) replacedBy(f record.Span, write Phase) time.Duration {
	allowsWrites := func(kind string) bool { return !faultkind.ClassOf(kind).Disables }
	kinds := record.FaultKinds(&f.Interval)
	disabled := len(kinds) > 0 && !slices.ContainsFunc(kinds, allowsWrites)
	if !disabled || !slices.Contains(f.Nodes, t.LeaderBefore(f.Start).Node) || !(write.After > 0) || write.Censored {
		return bench.Never
	}
	resolution := 2 * t.Facts.Probe // every second probe is a write
	if by := f.Start + number.Duration(write.After) + resolution; by < f.HealFrom {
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
func (t *trial) first(f record.Span, is func(bench.Event) bool) (first bench.Event, after number.MS) {
	first.At = bench.Never
	for _, e := range t.Events {
		if e.At >= f.Start && e.At < f.Limit && e.At < first.At && is(e) {
			first = e
		}
	}
	if first.At == bench.Never {
		return bench.Event{}, number.NaN()
	}
	return first, number.Millis(first.At - f.Start)
}

// isNewLeader matches the events of a node that becomes leader in a higher term than any before the
// fault.
func (t *trial) isNewLeader(f record.Span) func(bench.Event) bool {
	old := t.LeaderBefore(f.Start)
	return func(e bench.Event) bool { return e.Kind == bench.EventLeader && e.Term > old.Term }
}

// isLeaderLoss matches the events of nodes that stop following the old leader. It ignores nodes that the
// fault hit or that were killed, because their events reflect the fault or their restart. If the fault
// hit every node, it ignores only the leader and killed nodes.
func (t *trial) isLeaderLoss(f record.Span) func(bench.Event) bool {
	old := t.LeaderBefore(f.Start)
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
func (p Probes) allServed(f record.Span) Phase {
	var out []Outage
	for _, node := range p.nodes {
		for _, o := range node {
			if !o.gaps.Measured {
				return Phase{After: number.NaN()}
			}
			parts, _ := o.gaps.during(f, number.Millis(o.gapSlack))
			out = append(out, parts...)
		}
	}
	if len(p.nodes) == 0 || f.HealFrom >= f.Limit {
		return Phase{After: number.NaN()}
	}
	slices.SortFunc(out, func(a, b Outage) int { return cmp.Compare(a.Start, b.Start) })
	const calm = recoveryBins * record.TimelineBin
	all, healed := Phase{}, number.Millis(f.HealFrom)
	for _, o := range out {
		if end := o.Start + o.Length - healed; end > all.After && o.Start <= healed+all.After+number.Millis(calm) {
			all = Phase{end, o.Censored}
		}
	}
	return all
}

// FailoverPeriods returns the write outages and the leader changes outside them, sorted and disjoint.
func (p Probes) FailoverPeriods(t *record.Trial) (merged []outage.Outage) {
	var all []outage.Outage
	for _, o := range slices.Concat(worstOf(p.cluster).gaps.List, worstOf(p.writes).gaps.List) {
		all = append(all, outage.Outage{From: number.Duration(o.Start), To: number.Duration(o.Start + o.Length)})
	}
	const pollingDelay = time.Second // how much later or earlier than its outage a new leader may be seen
	for _, at := range t.LeaderStarts[min(1, len(t.LeaderStarts)):] {
		if at > 0 && !slices.ContainsFunc(all, func(o outage.Outage) bool { return o.From-pollingDelay <= at && at <= o.To+pollingDelay }) {
			all = append(all, outage.Outage{From: at, To: at})
		}
	}
	slices.SortFunc(all, func(a, b outage.Outage) int { return cmp.Compare(a.From, b.From) })
	for _, o := range all {
		if n := len(merged); n > 0 && o.From <= merged[n-1].To {
			merged[n-1].To = max(merged[n-1].To, o.To)
		} else {
			merged = append(merged, o)
		}
	}
	return merged
}

// DeliveryResumed returns the end of the last delivery outage in a fault's episode, or the fault's start if
// there was none. It is [bench.Never] if that outage did not end.
func (p Probes) DeliveryResumed(f record.Span) time.Duration {
	at, stream := f.Start, worstOf(p.reads)
	for _, o := range stream.gaps.List {
		if end := number.Duration(o.Start + o.Length); end > f.Start && number.Duration(o.Start) < f.Limit {
			if at = end; o.Censored {
				return bench.Never
			}
		}
	}
	return at
}
