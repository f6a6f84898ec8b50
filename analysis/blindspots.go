package analysis

import (
	"slices"
	"sort"
	"time"

	"nines/bench"
	"nines/internal/outage"
	"nines/results"
)

// away reports whether the prober was suspended or had no network at that time.
func away(f *results.Facts, at time.Duration) bool {
	return slices.ContainsFunc(f.Away, func(a results.Away) bool { return a.From <= at && at < a.To })
}

// blindSpots returns the periods in which the prober was the reason for missing responses.
func (t *trial) blindSpots() *outage.BlindSpots {
	f := &t.Facts
	periods := func(list []results.Away) (out []outage.Outage) {
		for _, a := range list {
			out = append(out, outage.Outage{From: a.From, To: a.To})
		}
		return out
	}
	blind := &outage.BlindSpots{Unobserved: periods(f.Away), Stalls: periods(f.Stalls)}
	for _, i := range f.Incidents {
		if i.Kind == results.Reconnecting {
			blind.AddStall(outage.Outage{From: i.From, To: i.To})
		}
	}
	if f.MinOutage == 0 && f.Elsewhere == nil { // a watch recorded when its probes were late
		for i := range t.Samples {
			if s := &t.Samples[i]; s.Sent-s.Due > f.Probe && s.Sent != bench.Never && t.isProbe(s) {
				blind.AddStall(outage.Outage{From: s.Due, To: s.Sent})
			}
		}
	}
	return blind
}

// probesExistingCluster reports whether the load is the probes, sent over a limited number of connections.
func (t *trial) probesExistingCluster() bool {
	return t.Facts.Probing && t.Facts.Host == results.Endpoints
}

// forgetUnsent removes from the load of a watch the probes for which it had no connection, because they
// are not errors of the service. Those that were due during an outage stay, so that they lower the availability.
func (t *trial) forgetUnsent(p probeOutages) {
	unsent := func(s *bench.Sample) bool {
		if s.Outcome != bench.Dropped || int(s.Node) >= len(p.nodes) {
			return false
		}
		kind := p.writes
		if s.Kind == bench.Read {
			kind = p.reads
		}
		return !p.cluster[0].gaps.covers(s.Due) && !kind[0].gaps.covers(s.Due) && !p.nodes[s.Node][0].gaps.covers(s.Due)
	}
	all := len(t.load)
	if t.probesExistingCluster() {
		t.load = slices.DeleteFunc(t.load, unsent)
	}
	if t.unsent = all - len(t.load); t.unsent == 0 {
		return
	}
	t.unobserved, t.due = t.unobserved+uint64(t.unsent), t.due[:len(t.load)]
	for i, s := range t.load {
		t.due[i] = s.Due
	}
	if t.Thinned != nil { // it has all samples, because the load is the probes
		t.Thinned.exact = newExactCounts(&t.Facts, t.Thinned.Operations)
		for i := range t.Samples {
			if s := &t.Samples[i]; !unsent(s) {
				t.Thinned.exact.add(s)
			}
		}
	}
}

// covers reports whether one of the outages includes a time.
func (o *Outages) covers(at time.Duration) bool {
	i := sort.Search(len(o.List), func(i int) bool { return o.List[i].Start+o.List[i].Length > ms(at) })
	return i < len(o.List) && o.List[i].Start <= ms(at)
}
