package downtime

import (
	"cmp"
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/bench"
	"nines/results/measure/outage"
)

// sloGaps returns the periods without a good probe. As with any outage, a good request of the workload divides them,
// and failures by chance make none.
func (st *probeStream) sloGaps(blind *outage.BlindSpots, end time.Duration) (gaps []outage.Gap) {
	periods := st.periodsWithoutGoodProbe(end)
	if len(periods) == 0 {
		return nil
	}
	var history outage.History
	for p := range st.inSendOrder(end) {
		history.Add(p)
	}
	for _, period := range periods {
		for _, o := range st.betweenGoodRequests(period) {
			for _, part := range blind.Remove(o, st.Period) {
				g := outage.Gap{Outage: part, Lower: max(0, part.Length()-st.Period), Upper: part.Length() + st.Period}
				if history.ByChance(part) {
					g.Verdict = outage.Ordinary
					g.Upper = part.Length()
				}
				gaps = append(gaps, g)
			}
		}
	}
	return gaps
}

// betweenGoodRequests divides a period at the due times of the workload's good requests, and drops the parts in which
// not every node was probed.
func (st *probeStream) betweenGoodRequests(rest outage.Outage) (parts []outage.Outage) {
	whole := rest
	for s := range st.othersIn(whole.From, whole.To) {
		if s.Good(st.deadline) {
			if s.Due-rest.From >= st.Period {
				parts = append(parts, outage.Outage{From: rest.From, To: s.Due})
			}
			rest.From = s.Due
		}
	}
	if rest == whole || rest.Length() >= st.Period {
		parts = append(parts, rest)
	}
	return parts
}

// periodsWithoutGoodProbe returns the maximal periods, by due time, from the first probe that was not good to the next
// that was. They last at least one period (less the rounding of due times), because in a shorter time not every node
// was probed.
func (st *probeStream) periodsWithoutGoodProbe(end time.Duration) []outage.Outage {
	least := st.Period - st.Period/100
	var out []outage.Outage
	var from time.Duration
	down := false
	upAgain := func(at time.Duration) {
		if at-from >= least && at > 0 {
			out = append(out, outage.Outage{From: max(0, from), To: at, Censored: at == end})
		}
		down = false
	}
	lastGood := -bench.Never // of probes that were due at the same time, one good one is enough
	for p := range st.dueIn(-bench.Never, end) {
		switch {
		case p.good:
			lastGood = p.due
			if down {
				upAgain(p.due)
			}
		case !down && p.due > lastGood:
			from = p.due
			down = true
		}
	}
	if down {
		upAgain(end)
	}
	if st.alternates {
		return withoutScheduled(out, st.Period+least)
	}
	return out
}

// withoutScheduled removes the periods that result from the schedule of the probes. A cycle is the time in which each
// node gets a read and a write. If only some of those are served, every cycle has a shorter period without a good
// probe, although the service never stops. A single short period stays, because a real one looks the same.
func withoutScheduled(periods []outage.Outage, cycle time.Duration) []outage.Outage {
	var kept []outage.Outage
	for i, o := range periods {
		followsAnother := i > 0 && o.From-periods[i-1].To < cycle
		precedesAnother := i+1 < len(periods) && periods[i+1].From-o.To < cycle
		repeats := followsAnother || precedesAnother
		if o.Length() >= cycle || !repeats {
			kept = append(kept, o)
		}
	}
	return kept
}

func includeGapsInSLO(streams ...[]outages) {
	for _, shards := range streams {
		for i := range shards {
			shards[i].includeGapsInSLO()
		}
	}
}

// includeGapsInSLO makes every outage a part of an SLO outage.
//
// Due times alone would end an SLO outage up to a deadline too early, because a request that waits for the end of an
// outage can still be good. They also miss the outages that only the workload saw.
func (o *outages) includeGapsInSLO() {
	if !o.slo.Measured || len(o.gaps.List) == 0 {
		return
	}
	byStart := func(a, b Outage) int { return cmp.Compare(a.Start, b.Start) }
	gaps := slices.SortedStableFunc(slices.Values(o.gaps.List), byStart)
	late := slices.SortedStableFunc(slices.Values(o.slo.List), byStart)
	var list []Outage
	for len(gaps)+len(late) > 0 {
		g, l := nextIncident(gaps, late, number.Millis(o.latency))
		list = append(list, sloOutageOf(gaps[:g], late[:l], o.slo.Resolution))
		gaps = gaps[g:]
		late = late[l:]
	}
	o.slo.setList(list)
	o.sloSlack = max(o.sloSlack, o.gapSlack)
}

// nextIncident returns how many outages at the front of each list belong together. A gap can follow the due times of
// its requests by one latency.
func nextIncident(gaps, late []Outage, latency number.MS) (g, l int) {
	var gapsEnd, lateEnd number.MS
	for {
		first := g+l == 0
		gapIsNext := g < len(gaps) && (l == len(late) || gaps[g].Start <= late[l].Start)
		switch {
		case gapIsNext && (first || l > 0 && gaps[g].Start < lateEnd+latency):
			gapsEnd = gaps[g].end()
			g++
		case !gapIsNext && l < len(late) && (first || g > 0 && late[l].Start < gapsEnd):
			lateEnd = late[l].end()
			l++
		default:
			return g, l
		}
	}
}

// sloOutageOf returns the SLO outage of one incident. It is the incident's gap, unless requests were late for longer
// than that by more than the resolution.
func sloOutageOf(gaps, late []Outage, resolution number.MS) Outage {
	if len(gaps) == 0 {
		return late[0]
	}
	lateness := Sum(late)
	endsAlike := !lateness.Censored || gaps[0].Censored
	if len(gaps) == 1 && lateness.Total <= gaps[0].Length+resolution && endsAlike {
		o := gaps[0]
		_, o.Upper = o.bounds()
		o.Upper = max(o.Upper, lateness.Total)
		return o
	}
	o := spanning(slices.Concat(gaps, late))
	o.WorkloadOnly = min(o.WorkloadOnly, max(0, o.Length-lateness.Total))
	return o
}
