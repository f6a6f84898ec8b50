// Package downtime answers how long a system was down: the outages of the cluster, of each node and of each kind of
// operation, and the [Episode] of each fault from its injection to the recovery.
//
// # Outages of the workload
//
// docs/measurement.md states the rule. An outage of the workload needs enough requests that failed, or took 100 ms
// longer than usual:
//
//   - Chance must explain them with a probability below one in a billion, given the failures just before and after.
//     That takes 7 requests in a healthy service, and 30 if half of all requests fail anyway. In a closed loop, two
//     waiting sessions are enough.
//   - A request does not count if its node failed or delayed its own probes while another node did not. A client that
//     is pinned to a dead node therefore makes no outage, and neither does a route that is slow to leave one.
//   - If they all succeed in the end, the pause must also exceed three times their usual latency, because conflicting
//     requests complete in batches. In a closed loop, or if the probes waited too, the latency just before or after the
//     pause counts.
//   - An abort counts as a response, except after a fault that can interrupt a transaction. Even then, the outage must
//     last three times as long as contention had kept all transactions from committing before the first fault.
//
// The workload's ordinary pause excludes the time in which it is idle, and does not excuse a run of errors. A trial of
// over four million operations uses a random sample of its workload.
//
// In a leader election, an outage of the guarded writes is a full outage, but no read outage. In a sharded system,
// outages of the workload add to the downtime of the worst shard. The results by shard and by node are those of the
// probes alone.
//
// # Episodes
//
// A fault also stops the probes in flight, so an outage that appears to begin just before a fault belongs to it.
//
// The time until a new leader is a lower bound if the polls could not observe the election. With shards, it is that of
// the shard which the fault hit, or of the last to resume writes if it hit several.
//
// A fault that stops no node and cuts no link can cause a late outage. If writes were first served for longer than that
// outage lasted, the time until the first write ends at the first successful write, and not with that outage.
//
// The outcome of an episode counts a leader that wins again as a re-election.
//
// A system has recovered from a fault if no shard is in an outage when the healing begins. After three or more outages,
// the time since the last one must also exceed every interval between them. Regular pauses between batches of responses
// are slowness, if every request got a response and no leader was elected.
//
// # Nodes
//
// If one client routes the probes to their shards, a node is down while it fails its status polls. Any other node is
// down while its probes to all shards fail and another node serves.
package downtime

import (
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/internal/measurement/outage"
)

// Result holds the metrics of one trial. The fields are those of the same name in analysis.Summary.
type Result struct {
	Gaps        Outages
	SLO         Outages
	ByNode      []NodeOut
	ByShard     []ShardOut
	ByLabel     []LabelOut
	Application *Outages
	Episodes    []Episode // without their losses and impacts
	InDoubt     InDoubt
}

// A Stream holds the outages that some of the probes saw.
type Stream struct{ Gaps, SLO Outages }

// NotProbed returns the stream of a kind of operation that no probe uses.
func NotProbed() Stream { return Stream{Gaps: notMeasured, SLO: notMeasured} }

type trial struct {
	*record.Load
	blind     *outage.BlindSpots
	lost      func(*bench.Sample) bool // only while the probes are measured
	settledAt time.Duration            // start of the baseline, which lasts until the first fault
}

// Measure finds the outages in a trial's probes and in its workload. A probe for which lost returns true was acknowledged, but does not
// count as service.
func Measure(load *record.Load, lost func(*bench.Sample) bool) Probes {
	t := &trial{Load: load, lost: lost}
	t.blind = t.blindSpots()
	p := t.probes()
	p.blind = t.blind
	p.trial = load.Trial
	p.application = t.application()
	if len(p.cluster) > 1 {
		p.alone = &Probes{cluster: slices.Clone(p.cluster), reads: slices.Clone(p.reads), writes: slices.Clone(p.writes), nodes: p.nodes, trial: p.trial}
		includeGapsInSLO(p.alone.cluster, p.alone.reads, p.alone.writes)
	}
	t.addWorkload(&p)
	includeGapsInSLO(p.cluster, p.reads, p.writes)
	includeGapsInSLO(p.nodes...)
	return p
}

// Of summarizes the outages of a trial and of each fault. Recovery is measured against the time from settledAt to
// the first fault.
func Of(load *record.Load, p Probes, settledAt time.Duration) Result {
	t := &trial{Load: load, blind: p.blind, settledAt: settledAt}
	cluster := p.ofSystem(p.cluster)
	r := Result{
		Gaps:     cluster.Gaps,
		SLO:      cluster.SLO,
		ByNode:   p.byNode(t.Facts.Nodes),
		ByShard:  p.ofShards().byShard(),
		ByLabel:  p.labels,
		Episodes: t.episodes(p),
		InDoubt:  t.inDoubt(t.doubts()),
	}
	if p.application.gaps.Measured {
		r.Application = &p.application.gaps
	}
	return r
}

// Resolution returns the spacing of the probes, or 0 if there are too few.
func (p Probes) Resolution() time.Duration { return number.Duration(p.cluster[0].gaps.Resolution) }

// ByKind returns the outages of reads and of writes.
func (p Probes) ByKind() map[bench.Kind]Stream {
	return map[bench.Kind]Stream{
		bench.Read:  p.ofSystem(p.reads),
		bench.Write: p.ofSystem(p.writes),
	}
}

// InOutage reports whether a request was due during an outage of its node, its shard or its kind, or whether that
// cannot be ruled out.
func (p Probes) InOutage(s *bench.Sample) bool {
	if int(s.Node) >= len(p.trial.Facts.Nodes) {
		return true
	}
	i, known := p.trial.ShardOf(s)
	if !known || i >= len(p.cluster) {
		return true
	}
	kind := p.writes
	if s.Kind == bench.Read {
		kind = p.reads
	}
	nodeDown := p.nodes != nil && p.nodes[s.Node][0].gaps.covers(s.Due)
	return p.cluster[i].gaps.covers(s.Due) || kind[i].gaps.covers(s.Due) || nodeDown
}
