package prober

import (
	"slices"
	"time"

	"nines/bench"
	"nines/results/measure/outage"
)

// served records a request that has just succeeded. One of the workload divides the outages of the probes, as it does
// in the report. Nothing says which shard served it, or whether a transaction wrote.
func (t *tracker) served(s bench.Sample) {
	if s.Class != bench.Main || t.sharded() {
		return
	}
	streams := []*stream{t.cluster}
	switch kinds := t.shards[0].kinds; {
	case kinds == nil, s.Kind == bench.Transact, s.Kind == bench.CAS && s.Result != s.Expect:
	case bench.KindWrites(s.Kind):
		streams = append(streams, kinds[bench.Write])
	default:
		streams = append(streams, kinds[bench.Read])
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, st := range streams {
		st.others = append(st.others, outage.Probe{Sent: s.Sent, Done: s.Done, Outcome: outage.Succeeded})
	}
}

// othersBetween implements [outage.Others].
func (s *stream) othersBetween(sentAfter, doneBefore time.Duration) []outage.Probe {
	return slices.DeleteFunc(slices.Clone(s.others), func(p outage.Probe) bool { return p.Sent <= sentAfter || p.Done >= doneBefore })
}

// forgetOthers forgets the successes of the workload that precede every pause which the meter has yet to judge.
func (s *stream) forgetOthers() {
	needed := s.last.Sent
	if unjudged, ok := s.Unjudged(); ok {
		needed = min(needed, unjudged.From)
	}
	s.others = slices.DeleteFunc(s.others, func(p outage.Probe) bool { return p.Done < needed })
}
