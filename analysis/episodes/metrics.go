package episodes

import (
	"encoding/json/jsontext"

	"nines/analysis/internal/number"
)

// Figures has one T for each metric of an episode: either the value of one episode, or the distribution
// over many. Times are in milliseconds.
type Figures[T any] struct {
	// Detect is the time until a new leader was elected. An episode without a new leader has no value,
	// because none was needed. If the service was still down when such an episode ended, the value is
	// censored there.
	Detect T `json:"detect_ms"`
	// Out is the total time in which no request succeeded, from injection to the next fault or the end of
	// the trial. In a sharded system, it is the downtime of the worst shard.
	Out T `json:"out_ms"`
	// OutSLO is like Out, but counts only probes that met the deadline as successful.
	OutSLO T `json:"out_slo_ms"`
	// OutReads and OutWrites are like Out, for read probes and write probes separately.
	OutReads  T `json:"out_reads_ms"`
	OutWrites T `json:"out_writes_ms"`
	// OutApplication is the total time in which no workload operation succeeded through the
	// application's route, such as a proxy. It has no value if clients connect to the nodes directly.
	OutApplication T `json:"out_application_ms"`
	// OutHit and OutOthers are the downtime of the worst node among those that the fault hit, and among
	// the others. They include full outages, and have no value if there is no such node.
	OutHit    T `json:"out_hit_ms"`
	OutOthers T `json:"out_others_ms"`
	// OnInject and OnHeal are the longest outages that started before and after healing.
	OnInject T `json:"on_inject_ms"`
	OnHeal   T `json:"on_heal_ms"`
	// Partial is the total time in which some nodes were unavailable and others were not.
	Partial T `json:"partial_ms"`
	// PartialInject and PartialHeal are the parts of Partial that started before and after healing.
	PartialInject T `json:"partial_inject_ms"`
	PartialHeal   T `json:"partial_heal_ms"`
	// Back95 is the time from injection until goodput was back at 95% of its baseline. Back95Heal is the
	// same from healing.
	Back95     T `json:"back95_ms"`
	Back95Heal T `json:"back95_heal_ms"`
	// LostOps is the goodput deficit until recovery, in operations.
	LostOps T `json:"lost_ops"`
	// Lasting is the fraction of the load that was no longer served after recovery. It is 0 if the loss
	// is within the baseline's noise.
	Lasting T `json:"lasting_share"`
	// InDoubt is the longest time for which a participant in atomic commit was in doubt.
	InDoubt T `json:"in_doubt_ms"`
	// LostWrites counts acknowledged writes that were missing at the end, and MissedReads the reads that
	// missed one: see [analysis.Writes]. They have values only if probes wrote each key once.
	LostWrites  T `json:"lost_writes"`
	MissedReads T `json:"missed_reads"`
	// Noticed, Detect and FirstWrite are the phases of a failover, measured from injection. AllServe is
	// the last phase, measured from healing. See [downtime.Failover].
	Noticed    T `json:"noticed_ms"`
	FirstWrite T `json:"first_write_ms"`
	AllServe   T `json:"all_serve_ms"`
}

// all returns the metrics in the order of [Measures].
func (f *Figures[T]) all() []*T {
	return []*T{
		&f.Detect, &f.Out, &f.OutSLO, &f.OutReads, &f.OutWrites, &f.OutApplication, &f.OutHit, &f.OutOthers, &f.OnInject, &f.OnHeal,
		&f.Partial, &f.PartialInject, &f.PartialHeal, &f.Back95, &f.Back95Heal, &f.LostOps, &f.Lasting, &f.InDoubt,
		&f.Noticed, &f.FirstWrite, &f.AllServe,
		&f.LostWrites, &f.MissedReads,
	}
}

// A Bound is the value of a metric in one episode. It is NaN if there is none, and a lower bound if it
// is censored.
type Bound struct {
	Value    float64 `json:"value"`
	Censored bool    `json:"censored,omitempty"`
}

// MarshalJSONTo writes missing values as null.
func (b Bound) MarshalJSONTo(out *jsontext.Encoder) error {
	type fields Bound
	return number.Encode(out, fields(b))
}

// UnmarshalJSONFrom reads what MarshalJSONTo writes.
func (b *Bound) UnmarshalJSONFrom(in *jsontext.Decoder) error {
	type fields Bound
	return number.Decode(in, (*fields)(b))
}
