package downtime

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/stats"
	"nines/bench"
	"nines/internal/radixsort"
	"nines/results/measure/outage"
	"nines/results/measure/shard"
	"nines/results/measure/unfinished"
)

// A probeStream is the probes that measure one thing: the cluster, one node, or one kind of
// operation. In a sharded system each shard has its own streams.
type probeStream struct {
	outage.Cadence
	probes   record.Ops
	deadline time.Duration
	leastLag time.Duration
	existing bool // the probes went to an existing cluster, or are those of its export
	// alternates means that each node gets reads and writes in turn.
	alternates bool
	// A discounted probe is no success whatever its outcome: the write was later lost, or its shard was isolated.
	discounted func(*bench.Sample) bool
	sharded    bool
	others     successes
	// anyInstance means that the requests form one series, because a balancer may have chosen any instance for them.
	anyInstance bool
}

func (t *trial) newStream(c outage.Cadence, probes record.Ops, discounted func(*bench.Sample) bool) *probeStream {
	existing := t.Kind().OnExistingCluster() || t.Facts.Unfinished != nil
	return &probeStream{
		Cadence: c, probes: probes, deadline: t.Facts.Deadline, leastLag: t.LeastLag, existing: existing, discounted: discounted,
		sharded: t.Facts.Guarantees.Partitioned,
	}
}

// A probeResult is the result of one probe.
type probeResult struct {
	due, lag, done time.Duration // lag is how late it was sent
	outcome        outage.Outcome
	good           bool
	series         outage.Series
}

// outages are the outages of one stream.
type outages struct {
	gaps, slo Outages
	found     []outage.Gap // what the meter returned
	stream    *probeStream // nil if the requests of an imported history stand in for probes
	// How long before its cause an outage may appear to start. A gap starts near the last
	// success, or earlier if a fault stops probes that are in flight. A probe that missed the
	// deadline may have been due a whole deadline earlier, and after the probes of nodes that were already down.
	gapSlack, sloSlack time.Duration
	latency            time.Duration // the usual time from the due time of a good probe to its response
}

// Probes holds the outages of all streams. Each list has one entry per shard, and the worst shard
// counts. Those of the cluster, of reads and of writes include what only the workload saw.
type Probes struct {
	cluster []outages
	nodes   [][]outages // by node, in the order of Facts.Nodes: see [trial.nodeOutages]

	reads, writes []outages // the cluster's outages as seen by read probes and by write probes

	application outages // see [trial.application]
	// alone is what the probes of a sharded system saw, which tells the shards apart. It is nil for any other system.
	alone *Probes

	trial *record.Trial

	labels []LabelOut // of a request log

	blind *outage.BlindSpots
}

// probes measures the outages of the cluster, of each node, and of reads and writes.
func (t *trial) probes() Probes {
	if record.UsesTraffic(&t.Facts) {
		return t.trafficOutages()
	}
	schedule := shard.Schedule(&t.Facts)
	shards := max(1, schedule.Shards)
	nodes := t.nodeOutages(schedule)
	isolated := t.isolatedShards(nodes)
	all, allReads, allWrites := t.successesByKind()
	cluster := t.measure(streamSet{
		cadence: schedule.Cluster(), groups: 1, shards: shards, isolated: isolated, alternates: t.probesAlternate(),
		groupOf: func(*bench.Sample) int { return 0 }, others: []successes{all},
	})
	const reads, writes = 0, 1
	byKind := t.measure(streamSet{
		cadence: schedule.Kind(), groups: 2, shards: shards, whole: cluster[0], isolated: isolated,
		others: []successes{reads: allReads, writes: allWrites},
		groupOf: func(s *bench.Sample) int {
			if record.ChangesNothing(s) {
				return reads
			}
			return writes
		},
	})
	p := Probes{cluster: cluster[0], nodes: nodes, reads: byKind[reads], writes: byKind[writes]}
	if t.Kind().IsWatch() && !p.writes[0].gaps.Measured {
		p.reads = p.cluster // a read-only watch sends no writes, so every probe is a read
	}
	return p
}

// probesAlternate reports whether the trial has probes of both kinds, which a read-only watch does not.
func (t *trial) probesAlternate() bool {
	var reads, writes bool
	for s := range t.Probes.All {
		isRead := record.ChangesNothing(s)
		reads = reads || isRead
		writes = writes || !isRead
		if reads && writes {
			return true
		}
	}
	return false
}

// A streamSet divides the probes into groups, such as one per node, and each group by shard.
type streamSet struct {
	cadence        outage.Cadence
	groups, shards int
	groupOf        func(*bench.Sample) int
	whole          []outages // by shard, the full outages, if they are also outages of each group
	isolated       isolations
	alternates     bool        // see [probeStream]
	others         []successes // by group, or nil
}

// measure returns the outages by group and shard. It includes the probes of the warm-up, because
// an outage may have started before the measured period.
func (t *trial) measure(set streamSet) [][]outages {
	out := make([][]outages, set.groups)
	for group := range out {
		ofGroup := t.Probes.Where(func(s *bench.Sample) bool { return set.groupOf(s) == group })
		for owner := range set.shards {
			probes := ofGroup
			if set.shards > 1 {
				probes = ofGroup.Where(func(s *bench.Sample) bool { return shard.OfProbe(s.Key) == owner })
			}
			st := t.newStream(set.cadence, probes, func(s *bench.Sample) bool { return t.lost(s) || set.isolated.cover(owner, s) })
			st.alternates = set.alternates
			if set.others != nil {
				st.others = set.others[group]
			}
			var whole []outage.Gap
			if set.whole != nil {
				whole = set.whole[owner].found
			}
			out[group] = append(out[group], t.outages(st, whole))
		}
	}
	return out
}

// dueIn yields the results of the probes that were due in [from, to), in that order.
func (st *probeStream) dueIn(from, to time.Duration) iter.Seq[probeResult] {
	return func(yield func(probeResult) bool) {
		st.probes.DueIn(from, to).All(func(s *bench.Sample) bool { return yield(st.resultOf(s)) })
	}
}

func (st *probeStream) resultOf(s *bench.Sample) probeResult {
	discounted := st.discounted(s)
	p := probeResult{due: s.Due, lag: s.Sent - s.Due, done: s.Done, outcome: unfinished.ProbeOutcome(s), good: s.Good(st.deadline) && !discounted}
	owner := 0
	if st.sharded {
		owner = shard.OfProbe(s.Key)
	}
	if !st.anyInstance {
		p.series = outage.SeriesOf(int(s.Node), owner, bench.KindWrites(s.Kind))
	}
	switch {
	case p.outcome == outage.Unsent:
		p.lag, p.done = 0, s.Due
	case p.outcome == outage.Succeeded && discounted:
		p.outcome = outage.Failed
	case p.outcome == outage.Canceled && !st.existing: // the trial ended early, because a fault had swallowed the probe
		p.outcome = outage.Failed
	}
	return p
}

// latencySpread is how much the latency of the good probes varied in [0, until), from the lowest to the p99.
// A fault also stops the probes in flight, so an outage can appear to start this much earlier than its cause.
func (st *probeStream) latencySpread(until time.Duration) time.Duration {
	latencies := make([]time.Duration, 0, st.probes.Len())
	for p := range st.dueIn(0, until) {
		if p.good && p.done < until {
			latencies = append(latencies, p.done-p.due-p.lag)
		}
	}
	if len(latencies) == 0 {
		return 0
	}
	radixsort.Times(latencies)
	return latencies[stats.Rank(0.99, len(latencies))-1] - latencies[0]
}

// firstResponse returns the first successful response after a time to a probe that was due at or after another.
func (st *probeStream) firstResponse(dueFrom, after time.Duration) time.Duration {
	first := bench.Never
	for p := range st.dueIn(dueFrom, bench.Never) {
		if p.due >= first {
			break
		}
		if p.outcome == outage.Succeeded && p.done > after {
			first = min(first, p.done)
		}
	}
	return first
}

// inSendOrder returns the probes as they were known at end. Nines may have canceled those in flight then.
func (st *probeStream) inSendOrder(end time.Duration) iter.Seq[outage.Probe] {
	return func(yield func(outage.Probe) bool) {
		// They are sorted in batches. No later probe was sent before the current one was due, apart from st.leastLag.
		batch := make([]outage.Probe, 0, 256)
		flush := func(until time.Duration) bool {
			slices.SortStableFunc(batch, func(a, b outage.Probe) int { return cmp.Compare(a.Sent, b.Sent) })
			n := 0
			for ; n < len(batch) && batch[n].Sent <= until; n++ {
				if !yield(batch[n]) {
					return false
				}
			}
			batch = slices.Delete(batch, 0, n)
			batch = slices.Grow(batch, len(batch))
			return true
		}
		for p := range st.dueIn(-bench.Never, bench.Never) {
			if len(batch) == cap(batch) && !flush(p.due+st.leastLag) {
				return
			}
			if p.done > end && p.done != bench.Never {
				p.outcome = outage.InFlight
			}
			batch = append(batch, outage.Probe{Sent: p.due + p.lag, Done: p.done, Outcome: p.outcome, Series: p.series})
		}
		flush(bench.Never)
	}
}
