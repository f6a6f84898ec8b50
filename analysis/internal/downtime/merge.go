package downtime

import (
	"cmp"
	"slices"
	"sort"

	"nines/analysis/internal/number"
	"nines/results/measure/outage"
)

// A remainder is a part of a period outside some outages.
type remainder struct {
	whole   outage.Outage
	certain outage.Outage // also outside their upper bounds
}

func partsOutside(o outage.Outage, others []Outage) (parts []remainder) {
	slices.SortFunc(others, func(a, b Outage) int { return cmp.Compare(a.Start, b.Start) })
	rest := remainder{o, o}
	for _, g := range others {
		_, upper := g.bounds()
		margin := number.Duration(upper - g.Length)
		period := g.period()
		if period.From > rest.whole.From {
			parts = append(parts, remainder{
				whole:   outage.Outage{From: rest.whole.From, To: period.From},
				certain: outage.Outage{From: rest.certain.From, To: period.From - margin},
			})
		}
		rest.whole.From = max(rest.whole.From, period.To)
		rest.certain.From = max(rest.certain.From, period.To+margin)
	}
	if rest.whole.Length() > 0 {
		parts = append(parts, rest)
	}
	return parts
}

// addToShards adds the workload's outages to the streams of the probes. Nothing says which shard a request needed, so an
// outage counts for all of them. The exception is one of single-key requests, if the probes found a shard that was down.
func addToShards(shards []outages, all []workloadOutage) {
	for i := range shards {
		if s := &shards[i]; s.gaps.Measured && len(all) > 0 {
			s.gaps.List = slices.Clone(s.gaps.List) // [Probes].alone shares it
			for k := range all {
				s.addWorkloadOutage(&all[k])
			}
			s.gaps.setList(s.gaps.List)
		}
	}
}

func (s *outages) addWorkloadOutage(o *workloadOutage) {
	own := slices.Clone(s.gaps.overlapping(number.Millis(o.From), number.Millis(o.To)))
	spansShards := slices.ContainsFunc(o.witnesses, func(r request) bool { return r.severalKeys })
	if ofAnotherShard := len(own) == 0 && len(o.seen) > 0; ofAnotherShard && !spansShards {
		return
	}
	exceedsOwn := slices.ContainsFunc(partsOutside(o.Outage, own), func(r remainder) bool { return r.certain.Length() > o.floor })
	if exceedsOwn {
		for _, g := range o.seenParts() {
			s.add(g, o)
		}
	}
	for _, g := range o.unseen {
		if !exceedsOwn { // these probes agree, although it is a full outage only to the workload
			g.WorkloadOnly = 0
		}
		s.add(g, o)
	}
}

// seenParts returns the parts of the outage that some probes saw too. An outage of the probes that agrees with it
// keeps its length.
func (o *workloadOutage) seenParts() (parts []Outage) {
	for _, g := range o.seen {
		lower, _ := g.bounds()
		start, end := max(g.Start, number.Millis(o.From)), min(g.end(), number.Millis(o.To))
		if cut := g.Length - (end - start); end-start < lower {
			g.Start = start
			g.Length -= cut
			g.Lower = max(0, g.Lower-cut)
			g.Upper -= cut
			g.Censored = o.Censored
		}
		parts = append(parts, g)
	}
	return parts
}

// add adds a part of an outage of the workload to the list of gaps, joined with those that it touches. It leaves the
// totals to the caller.
func (s *outages) add(g Outage, of *workloadOutage) {
	const rounding = 1e-3 // ms
	// A success lies at each end of the whole, so a gap that only touches it there stays apart.
	from, to := g.Start-rounding, g.end()+rounding
	if from <= number.Millis(of.From) {
		from = g.Start + rounding
	}
	if to >= number.Millis(of.To) {
		to = g.end() - rounding
	}
	touching := s.gaps.overlapping(from, to)
	if len(touching) == 1 && touching[0].Start <= g.Start+rounding && g.end() <= touching[0].end()+rounding {
		return
	}
	joined := spanning(append(slices.Clone(touching), g))
	unprobed := joined.Length
	for _, x := range touching {
		unprobed -= x.Length - x.WorkloadOnly
	}
	joined.WorkloadOnly = min(joined.WorkloadOnly, max(0, unprobed))
	at := sort.Search(len(s.gaps.List), func(i int) bool { return s.gaps.List[i].end() > from })
	s.gaps.List = slices.Replace(s.gaps.List, at, at+len(touching), joined)
	s.gapSlack = max(s.gapSlack, of.slack)
}

// spanning returns the outage from the first start of some outages to their last end. Only those two have an error.
func spanning(parts []Outage) Outage {
	first := slices.MinFunc(parts, func(a, b Outage) int { return cmp.Compare(a.Start, b.Start) })
	last := slices.MaxFunc(parts, func(a, b Outage) int { return cmp.Compare(a.end(), b.end()) })
	o := Outage{Start: first.Start, Length: number.Millis(last.period().To - first.period().From)}
	var shorter, longer number.MS
	for _, end := range []Outage{first, last} {
		lower, upper := end.bounds()
		shorter = max(shorter, end.Length-lower)
		longer = max(longer, upper-end.Length)
		o.PartlyUnobserved = o.PartlyUnobserved || end.PartlyUnobserved
	}
	o.Lower = max(0, o.Length-shorter)
	o.Upper = o.Length + longer
	for _, p := range parts {
		lower, upper := p.bounds()
		o.Lower = max(o.Lower, lower)
		o.Upper = max(o.Upper, upper)
		o.Censored = o.Censored || p.Censored
		o.Lag = max(o.Lag, p.Lag)
		o.WorkloadOnly += p.WorkloadOnly
	}
	return o
}
