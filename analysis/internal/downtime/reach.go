package downtime

import (
	"slices"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
)

// Stretches summarizes the outages of one kind in an episode. The times are NaN without probes. If
// Censored is set, an outage lasted until the next fault or the end of the measured period, and Total
// and Longest are lower bounds.
type Stretches struct {
	Count    int       `json:"count"`
	Total    number.MS `json:"total_ms"`
	Longest  number.MS `json:"longest_ms"`
	Censored bool      `json:"censored,omitempty"`
}

// Reach separates full from partial outages, among those that started either before or after healing. In
// a full outage (Total), no node served any client, on any shard. In a partial outage, some nodes served
// and others did not. A partial outage below the gap threshold is ignored, because it looks like the end
// of a full outage, when the nodes' probes succeed one after another.
type Reach struct {
	Total   Stretches `json:"total"`
	Partial Stretches `json:"partial"`
	Nodes   int       `json:"partial_nodes"` // nodes that were down for at least the threshold in a partial outage
}

var (
	noStretches = Stretches{Total: number.NaN(), Longest: number.NaN()}
	noReach     = Reach{Total: noStretches, Partial: noStretches}
)

func (s *Stretches) add(o Outage) {
	s.Count++
	s.Total += o.Length
	s.Longest = max(s.Longest, o.Length)
	s.Censored = s.Censored || o.Censored
}

// during clips the outages to the period from a fault to the next one, so that the episodes together
// cover all downtime from the first fault on. An outage that lasts beyond the limit is censored there.
// One that started before the fault counts from the fault's start, and sets unready.
func (o Outages) during(f record.Span, slack number.MS) (parts []Outage, unready bool) {
	from, to := number.Millis(f.Start), number.Millis(f.Limit)
	for _, x := range o.List {
		end := x.Start + x.Length
		if end <= from || x.since(to, slack) {
			continue
		}
		if !x.since(from, slack) {
			x.Start, x.Length, unready = from, end-from, true
		}
		if end > to {
			x.Length, x.Censored = to-x.Start, true
		}
		parts = append(parts, x)
	}
	return parts, unready
}

// downtimeOf summarizes a service's outages in an episode. In a sharded system, it uses the worst shard.
func downtimeOf(owners []outages, f record.Span) (out, slo Stretches, unready bool) {
	out, slo = noStretches, noStretches
	var unfinished, unfinishedSLO bool // then any shard may turn out to be the worst
	for i, o := range owners {
		if !o.gaps.Measured {
			return noStretches, noStretches, false
		}
		gaps, before := o.gaps.during(f, number.Millis(o.gapSlack))
		bad, _ := o.slo.during(f, number.Millis(o.sloSlack))
		unready = unready || before
		unfinished = unfinished || Sum(gaps).Censored
		unfinishedSLO = unfinishedSLO || Sum(bad).Censored
		if s := Sum(gaps); i == 0 || s.Total > out.Total {
			out = s
		}
		if s := Sum(bad); i == 0 || s.Total > slo.Total {
			slo = s
		}
	}
	if out.Total > slo.Total { // their slacks can assign the start of one outage to different episodes
		slo = out
		unfinishedSLO = unfinishedSLO || unfinished
	}
	out.Censored = unfinished
	slo.Censored = unfinishedSLO
	return out, slo, unready
}

// Sum adds up outages.
func Sum(parts []Outage) Stretches {
	var s Stretches
	for _, o := range parts {
		s.add(o)
	}
	return s
}

// reach classifies an episode's outages. It splits the episode at every time at which a stream's outage
// starts or ends.
func (p Probes) reach(f record.Span) (inject, heal Reach) {
	var all [][]Outage    // by shard
	var some [][][]Outage // by node and shard
	var cuts []number.MS  // starts and ends of all outages
	var least number.MS   // minimum length of a partial outage
	silent := func(o outages) []Outage {
		parts, _ := o.gaps.during(f, number.Millis(o.gapSlack))
		for _, x := range parts {
			cuts = append(cuts, x.Start, x.Start+x.Length)
		}
		if o.gaps.Measured { // otherwise the node was never probed
			least = max(least, o.gaps.Threshold)
		}
		return parts
	}
	for _, o := range p.cluster {
		if !o.gaps.Measured {
			return noReach, noReach
		}
		all = append(all, silent(o))
	}
	for _, node := range p.nodes {
		var lists [][]Outage
		for _, o := range node {
			lists = append(lists, silent(o))
		}
		some = append(some, lists)
	}
	slices.Sort(cuts)
	r := outageClassifier{all: all, some: some, least: least, limit: number.Millis(f.Limit)}
	r.sides[0].before, r.sides[1].before = number.Millis(f.HealFrom), number.Inf()
	for i := 1; i < len(cuts); i++ {
		r.slice(cuts[i-1], cuts[i])
	}
	r.flush()
	if p.trial.Facts.Routed { // the probes say nothing about nodes
		r.sides[0].Partial = noStretches
		r.sides[1].Partial = noStretches
	}
	return r.sides[0].Reach, r.sides[1].Reach
}

// An outageClassifier merges consecutive time slices of the same class: all nodes down, some down, or
// none.
type outageClassifier struct {
	all          [][]Outage
	some         [][][]Outage
	least, limit number.MS
	sides        [2]side

	// The run of slices that is being merged:
	kind     reachKind
	from, to number.MS
	out      []number.MS // downtime of each node
}

// A side accumulates the totals of one part of an episode: the outages that started before healing, or
// those that started later.
type side struct {
	Reach
	before number.MS
	hit    []bool // nodes that were down in a partial outage
}

type reachKind int

const (
	noneDown reachKind = iota
	someDown
	allDown
)

func (r *outageClassifier) slice(from, to number.MS) {
	if to <= from {
		return
	}
	kind, out := r.at(from)
	if kind != r.kind || r.out == nil {
		r.flush()
		r.kind, r.from, r.out = kind, from, make([]number.MS, len(out))
	}
	r.to = to
	for i := range out {
		if out[i] {
			r.out[i] += to - from
		}
	}
}

// at reports which nodes were down in the time slice that starts at t.
func (r *outageClassifier) at(t number.MS) (kind reachKind, out []bool) {
	covers := func(list []Outage) bool {
		return slices.ContainsFunc(list, func(o Outage) bool { return o.Start <= t && t < o.Start+o.Length })
	}
	out = make([]bool, len(r.some))
	for i, lists := range r.some {
		if out[i] = slices.ContainsFunc(lists, covers); out[i] {
			kind = someDown
		}
	}
	if !slices.ContainsFunc(r.all, func(l []Outage) bool { return !covers(l) }) {
		kind = allDown
	}
	return kind, out
}

// flush records the merged run of slices.
func (r *outageClassifier) flush() {
	s := &r.sides[0]
	if r.from >= s.before {
		s = &r.sides[1]
	}
	o := Outage{Start: r.from, Length: r.to - r.from, Censored: r.to >= r.limit}
	switch {
	case r.kind == allDown:
		s.Total.add(o)
	case r.kind == someDown && o.Length >= r.least:
		s.Partial.add(o)
		if s.hit == nil {
			s.hit = make([]bool, len(r.out))
		}
		for i, length := range r.out {
			if length >= r.least && !s.hit[i] {
				s.hit[i] = true
				s.Nodes++
			}
		}
	}
}
