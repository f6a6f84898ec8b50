// Package handover describes who held the lock of an election: how often a holder lost it, whether that was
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
	Handovers int `json:"handovers"` // tenures that ended, whether or not another followed
	// Needless counts those that no fault of the holder explains. It is nil for a history without its faults.
	Needless *int      `json:"needless,omitempty"`
	Overlap  number.MS `json:"overlap_ms"` // time in which several contenders believed that they held the lock
}

// A Record is what happened to the lock of a trial.
type Record struct {
	beliefs       []bench.Belief
	faults        []bench.FaultPart // those that hit a contender
	writes        activity
	handovers     []handover
	overlaps      []outage.Outage
	faultsUnknown bool
}

// A handover is the end of a tenure.
type handover struct {
	at       time.Duration // when the holder stopped for good, or its successor began if that was earlier
	needless bool
}

// activity is what the guarded writes show.
type activity struct {
	lastDue  time.Duration                 // when the application last wanted to write
	lastSent map[bench.Token]time.Duration // of the writes that were not refused
}

func activityOf(t *record.Trial) activity {
	a := activity{lastSent: map[bench.Token]time.Duration{}}
	for s := range t.Each {
		if s.Class != bench.Main || s.Kind != bench.Write {
			continue
		}
		a.lastDue = max(a.lastDue, s.Due)
		if s.Outcome == bench.OK || s.Outcome == bench.Unknown {
			a.lastSent[s.Token()] = max(a.lastSent[s.Token()], s.Sent)
		}
	}
	return a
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
	r := newRecord(bench.Beliefs(t.BeliefSamples()), faults, activityOf(t))
	r.faultsUnknown = t.Kind().IsImported() && len(t.Spans) == 0
	return r
}

func newRecord(beliefs []bench.Belief, faults []bench.FaultPart, writes activity) *Record {
	r := &Record{beliefs: beliefs, faults: faults, writes: writes}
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
			r.endTenure(holder, b.From)
			holder = b
		}
	}
	// A holder that stops after the last write has only been shut down.
	if len(beliefs) > 0 && holder.To < writes.lastDue {
		r.endTenure(holder, bench.Never)
	}
	return r
}

// endTenure records a handover. It belongs to the time at which the lock was lost, however late the successor comes.
//
// It was necessary if a fault hit the holder, which then never worked again. When the holder stopped believing does not
// tell, because a paused one can notice the loss only after the pause.
func (r *Record) endTenure(holder bench.Belief, successor time.Duration) {
	at := min(holder.To, successor)
	workedUntil := min(at, r.writes.lastSent[holder.Token])
	explains := func(p bench.FaultPart) bool {
		return hit(&p, holder, successor) && (p.ContenderEffect == bench.EffectStopped || workedUntil < p.To)
	}
	r.handovers = append(r.handovers, handover{at: at, needless: !slices.ContainsFunc(r.faults, explains)})
}

// hit reports whether a fault acted on a holder before its successor began. A fault that was imported does not name its
// contender, so it must have begun during the tenure.
func hit(p *bench.FaultPart, holder bench.Belief, successor time.Duration) bool {
	if p.Contender == "" {
		return holder.From <= p.From && p.From <= holder.To && p.From < successor
	}
	// An injection that finds no holder waits for one, so it can begin before the tenure that it hits.
	return p.Contender == bench.ContenderName(holder.Contender) && holder.From <= p.To && p.From < successor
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
