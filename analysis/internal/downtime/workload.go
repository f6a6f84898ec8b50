package downtime

import (
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/outage"
)

// Probes use keys of their own, so they pass while the workload waits for a lock, for a conflicting command or in a
// queue. The workload's requests are therefore further streams of the meter. Their outages complete those of the
// probes, whose values stay as they are wherever both agree. The results by shard and by node are those of the probes
// alone. So are all results behind the user's application, whose requests may fail or succeed without the service.

// addWorkload adds what only the workload saw to the outages of the cluster, of reads and of writes.
func (t *trial) addWorkload(p *Probes) {
	hasBoth := p.cluster[0].gaps.Measured && !t.Facts.Probing && !record.UsesTraffic(&t.Facts)
	if !hasBoth || t.Kind().HasApplication() {
		return
	}
	usual := t.usualLatency(t.Workload)
	if t.servedAll(maxLatencyFor(usual)) { // an outage of the workload needs a request that was not served
		return
	}
	all := t.workloadStream(usual)
	reads := all.only(func(r *request) bool { return !r.write })
	writes := all.only(func(r *request) bool { return r.write })
	// A workload with one kind of request says nothing about the other kind, which the probes may show to work.
	var full []workloadOutage
	if len(reads.requests) > 0 && len(writes.requests) > 0 {
		full = slices.DeleteFunc(t.outagesOf(all, p, p.cluster), func(o workloadOutage) bool { return !o.hitBothKinds() })
	}
	for _, kind := range []struct {
		requests *requestStream
		shards   []outages
	}{{reads, p.reads}, {writes, p.writes}} {
		own := t.outagesOf(kind.requests, p, kind.shards)
		addToShards(kind.shards, slices.Concat(own, full))
		// An application without a working holder is down. Others can still read, so this full outage is no read outage.
		if t.Kind().ElectsHolder() {
			addToShards(p.cluster, own)
		}
	}
	addToShards(p.cluster, full)
}

// A workloadOutage is a period in which no request of a stream succeeded.
type workloadOutage struct {
	outage.Outage
	floor     time.Duration // what its length had to exceed
	slack     time.Duration // how long before its cause it may appear to start
	seen      []Outage      // the outages that overlap it, of the shard whose probes saw most of it
	unseen    []Outage      // see [trial.unseenParts]
	witnesses []request
}

func (o *workloadOutage) hitBothKinds() bool {
	return slices.ContainsFunc(o.witnesses, func(r request) bool { return r.write != o.witnesses[0].write })
}

// outagesOf returns the outages of a stream, beside those of its probes, which are given by shard. It may omit those
// that add nothing.
func (t *trial) outagesOf(st *requestStream, p *Probes, probed []outages) (all []workloadOutage) {
	sharded := len(probed) > 1
	if !st.hasUnserved(func(at time.Duration) bool { return sharded || !probed[0].gaps.covers(at) }) {
		return nil
	}
	traffic := outage.Traffic{Requests: st.probes, Deadline: outage.ShortSilence, Faults: t.faultPeriods(), Spacing: st.spacing(), Idle: st.idle()}
	observed, ok := traffic.Observe()
	if !ok {
		return nil
	}
	starvation := outage.Factor * st.longestWithoutCommit(t.HealthyUntil())
	for _, gap := range outage.Clip(observed.Gaps, t.End) {
		// Runs of errors are no natural pauses of a service that serves its probes, however often they recur.
		recurringErrors := gap.Verdict == outage.Ordinary && gap.BySendTime
		if gap.Verdict != outage.Down && !recurringErrors {
			continue
		}
		o := workloadOutage{Outage: st.trimmed(gap.Outage, observed.Resolution), floor: observed.Shortest, slack: st.maxLatency}
		o.witnesses = st.witnesses(o.Outage)
		if !recurringErrors {
			o.floor = max(o.floor, observed.Floor)
		}
		// Aborts must go on for three times as long as contention alone had kept all transactions from committing.
		if slices.ContainsFunc(o.witnesses, func(r request) bool { return r.aborted }) {
			o.floor = max(o.floor, observed.Floor, starvation)
		}
		// If all witnesses succeeded in the end, the pause may only be one between two batches of responses.
		if onlyWaited := !slices.ContainsFunc(o.witnesses, func(r request) bool { return !r.committed() }); onlyWaited {
			o.floor = max(o.floor, outage.Factor*t.batchInterval(st, &o))
		}
		if !t.isOutage(st, o.Outage, o.floor) {
			continue
		}
		o.Censored = o.To+o.floor >= t.End && !st.succeedsAfter(o.From+o.floor, t.End)
		if o.Censored {
			o.To = t.End
		}
		o.seen = mostSeenIn(o.Outage, probed)
		for _, part := range t.unseenParts(st, &o, slices.Concat(o.seen, t.routeOutagesIn(o.Outage, p, probed))) {
			o.unseen = append(o.unseen, t.unseenOutage(part.whole, observed.Resolution))
		}
		all = append(all, o)
	}
	return all
}

// unseenParts returns the parts of an outage of the workload that lie outside some other outages, and are outages by
// themselves. If there is such a part, those between two of the others count too, however short: the few probes that
// succeeded there did not interrupt the workload's outage.
func (t *trial) unseenParts(st *requestStream, o *workloadOutage, others []Outage) []remainder {
	parts := partsOutside(o.Outage, others)
	standsAlone := func(r remainder) bool { return t.isOutage(st, r.certain, o.floor) }
	if !slices.ContainsFunc(parts, standsAlone) {
		return nil
	}
	return slices.DeleteFunc(parts, func(r remainder) bool {
		atAnEnd := r.whole.From == o.From || r.whole.To == o.To
		return atAnEnd && !standsAlone(r)
	})
}

// batchInterval returns the latency that explains a pause between batches of responses. Conflicting requests succeed in
// batches that are a few usual latencies apart. If the probes waited too, the whole service may only be slow, and the
// sessions of a closed loop can fall into step at any latency. Then the current latency counts.
func (t *trial) batchInterval(st *requestStream, o *workloadOutage) time.Duration {
	if st.closed || len(o.witnesses) > 0 && t.probesWaitedIn(o.Outage, o.witnesses[0].write) {
		return max(st.usual, st.latencyAround(o.Outage))
	}
	return st.usual
}

// probesWaitedIn reports whether at least half of the probes of a kind that were due in the first half of a period
// outlasted it.
func (t *trial) probesWaitedIn(o outage.Outage, write bool) bool {
	middle := o.From + o.Length()/2
	var due, waited int
	for s := range t.Probes.DueIn(o.From, middle).All {
		if record.ChangesNothing(s) == write {
			continue
		}
		due++
		if s.Done > middle {
			waited++
		}
	}
	return 2*waited >= due
}

// isOutage reports whether a period without a success is long enough without the stalls of nines, and had enough requests.
func (t *trial) isOutage(st *requestStream, o outage.Outage, floor time.Duration) bool {
	stalled := max(outage.Overlap(t.blind.Stalls, o), t.sendLagIn(o))
	if o.Length()-stalled <= floor || t.blind.Hides(o) {
		return false
	}
	// If probes succeeded in it, it is an outage only of requests that fared worse than the probes. Where both fail
	// alike, the service fails in part.
	witnesses := st.witnesses(o)
	if t.probeSucceededIn(o, witnesses) {
		witnesses = slices.DeleteFunc(witnesses, func(r request) bool { return r.probeFailed })
	}
	return st.excludesChance(o, witnesses)
}

// probeSucceededIn reports whether a probe of the same kind as one of some requests was sent and succeeded in a period.
func (t *trial) probeSucceededIn(o outage.Outage, requests []request) bool {
	writes := count(requests, func(r request) bool { return r.write })
	for s := range t.Probes.DueIn(o.From, o.To).All {
		ofKind := record.ChangesNothing(s) && writes < len(requests) || !record.ChangesNothing(s) && writes > 0
		if ofKind && s.Outcome == bench.OK && s.Done < o.To && !t.lost(s) {
			return true
		}
	}
	return false
}

// sendLagIn returns the longest time by which nines was late with a probe or a request that was due in a period.
func (t *trial) sendLagIn(o outage.Outage) time.Duration {
	return max(t.Probes.DueIn(o.From, o.To).MaxLag(), t.Workload.DueIn(o.From, o.To).MaxLag())
}

func (t *trial) unseenOutage(o outage.Outage, resolution time.Duration) Outage {
	return Outage{
		Start:        number.Millis(o.From),
		Length:       number.Millis(o.Length()),
		Censored:     o.Censored,
		Lag:          number.Millis(t.sendLagIn(o)),
		Lower:        number.Millis(max(0, o.Length()-resolution-t.sendLagIn(o))),
		Upper:        number.Millis(o.Length() + resolution),
		WorkloadOnly: number.Millis(o.Length()),
	}
}

// mostSeenIn returns the outages that overlap a period, of the shard whose probes saw most of it.
func mostSeenIn(o outage.Outage, shards []outages) (most []Outage) {
	var longest time.Duration
	for i := range shards {
		seen := shards[i].gaps.overlapping(number.Millis(o.From), number.Millis(o.To))
		var length time.Duration
		for _, g := range seen {
			length += outage.Overlap([]outage.Outage{o}, g.period())
		}
		if length > longest {
			longest = length
			most = slices.Clone(seen)
		}
	}
	return most
}

// routeOutagesIn returns the application's outages in a period that its route may have caused, because a node or the
// service was down. They are reported as [Result].Application.
func (t *trial) routeOutagesIn(o outage.Outage, p *Probes, probed []outages) (all []Outage) {
	streams := slices.Concat(probed, slices.Concat(p.nodes...))
	for _, a := range p.application.gaps.overlapping(number.Millis(o.From), number.Millis(o.To)) {
		wasDown := func(s outages) bool { return len(s.gaps.overlapping(a.Start, a.end())) > 0 }
		if slices.ContainsFunc(streams, wasDown) {
			all = append(all, a)
		}
	}
	return all
}
