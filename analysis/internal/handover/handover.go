// Package handover describes who held the lock of an election: how often the holder changed, whether that was
// necessary, and for how long there were two. The time without a working holder is the trial's write downtime.
package handover

import (
	"cmp"
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/faultrecord"
	"nines/results/measure/outage"
)

// Holders describes the changes of the holder in a trial or an episode.
type Holders struct {
	Handovers int `json:"handovers"`
	// Needless counts those at which the holder was running and connected. It is nil for a history without its faults.
	Needless *int      `json:"needless,omitempty"`
	Overlap  number.MS `json:"overlap_ms"` // time in which several contenders believed that they held the lock
}

// A Record is what happened to the lock of a trial.
type Record struct {
	beliefs       []bench.Belief
	faults        []bench.FaultPart // those that hit a contender
	handovers     []handover
	overlaps      []outage.Outage
	faultsUnknown bool
}

type handover struct {
	at       time.Duration
	needless bool
}

// Of returns the record of a trial, or nil unless its workload is an election.
func Of(t *record.Trial) *Record {
	if !t.Kind().ElectsHolder() {
		return nil
	}
	var faults []bench.FaultPart
	for i := range t.Spans {
		for _, p := range faultrecord.Parts(&t.Spans[i].Interval) {
			if p.ContenderEffect != "" {
				faults = append(faults, p)
			}
		}
	}
	r := newRecord(bench.Beliefs(t.BeliefSamples()), faults)
	r.faultsUnknown = t.Kind().IsImported() && len(t.Spans) == 0
	return r
}

func newRecord(beliefs []bench.Belief, faults []bench.FaultPart) *Record {
	r := &Record{beliefs: beliefs, faults: faults}
	var holder bench.Belief // the latest tenure, from its first belief until the end of its last
	believedUntil := -bench.Never
	for i, b := range beliefs {
		if b.From < believedUntil {
			r.overlaps = outage.Merge(r.overlaps, outage.Outage{From: b.From, To: min(b.To, believedUntil)})
		}
		believedUntil = max(believedUntil, b.To)
		sameTenure := b.Token == holder.Token && b.Contender == holder.Contender
		deposedAlready := b.Token < holder.Token && b.From < holder.To // it learned of its election only after losing its lease
		switch {
		case i == 0:
			holder = b
		case sameTenure:
			holder.To = b.To
		case !deposedAlready:
			r.handovers = append(r.handovers, handover{at: b.From, needless: !r.disabled(holder, b.From)})
			holder = b
		}
	}
	return r
}

// disabled reports whether a holder could not have worked at some time. A crash ends its tenure for good.
func (r *Record) disabled(holder bench.Belief, at time.Duration) bool {
	return slices.ContainsFunc(r.faults, func(p bench.FaultPart) bool {
		return hit(&p, holder, at) && (p.ContenderEffect == bench.EffectStopped || at <= p.To)
	})
}

// hit reports whether a fault acted on a holder before some time. A fault that was imported does not name its contender.
func hit(p *bench.FaultPart, holder bench.Belief, before time.Duration) bool {
	if p.Contender == "" {
		return holder.From <= p.From && p.From < before
	}
	// An injection that finds no holder waits for one, so it can begin before the tenure that it hits.
	return p.Contender == bench.ContenderName(holder.Contender) && holder.From <= p.To && p.From < before
}

// In returns what happened in a period.
func (r *Record) In(from, to time.Duration) *Holders {
	h := &Holders{Overlap: number.Millis(outage.Overlap(r.overlaps, outage.Outage{From: from, To: to}))}
	needless := 0
	for _, x := range r.handovers {
		if x.at < from || x.at >= to {
			continue
		}
		h.Handovers++
		if x.needless {
			needless++
		}
	}
	if !r.faultsUnknown {
		h.Needless = &needless
	}
	return h
}

// A Belief is a period in which a contender believed that it held the lock.
type Belief struct {
	Contender string    `json:"contender"`
	Token     uint64    `json:"token"`
	From      number.MS `json:"from_ms"`
	To        number.MS `json:"to_ms"`
}

// Beliefs returns the parts of the beliefs that lie in the measured period, by contender and then by time.
func (r *Record) Beliefs(end time.Duration) (all []Belief) {
	for _, b := range r.beliefs {
		if from, to := max(b.From, 0), min(b.To, end); from < to {
			all = append(all, Belief{bench.ContenderName(b.Contender), uint64(b.Token), number.Millis(from), number.Millis(to)})
		}
	}
	slices.SortStableFunc(all, func(a, b Belief) int { return cmp.Compare(a.Contender, b.Contender) })
	return all
}
