package threshold

import (
	"fmt"
	"math"
	"slices"

	"nines/analysis/internal/metric"
	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/faultexpr"
)

// checkMeasured returns an error if the planned trial will not measure the term's metric.
func (c *Threshold) checkMeasured(t *Term, p *PlannedTrial) error {
	m, f := &t.Metric, &p.Facts
	name := m.ID.Short()
	if m.WithheldIn(f) {
		return fmt.Errorf("%s is not reported for trials that share the machine: use --jobs 1", name)
	}
	for _, r := range slices.Concat(p.loadRequirements(), p.systemRequirements()) {
		if m.Needs(r.need) && !r.met {
			return fmt.Errorf("%s is %s", name, r.otherwise)
		}
	}
	needsInjections := t.PerInjection && m.Trial == nil
	switch {
	case needsInjections && len(p.Faults) == 0 && !p.Marks:
		return fmt.Errorf("%s is measured per fault injection, and %s has no faults", name, f.System)
	case m.Needs(metric.Operation) && !p.schedules("restart", "replace"):
		return fmt.Errorf("%s is measured only for a rolling restart or a replacement, and %s has neither", name, f.System)
	case 0 < f.Duration && f.Duration < m.Window:
		return fmt.Errorf("%s needs a measured period of %s, and this one is %s: raise --duration", name, humanize.Span(m.Window), humanize.Span(f.Duration))
	}
	return c.checkLoad(t, p)
}

// checkLoad returns an error if a constant load is too light for the threshold.
func (c *Threshold) checkLoad(t *Term, p *PlannedTrial) error {
	m := &t.Metric
	rate, seconds := p.Facts.Rate, p.Facts.Duration.Seconds()
	if rate == 0 || seconds == 0 {
		return nil
	}
	// Random arrivals exceed their rate by chance, but not by five standard deviations.
	highestRate := 1.05*rate + 5*math.Sqrt(rate/seconds)
	setsMinimumRate := m.Unit == metric.PerSecond && c.constant() && !c.Op.upper()
	if setsMinimumRate && c.Amount > highestRate {
		return fmt.Errorf("it can never hold, because only %s operations per second are offered: raise --rate, or lower the bound", digits(rate))
	}
	// An injection has every percentile, because the worst faults leave the fewest successes.
	if needed := m.MinRequests(); !t.PerInjection && highestRate*seconds < float64(needed) {
		return fmt.Errorf("%s needs %d requests in a trial, and there will be about %.0f: raise --rate or --duration, or use a lower percentile",
			m.ID.Short(), needed, rate*seconds)
	}
	return nil
}

// schedules reports whether one of the trial's faults has a call with one of the names.
func (p *PlannedTrial) schedules(names ...string) bool {
	return slices.ContainsFunc(p.Faults, func(f string) bool { return faultexpr.HasKind(f, names...) })
}

// A requirement says whether a planned trial may meet a need of some metrics.
type requirement struct {
	need      metric.Need
	met       bool
	otherwise string // continues "METRIC is"
}

func (p *PlannedTrial) loadRequirements() []requirement {
	f := &p.Facts
	kind := results.KindOf(f)
	command := "run"
	writeOnce := "probes write each key once: set probes.once to true (--set probes.once=true)"
	if p.Marks {
		command = "watch"
		writeOnce = "each key is written once: add --lost"
	}
	probed := f.Probe > 0 || kind.OutagesFromWorkload()
	const noProbes = "measured by probes, which are off: set probes.rate above 0"
	return []requirement{
		{metric.Broker, kind.UsesBroker(), "measured only by the workload messages"},
		{metric.Election, kind.ElectsHolder(), "measured only by the workload leader-election"},
		{metric.Watchers, kind.HasWatchers(), "measured only by the workload watchers"},
		{metric.Deliveries, kind.UsesBroker() || kind.HasWatchers(), "measured only by the workloads messages and watchers"},
		{metric.Writes | metric.UniqueWrites | metric.WorkloadWrites, !p.ReadOnly,
			"not measured, because this " + command + " sends no writes: " + adviceWithoutWrites},
		{metric.WorkloadReads, !p.NoReads, "not measured, because the workload has no reads outside transactions: use latency_p99 or the like"},
		{metric.WorkloadWrites, !p.NoWrites, "not measured, because the workload has no writes outside transactions: use latency_p99 or the like"},
		{metric.Probes, probed, noProbes},
		{metric.KeyedApplication, kind.HasApplication() && f.Application.Keyed, "measured only for an application whose write and read carry {{.Key}} and {{.Value}}"},
		// A broker needs no probes for this, because every message is unique.
		{metric.UniqueWrites, probed || kind.UsesBroker(), noProbes},
		{metric.UniqueWrites, f.Once || kind.UsesBroker(), "measured only if " + writeOnce},
	}
}

// systemRequirements returns nil if the plan does not describe the system.
func (p *PlannedTrial) systemRequirements() []requirement {
	f := &p.Facts
	if f.Adapter == "" {
		return nil
	}
	kind := results.KindOf(f)
	// The shards and the guarantees of an existing cluster are known only after connecting to it.
	existing := kind.OnExistingCluster() || kind.IsWatch()
	mayBeSharded := existing || f.Guarantees.Partitioned || len(f.Shards) > 0
	mayReadStale := existing || f.Guarantees.Reads != "linearizable"
	readsKeys := !f.Txns && !kind.UsesBroker()
	unreplicatedShards := kind.InProcess() && f.Guarantees.Partitioned && len(f.Shards) == 0
	// An endpoint may stand for several nodes.
	oneNode := !existing && len(f.Nodes) == 1
	leaderless := f.Guarantees.Leaderless && !existing || unreplicatedShards
	notThis := ", so not for " + f.System + ": select other systems, or use another metric"
	return []requirement{
		{metric.Transactions, metric.Transactional(f), "measured only by transactions on accounts or lists, as in the workload bank: use error_rate or throughput"},
		{metric.AtomicCommit, mayBeSharded, "measured only for atomic commit across shards" + notThis},
		{metric.Leader, !leaderless, "measured only for a system with a leader" + notThis},
		{metric.Replicas, !unreplicatedShards && !oneNode, "measured only for a system with replicas" + notThis},
		{metric.SeveralNodes, !oneNode, "measured only for a system with several nodes" + notThis},
		{metric.WeakReads, mayReadStale && readsKeys, "measured only for reads of single keys that need not be linearizable: use 'verdict = ok'"},
		{metric.Route, f.Route != "", "measured only with an application, or for a system with a route such as a proxy" + notThis},
		{metric.RealTime, !f.Virtual, "not measured in virtual time: use --time real"},
		{metric.CPUModel, f.CPUModel != nil, "measured only if CPU time is modeled: set time: virtual and cpu.model: go-tcp"},
		{metric.ServerProcesses, !existing && !kind.InProcess(), "measured only for server processes that nines starts" + notThis},
		{metric.Counters, kind.InProcess(), "measured only for nodes that run inside nines" + notThis},
		{metric.StartedCluster, !existing, "measured only for nodes that nines starts" + notThis},
		{metric.ExistingCluster, existing, "measured only for an existing cluster: use write_downtime"},
	}
}
