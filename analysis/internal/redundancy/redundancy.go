// Package redundancy measures how long the faults of a trial left a cluster without one of its replicas.
//
// A replica is out of sync while it cannot acknowledge writes, and while its log position is not one that its leader
// had at about the same time. Each such period, a lapse, belongs to the fault during whose episode it began. It lasts
// until the replica has caught up, or until a later fault takes the same replica away.
//
// The tolerance is 500 ms, plus twice the replica's median lag before the first fault. A replica that has more than its
// leader has a tolerance later, as a deposed primary with writes of its own does, is out of sync until its position
// changes.
//
// Lacking only the last writes before a pause, as during an election, is weak evidence. It counts only if a fault
// impairs that replica, if it adjoins another lapse, or if it never ends. A replica has caught up once it stays in sync
// for longer than the tolerance. The observation ends with the load, with the next fault of that replica, or with the
// healing of a fault that held it back.
//
// An unknown position is no evidence: it continues a lapse, and otherwise only widens the bounds of the times. Only the
// process with the data matters, so a standby that keeps streaming is in sync without its Patroni or its Sentinel.
package redundancy

import (
	"cmp"
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/speed"
	"nines/bench"
	"nines/results/measure/faultrecord"
	"nines/results/measure/nodestate"
	"nines/results/measure/shard"
)

// A Result has the redundancy of a trial.
type Result struct {
	Episodes []*Episode // in the order of the recorded faults; nil for a fault that was not measured
	Lag      *Lag       // nil if every replica stayed in sync
}

// An Episode says how long one fault left the cluster without its full redundancy.
type Episode struct {
	Lacking number.MS `json:"lacking_ms"` // the time in which at least one replica was out of sync
	// AfterHealing is the part of Lacking that came after healing began. It is NaN if the fault set no replica back, the
	// load ended before that, or another fault took the replica away.
	AfterHealing number.MS `json:"after_healing_ms"`
	// Unknown is the further time in which a replica may have been out of sync, because its position was unknown.
	Unknown             number.MS `json:"unknown_ms,omitempty"`
	UnknownAfterHealing number.MS `json:"unknown_after_healing_ms,omitempty"`

	Censored   bool      `json:"censored"`      // a replica was still out of sync, so both times are lower bounds
	Resolution number.MS `json:"resolution_ms"` // the largest error of the time at which a replica caught up
	Error      number.MS `json:"error_ms"`      // the largest error of Lacking, if replicas caught up many times
	Tolerance  number.MS `json:"tolerance_ms"`  // the largest lag that counts as in sync
	// Transfers is the number of state transfers to the replicas. It is nil unless the system is known to report them.
	Transfers *int      `json:"state_transfers,omitempty"`
	Replicas  []Replica `json:"replicas,omitempty"` // those that were out of sync, or got a state transfer

	// Requests counts the operations that were scheduled from healing until the last replica had caught up. It is nil
	// if that took no longer than Tolerance.
	Requests *record.Counts   `json:"requests,omitempty"`
	Latency  *speed.Quantiles `json:"latency,omitempty"` // of those that succeeded
}

// A Replica is one node's part in an [Episode].
type Replica struct {
	Node      string    `json:"node"`
	Lacking   number.MS `json:"lacking_ms"`
	Transfers int       `json:"state_transfers"`
	Behind    *Behind   `json:"behind,omitempty"` // set if it could have caught up, and did not
}

// NeverCaughtUp returns the replicas for which [Behind].Never is set. e may be nil.
func (e *Episode) NeverCaughtUp() (replicas []Replica) {
	if e == nil {
		return nil
	}
	for _, r := range e.Replicas {
		if r.Behind != nil && r.Behind.Never {
			replicas = append(replicas, r)
		}
	}
	return replicas
}

// Unaffected reports whether the fault is known to have set no replica back. e may be nil.
func (e *Episode) Unaffected() bool {
	return e != nil && e.Lacking == 0 && len(e.Replicas) == 0 && e.Unknown == 0 && !e.Censored
}

// Slow reports whether there is more to say than that the replicas were back in sync at once. e may be nil.
func (e *Episode) Slow() bool {
	if e == nil {
		return false
	}
	transferred := e.Transfers != nil && *e.Transfers > 0
	unfinished := e.Censored && e.Lacking > e.Tolerance
	return e.AfterHealing > e.Tolerance || transferred || unfinished || e.Unknown > e.Tolerance || len(e.NeverCaughtUp()) > 0
}

// A trial is a recorded trial with the history of each replica.
type trial struct {
	*record.Load
	replicas []*replica
}

// A replica has everything that is known about one node.
type replica struct {
	name      string
	index     int                // in Facts.Nodes
	tolerance time.Duration      // the largest lag that counts as in sync
	readings  []reading          // one for each row of the positions
	absences  []nodestate.Period // in which it could not acknowledge
	mayStop   []nodestate.Period // in which a fault may have stopped it
	lapses    []lapse            // in order; they do not overlap
	blind     []nodestate.Period // in which its position was unknown, outside its lapses
	transfers transferLog
}

// Of measures the redundancy of a trial. The result is empty if the nodes' positions are unknown.
func Of(load *record.Load) Result {
	t := &trial{Load: load}
	for _, set := range shard.ReplicaSets(&load.Facts) {
		t.addReplicaSet(set)
	}
	result := Result{Episodes: make([]*Episode, len(load.Faults))}
	if len(t.replicas) == 0 {
		return result
	}
	for _, f := range load.MeasuredSpans() {
		result.Episodes[f.Index] = t.episode(f)
	}
	result.Lag = t.lag()
	return result
}

func (t *trial) addReplicaSet(names []string) {
	var set []*replica
	for _, name := range names {
		i := slices.Index(t.Facts.Nodes, name)
		if i >= 0 && hasPosition(t.Positions, i) { // an arbiter has none
			set = append(set, &replica{name: name, index: i, mayStop: t.mayStop(name), transfers: transfersOf(t.Events, name)})
		}
	}
	if len(set) < 2 {
		return
	}
	t.compareWithLeader(set)
	t.findAbsences(set)
	for _, r := range set {
		r.lapses = t.lapsesOf(r)
		r.blind = t.blindSpots(r)
	}
	t.replicas = append(t.replicas, set...)
}

func (t *trial) episode(f record.Span) *Episode {
	e := &Episode{AfterHealing: number.NaN()}
	var periods, blind []nodestate.Period
	var resolution, totalError, tolerance time.Duration
	transfers := 0
	takenAway := false // before healing, so that a later fault has the catch-up
	for _, r := range t.replicas {
		part := Replica{Node: r.name, Transfers: t.transfersIn(f, r)}
		var own time.Duration // the error of this replica's time
		for _, l := range r.lapses {
			if !l.beganIn(f) {
				continue
			}
			p := nodestate.Period{From: max(l.From, f.Start), To: min(l.To, t.End)}
			periods = append(periods, p)
			part.Lacking += number.Millis(max(0, p.To-p.From))
			part.Behind = worse(part.Behind, t.behind(f, r, l))
			own += l.resolution
			resolution = max(resolution, l.resolution)
			takenAway = takenAway || l.interrupted && l.To <= f.HealFrom
			e.Censored = e.Censored || l.interrupted || l.To >= t.End
		}
		for _, p := range r.blind {
			if p.From < f.Limit && f.Start < p.To {
				blind = append(blind, nodestate.Period{From: p.From, To: min(p.To, f.Limit)})
			}
		}
		if part.Lacking > 0 || part.Transfers > 0 {
			e.Replicas = append(e.Replicas, part)
		}
		transfers += part.Transfers
		totalError = max(totalError, own)
		tolerance = max(tolerance, r.tolerance)
	}
	for _, p := range faultrecord.Own(&f.Interval) { // a voter that never starts raises the quorum, and is of no help
		if p.Kind == bench.KindAdd && p.Effect == bench.EffectStopped && !p.Learner {
			missing := nodestate.Period{From: p.From, To: min(p.End, t.End)}
			periods, e.Censored = append(periods, missing), e.Censored || p.End >= t.End
			for _, node := range p.Nodes {
				e.Replicas = append(e.Replicas, Replica{Node: node, Lacking: number.Millis(max(0, missing.To-missing.From))})
			}
		}
	}
	e.Lacking = number.Millis(covered(periods, f.Start))
	unknownSince := func(from time.Duration) number.MS {
		return number.Millis(covered(slices.Concat(periods, blind), from) - covered(periods, from))
	}
	e.Unknown, e.UnknownAfterHealing = unknownSince(f.Start), unknownSince(f.HealFrom)
	e.Resolution = number.Millis(resolution)
	e.Error = number.Millis(totalError)
	e.Tolerance = number.Millis(tolerance)
	if t.reportsTransfers() {
		e.Transfers = &transfers
	}
	if after := covered(periods, f.HealFrom); f.HealFrom < t.End && (after > 0 || !takenAway) && !e.Unaffected() {
		e.AfterHealing = number.Millis(after)
	}
	if e.AfterHealing > e.Tolerance {
		t.addRequests(e, f.HealFrom, periods)
	}
	return e
}

// addRequests adds what the clients saw from a time until the end of the periods.
func (t *trial) addRequests(e *Episode, from time.Duration, periods []nodestate.Period) {
	to := from
	for _, p := range periods {
		to = max(to, p.To)
	}
	requests := t.DueIn(from, to)
	e.Requests = new(record.CountsOf(requests, t.Facts.Deadline))
	e.Latency = new(speed.LatencyOf(requests))
}

// covered returns how much of the time since from is in at least one of the periods. It sorts them.
func covered(periods []nodestate.Period, from time.Duration) (total time.Duration) {
	slices.SortFunc(periods, func(a, b nodestate.Period) int { return cmp.Compare(a.From, b.From) })
	for _, p := range periods {
		total += max(0, p.To-max(p.From, from))
		from = max(from, p.To)
	}
	return total
}
