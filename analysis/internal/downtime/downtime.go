package downtime

import (
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/outage"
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
	Errors      *ErrorTime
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
		Errors:   t.errorTime(0, t.End),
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
