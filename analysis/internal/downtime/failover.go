package downtime

import (
	"cmp"
	"slices"
	"time"

	"nines/analysis/internal/loss"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/faultrecord"
	"nines/results/measure/outage"
	"nines/results/measure/shard"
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

// failover returns the phases of an episode, and the time from the start of the injection until another node became
// leader in a new highest term. That time is NaN if none did before the next fault, or if it was not observed.
func (t *trial) failover(f record.Span, p Probes) (out *Failover, elected number.MS) {
	out = &Failover{Noticed: number.NaN(), Write: t.firstWrite(f, p.writes), All: p.allServed(f)}
	l, write := t.failedOverShard(f, p)
	if l == nil || t.Facts.Guarantees.Leaderless { // without a leader, any proposer reports that it leads
		return out, number.NaN()
	}
	replaced := t.replacedBy(f, l, write)
	lost, noticed := first(f, l, isLeaderLoss(f, l))
	if !lost.Unanswered && !seenTooLate(lost, replaced) {
		out.Noticed = noticed
		out.Asked = number.Millis(lost.Within)
	}
	led, elected := first(f, l, isNewLeader(f, l))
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

// failedOverShard returns the leaders and the first write of the shard whose failover an episode reports, or nil
// if there are no leaders, or the fault left the cluster alone. Of the shards that the fault hit, it is the one whose writes took longest to resume. One
// that recovered without an election comes last.
func (t *trial) failedOverShard(f record.Span, p Probes) (chosen *record.Leadership, write Phase) {
	if faultrecord.HitsOnlyHolder(&f.Interval) {
		return nil, Phase{}
	}
	chosenNeeded := false
	for i, l := range t.Leaders {
		if !t.MayHit(f.Nodes, i) {
			continue
		}
		own := t.firstWrite(f, p.ofShards().writes[i:i+1])
		election, _ := first(f, l, isNewLeader(f, l))
		needed := election.Kind != "" || own.Censored
		if chosen == nil || needed && !chosenNeeded || needed == chosenNeeded && own.After > write.After {
			chosen = l
			chosenNeeded = needed
			write = own
		}
	}
	return chosen, write
}

// replacedBy returns a time by which the leader had certainly been replaced, or Never. Writes that resume
// while a fault keeps the leader from serving must have gone to its successor.
func (t *trial) replacedBy(f record.Span, l *record.Leadership, write Phase) time.Duration {
	allowsWrites := func(c bench.FaultClass) bool { return !c.Disables }
	classes := record.FaultClasses(&f.Interval)
	disabled := len(classes) > 0 && !slices.ContainsFunc(classes, allowsWrites)
	if !disabled || !slices.Contains(f.Nodes, l.LeaderBefore(f.Start).Node) || !(write.After > 0) || write.Censored {
		return bench.Never
	}
	resolution := shard.Schedule(&t.Facts).Kind().Period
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
func first(f record.Span, l *record.Leadership, is func(bench.Event) bool) (first bench.Event, after number.MS) {
	first.At = bench.Never
	for _, e := range l.Events {
		if e.At >= f.Start && e.At < f.Limit && e.At < first.At && is(e) {
			first = e
		}
	}
	if first.At == bench.Never {
		return bench.Event{}, number.NaN()
	}
	return first, number.Millis(first.At - f.Start)
}

// isNewLeader matches the events of another node than the old leader that becomes leader, in a higher term than any
// before the fault.
func isNewLeader(f record.Span, l *record.Leadership) func(bench.Event) bool {
	old := l.LeaderBefore(f.Start)
	return func(e bench.Event) bool {
		return e.Kind == bench.EventLeader && e.Term > old.Term && e.Node != old.Node
	}
}

// isLeaderLoss matches the events of nodes that stop following the old leader. It ignores nodes that the
// fault hit or that were killed, because their events reflect the fault or their restart. If the fault
// hit every node, it ignores only the leader and killed nodes.
//
// Only a node that has itself reported whom it follows can be seen to stop. One that reports only its own role may
// have noticed the loss at any time before its election.
func isLeaderLoss(f record.Span, l *record.Leadership) func(bench.Event) bool {
	old := l.LeaderBefore(f.Start)
	all := !slices.ContainsFunc(l.Nodes, func(n string) bool { return !slices.Contains(f.Nodes, n) })
	ended := map[string]time.Duration{}
	namesLeader := map[string]bool{}
	for _, e := range l.Events {
		if e.Kind == bench.EventFollows && !e.Inferred {
			namesLeader[e.Node] = true
		}
		if at, ok := ended[e.Node]; e.Kind == bench.EventKilled && e.At >= f.Start && (!ok || e.At < at) {
			ended[e.Node] = e.At
		}
	}
	return func(e bench.Event) bool {
		if e.Inferred || !namesLeader[e.Node] {
			return false
		}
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

// FailoverPeriods returns the write outages and the leader changes outside them, sorted and disjoint. Those of
// different shards that overlap are one failover.
func (p Probes) FailoverPeriods() (merged []loss.Failover) {
	var all []loss.Failover
	for i := range p.cluster {
		for _, o := range p.ofShards().failoversOf(i) {
			all = append(all, loss.Failover{Outage: o, Downtime: map[int]time.Duration{i: o.Length()}})
		}
	}
	slices.SortStableFunc(all, func(a, b loss.Failover) int { return cmp.Compare(a.From, b.From) })
	for _, f := range all {
		if len(merged) == 0 || f.From > merged[len(merged)-1].To {
			merged = append(merged, f)
			continue
		}
		last := &merged[len(merged)-1]
		last.To = max(last.To, f.To)
		for i, length := range f.Downtime {
			last.Downtime[i] += length
		}
	}
	return merged
}

// failoversOf returns the failovers of the shard with the given index.
func (p Probes) failoversOf(i int) (merged []outage.Outage) {
	var periods []outage.Outage
	for _, o := range slices.Concat(p.cluster[i].gaps.List, p.writes[i].gaps.List) {
		periods = append(periods, outage.Outage{From: number.Duration(o.Start), To: number.Duration(o.Start + o.Length)})
	}
	var changes []time.Duration
	if i < len(p.trial.Leaders) {
		changes = p.trial.Leaders[i].Changes()
	}
	const pollingDelay = time.Second // how much later or earlier than its outage a new leader may be seen
	for _, at := range changes {
		near := func(o outage.Outage) bool { return o.From-pollingDelay <= at && at <= o.To+pollingDelay }
		if at > 0 && !slices.ContainsFunc(periods, near) {
			periods = append(periods, outage.Outage{From: at, To: at})
		}
	}
	for _, o := range periods {
		merged = outage.Merge(merged, o)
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
