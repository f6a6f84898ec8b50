package explore

import (
	"slices"
	"sync"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/results"
	"nines/workloads/election"
)

// workloadProgress finds the periods in which probes were acknowledged, but no write of the workload was.
type workloadProgress struct {
	in      *analysis.Input
	outages func() []analysis.Outage // the trial's write outages, which cost a whole analysis
}

func newWorkloadProgress(in *analysis.Input) workloadProgress {
	return workloadProgress{in, sync.OnceValue(func() []analysis.Outage {
		for _, k := range analysis.Analyze(*in, analysis.Options{}).ByKind {
			if k.Kind == bench.Write.String() {
				return k.Gaps.List
			}
		}
		return nil
	})}
}

// stalledIn returns a symptom if an outage of the workload's writes covers the last timeout of a period. quorum has the
// healthy and connected nodes, or is nil if they were too few.
func (w workloadProgress) stalledIn(c *stablePeriod, timeout time.Duration, quorum []string) *Symptom {
	timeout = max(timeout, timeWithoutHolder(&w.in.Facts))
	from := c.to - timeout
	givesUpSooner := w.in.Facts.AttemptTimeout > 0 // such clients fail on a correct system that is only slow
	mayLackHolder := from < c.from || len(c.absent) >= election.Count
	if quorum == nil || mayLackHolder || givesUpSooner || !w.mayBeStalled(from, c.to, quorum) {
		return nil
	}
	covers := func(o analysis.Outage) bool {
		start, end := int64(o.Start), int64(o.Start+o.Length)+1 // in whole milliseconds, rounded outward
		return o.WorkloadOnly > 0 && start <= from.Milliseconds() && c.to.Milliseconds() <= end
	}
	if !slices.ContainsFunc(w.outages(), covers) {
		return nil
	}
	return c.stalled("the probes succeeded, but "+c.noWrite(" for the workload", timeout), quorum)
}

// timeWithoutHolder returns how long a correct system may leave the workload leader-election without a holder after a
// fault, or 0 for other workloads. A lease that had nearly expired starts again when a new leader has been elected.
func timeWithoutHolder(f *results.Facts) time.Duration {
	if f.Object != bench.Election {
		return 0
	}
	return 2*f.Lease + 4*f.Election
}

// mayBeStalled reports whether some nodes left enough requests unacknowledged that may have been writes, and no node
// acknowledged a plain write. It saves the analysis of most trials.
func (w workloadProgress) mayBeStalled(from, to time.Duration, nodes []string) bool {
	facts := &w.in.Facts
	unacknowledged := 0
	for i := range w.in.Samples {
		s := &w.in.Samples[i]
		if s.Class != bench.Main || s.Kind == bench.Read {
			continue
		}
		acknowledged := s.Outcome == bench.OK && s.Done < to
		if acknowledged && s.Done >= from && s.Kind == bench.Write {
			return false
		}
		sentToThem := facts.Routed || facts.Route != "" || int(s.Node) < len(facts.Nodes) && slices.Contains(nodes, facts.Nodes[s.Node])
		if !acknowledged && s.Sent >= from && s.Sent < to && sentToThem {
			unacknowledged++
		}
	}
	return unacknowledged >= enoughWrites
}
