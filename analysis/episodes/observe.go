package episodes

import (
	"cmp"
	"math"
	"slices"
	"time"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/record"
	"nines/results"
	"nines/results/measure/nodestate"
	"nines/results/measure/quorum"
	"nines/results/measure/shard"
)

// An Observation holds the results of one episode.
type Observation struct {
	Trial   string           `json:"trial"`
	Label   string           `json:"label"`   // the system's label in the trial
	Started time.Time        `json:"started"` // start of the trial
	Step    int              `json:"step"`
	At      analysis.MS      `json:"at_ms"` // time of injection, since the base instant
	Valid   bool             `json:"valid"` // the trial passed all validity checks
	Verdict analysis.Verdict `json:"verdict"`
	// Bit is set if the injection demonstrably had an effect. Other observations are excluded from the
	// metrics.
	Bit bool `json:"bit"`
	// Unready is set if an earlier fault still had an effect: it was active, the service was down, or a
	// node had not caught up.
	Unready    bool        `json:"unready,omitempty"`
	Resolution analysis.MS `json:"resolution_ms"` // resolution of outage lengths; NaN without probes
	// Asked is the polling interval by which a change of the leader may have been seen late: see [downtime.Failover].
	Asked   analysis.MS      `json:"asked_ms"`
	Outcome downtime.Outcome `json:"outcome"`
	// LostWorkloadWrites is the part of the lost writes that are not probes.
	LostWorkloadWrites int `json:"lost_workload_writes,omitempty"`
	// Unobserved is the further downtime that time in which the service was not observed may hide.
	Unobserved analysis.MS `json:"unobserved_ms,omitempty"`
	// Shared is the longest full outage that counts for a later fault, for as long as this one was still active.
	Shared analysis.MS `json:"shared_ms,omitempty"`
	// Routed is set if one sender sent all probes, instead of one for each node.
	Routed bool `json:"routed,omitempty"`
	// Layout is set if the shards are groups of nodes.
	Layout *shard.Layout `json:"shard_layout,omitempty"`
	// Quorum is the system's quorum, if known, and Effect is that of the [analysis.Episode].
	Quorum quorum.Rule          `json:"quorum,omitzero"`
	Effect *nodestate.Remainder `json:"effect,omitempty"`
	// ValidMetrics names the metrics of an invalid trial that no failed check could have changed, separated by
	// semicolons.
	ValidMetrics string `json:"valid_metrics,omitempty"`
	// Metrics has those of the [recorded] metrics that the episode has a value of.
	Metrics map[metric.ID]Bound `json:",embed"`
}

// Value returns the episode's value of a metric.
func (o *Observation) Value(id metric.ID) Bound {
	if b, ok := o.Metrics[id]; ok {
		return b
	}
	return Bound{Value: math.NaN()}
}

// recorded returns the metrics of episodes.json: the harm that one injection did.
func recorded() []metric.Metric {
	return slices.DeleteFunc(metric.All(), func(m metric.Metric) bool { return m.Episode == nil || m.TrialFirst || m.Better != results.Less })
}

// Keyed is an observation with the key of its group.
type Keyed struct {
	Key
	Observation
}

// Observe extracts the episodes from trial summaries. It skips unsupported faults (n/a) and trials that
// calibrate the checkers.
func Observe(summaries []analysis.Summary) []Keyed {
	var out []Keyed
	metrics := recorded()
	for i := range summaries {
		for _, e := range metric.EpisodesOf(&summaries[i]) {
			out = append(out, Keyed{keyOf(e.Trial, e.Episode), observe(&e, metrics)})
		}
	}
	return out
}

func observe(e *metric.Episode, metrics []metric.Metric) Observation {
	s := e.Trial
	o := Observation{
		Trial: s.Facts.Trial, Label: s.Facts.System, Started: s.Facts.Started, Step: e.Step, At: e.Start,
		Valid: s.Valid, Verdict: s.Verdict, Bit: e.Effective(), Unready: e.Unsettled,
		Resolution: analysis.MS(math.NaN()), Outcome: e.Outcome, Unobserved: e.Unobserved, Routed: s.Facts.Routed, Layout: shard.LayoutOf(&s.Facts),
		Quorum: record.QuorumOf(&s.Facts), Effect: e.Effect, Metrics: map[metric.ID]Bound{},
	}
	if s.Gaps.Measured {
		o.Resolution = s.Gaps.Resolution
	}
	if e.Failover != nil {
		o.Asked = e.Failover.Asked
	}
	if e.Writes != nil {
		o.LostWorkloadWrites = e.Writes.Workload
	}
	o.Shared = downtime.SharedIn(&s.Gaps, e.Episode, &s.Facts).Length
	for i := range s.ByShard {
		o.Shared = max(o.Shared, downtime.SharedIn(&s.ByShard[i].Gaps, e.Episode, &s.Facts).Length)
	}
	for _, m := range metrics {
		if x := m.Episode(e); x.Present() {
			o.Metrics[m.ID] = Bound{x.Estimate, x.Censored}
		}
	}
	o.ValidMetrics = validMetrics(e, metrics, &o)
	return o
}

// compare orders observations by system, trial and time.
func (o *Observation) compare(p *Observation) int {
	return cmp.Or(cmp.Compare(o.Label, p.Label), cmp.Compare(o.Trial, p.Trial), o.Started.Compare(p.Started),
		cmp.Compare(o.At, p.At), cmp.Compare(o.Step, p.Step))
}

func sortObservations(list []Observation) {
	slices.SortStableFunc(list, func(a, b Observation) int { return a.compare(&b) })
}
