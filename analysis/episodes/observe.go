package episodes

import (
	"cmp"
	"encoding/json"
	"math"
	"slices"
	"time"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	outages "nines/analysis/internal/downtime"
	"nines/analysis/internal/record"
	"nines/internal/base/quorum"
	"nines/internal/measurement/faulteffect"
	"nines/internal/measurement/shard"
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
	// Asked is the polling interval by which Noticed and Detect may be late: see [downtime.Failover].
	Asked   analysis.MS      `json:"asked_ms"`
	Outcome downtime.Outcome `json:"outcome"` // empty in older files
	// LostWorkloadWrites is the part of LostWrites that are not probes.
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
	Quorum quorum.Rule         `json:"quorum,omitzero"`
	Effect *faulteffect.Effect `json:"effect,omitempty"`
	// ValidMetrics names the metrics of an invalid trial that no failed check could have changed, separated by
	// semicolons.
	ValidMetrics string `json:"valid_metrics,omitempty"`
	Figures[Bound]
}

// UnmarshalJSON sets metrics that are missing from older files to NaN.
func (o *Observation) UnmarshalJSON(data []byte) error {
	type plain Observation
	var p plain
	for _, f := range p.Figures.all() {
		f.Value = math.NaN()
	}
	if err := json.Unmarshal(data, &p); err != nil {
		return err
	}
	*o = Observation(p)
	return nil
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
	for i := range summaries {
		s := &summaries[i]
		if s.Facts.Expect != "" {
			continue
		}
		for j := range s.Episodes {
			if e := &s.Episodes[j]; e.NA == "" {
				o := observe(s, e)
				o.Unready = o.Unready || s.Beside(j) != ""
				o.ValidMetrics = validMetrics(s, e, &o)
				out = append(out, Keyed{keyOf(s, e), o})
			}
		}
	}
	return out
}

func observe(s *analysis.Summary, e *analysis.Episode) Observation {
	o := Observation{
		Trial: s.Facts.Trial, Label: s.Facts.System, Started: s.Facts.Started, Step: e.Step, At: e.Start,
		Valid: s.Valid, Verdict: s.Verdict, Bit: e.Error == "" && e.Evidence != "", Unready: e.Unready || len(e.Behind) > 0,
		Resolution: analysis.MS(math.NaN()), Outcome: e.Outcome, Unobserved: e.Unobserved, Routed: s.Facts.Routed, Layout: shard.LayoutOf(&s.Facts),
		Quorum: record.QuorumOf(&s.Facts), Effect: e.Effect,
	}
	if s.Gaps.Measured {
		o.Resolution = s.Gaps.Resolution
	}
	o.Shared = outages.SharedIn(&s.Gaps, e, &s.Facts).Length
	for i := range s.ByShard {
		o.Shared = max(o.Shared, outages.SharedIn(&s.ByShard[i].Gaps, e, &s.Facts).Length)
	}
	hit, others := nodeDowntime(e)
	gap := func(o analysis.Outage) Bound { return Bound{float64(o.Length), o.Censored} }
	o.Figures = Figures[Bound]{
		Detect: detect(e), Out: totalOf(e.Out), OutSLO: totalOf(e.OutSLO), OutReads: totalOf(e.OutReads), OutWrites: totalOf(e.OutWrites), OutApplication: applicationDowntime(e),
		OutHit: hit, OutOthers: others, OnInject: gap(e.Inject.Gap), OnHeal: gap(e.Heal.Gap),
		Partial:       Bound{float64(e.InjectReach.Partial.Total + e.HealReach.Partial.Total), e.InjectReach.Partial.Censored || e.HealReach.Partial.Censored},
		PartialInject: totalOf(e.InjectReach.Partial), PartialHeal: totalOf(e.HealReach.Partial),
		Back95:     back95(e),
		Back95Heal: Bound{float64(e.HealBack), e.Censored},
		LostOps:    Bound{e.LostOps, e.Censored},
		Lasting:    Bound{Value: lastingLoss(e.Lasting)},
		InDoubt:    Bound{float64(e.InDoubt.Max), e.InDoubt.Censored},
	}
	if e.Until > 0 && e.HealFrom >= e.Until { // healing was not observed within the episode
		o.OnHeal.Value, o.PartialHeal.Value = math.NaN(), math.NaN()
	}
	o.setFailoverPhases(e.Failover)
	if shard.DowntimeInDoubt(&s.Facts) { // a shard that was not probed may have been down for longer
		for _, b := range []*Bound{&o.Out, &o.OutSLO, &o.OutReads, &o.OutWrites, &o.OnInject, &o.OnHeal, &o.FirstWrite} {
			b.Censored = true
		}
	}
	o.LostWrites, o.MissedReads = Bound{Value: math.NaN()}, Bound{Value: math.NaN()}
	if w := e.Writes; w != nil {
		o.LostWrites, o.MissedReads = Bound{float64(w.Lost), w.Unread > 0}, Bound{Value: float64(w.Missed)}
		o.LostWorkloadWrites = w.Workload
	}
	if e.Partial() { // the remaining steps may have cost more
		for _, b := range []*Bound{
			&o.Out, &o.OutSLO, &o.OutReads, &o.OutWrites, &o.OutApplication, &o.OutHit, &o.OutOthers,
			&o.OnInject, &o.Partial, &o.PartialInject, &o.LostOps, &o.LostWrites, &o.MissedReads,
		} {
			b.Censored = b.Censored || !math.IsNaN(b.Value)
		}
	}
	return o
}

func (o *Observation) setFailoverPhases(f *downtime.Failover) {
	o.Noticed, o.FirstWrite, o.AllServe = Bound{Value: math.NaN()}, Bound{Value: math.NaN()}, Bound{Value: math.NaN()}
	if f == nil {
		return
	}
	o.Asked, o.Noticed.Value = f.Asked, float64(f.Noticed)
	o.FirstWrite = Bound{float64(f.Write.After), f.Write.Censored}
	o.AllServe = Bound{float64(f.All.After), f.All.Censored}
}

func totalOf(s analysis.Stretches) Bound { return Bound{float64(s.Total), s.Censored} }

func applicationDowntime(e *analysis.Episode) Bound {
	if e.OutApplication == nil {
		return Bound{Value: math.NaN()}
	}
	return totalOf(*e.OutApplication)
}

// nodeDowntime returns the longest downtime among the nodes that the fault hit, and among the others.
func nodeDowntime(e *analysis.Episode) (hit, others Bound) {
	hit, others = Bound{Value: math.NaN()}, Bound{Value: math.NaN()}
	for i := range e.ByNode {
		n := &e.ByNode[i]
		worst := &others
		if slices.Contains(e.Nodes, n.Node) {
			worst = &hit
		}
		if b := totalOf(n.Out); !(b.Value <= worst.Value) {
			*worst = b
		}
	}
	return hit, others
}

// back95 returns the time until goodput was back at 95% of its baseline. If goodput recovered, but
// dropped again when the fault was healed and never came back, the value extends beyond healing.
func back95(e *analysis.Episode) Bound {
	b := Bound{float64(e.Back95), e.Censored}
	if again := float64(e.HealFrom - e.Start + e.HealBack); e.Censored && e.HealBack > 0 && again > b.Value {
		b.Value = again
	}
	return b
}

// detect returns the time until a new leader was elected. If there was none and the service was still
// down at the end of the episode, the value is censored at the episode's full length. An election
// that the polls could not observe has only a lower bound too.
func detect(e *analysis.Episode) Bound {
	if f := e.Failover; f != nil && f.LeaderAtLeast != nil {
		return Bound{float64(*f.LeaderAtLeast), true}
	}
	if math.IsNaN(float64(e.Detect)) && e.Out.Censored {
		return Bound{float64(e.Until - e.Start), true}
	}
	return Bound{Value: float64(e.Detect)}
}

// lastingLoss returns the lasting loss of goodput, or 0 if it is within the noise.
func lastingLoss(l downtime.Lasting) float64 {
	if math.IsNaN(l.Share) || l.Damaged {
		return 1 - l.Share
	}
	return 0
}

// compare orders observations by system, trial and time.
func (o *Observation) compare(p *Observation) int {
	return cmp.Or(cmp.Compare(o.Label, p.Label), cmp.Compare(o.Trial, p.Trial), o.Started.Compare(p.Started),
		cmp.Compare(o.At, p.At), cmp.Compare(o.Step, p.Step))
}

func sortObservations(list []Observation) {
	slices.SortStableFunc(list, func(a, b Observation) int { return a.compare(&b) })
}
