package speed

import (
	"fmt"
	"sort"

	"nines/analysis/internal/record"
	"nines/bench"
)

// Latency is the latency of one group of operations; an empty field means all.
type Latency struct {
	Kind     string    `json:"kind,omitempty"`
	Node     string    `json:"node,omitempty"`
	Phase    string    `json:"phase,omitempty"` // before, during, after (any fault); or "during 1 kill(leader)"
	Response Quantiles `json:"response"`
	Service  Quantiles `json:"service"`
}

// splits returns the latencies of the load by kind, by node and by phase. Empty groups are omitted.
func (t *trial) splits() []Latency {
	var out []Latency
	add := func(l Latency, ops record.Ops) {
		if ops.Len() > 0 {
			l.Response, l.Service = QuantilesOf(responses(ops)), QuantilesOf(services(ops))
			out = append(out, l)
		}
	}
	for kind := bench.Read; kind <= bench.Transact; kind++ {
		add(Latency{Kind: kind.String()}, t.Counted.Where(func(s *bench.Sample) bool { return s.Kind == kind }))
	}
	for i, node := range t.AddressedNodes() {
		add(Latency{Node: node}, t.Counted.Where(func(s *bench.Sample) bool { return t.SentTo(s, i) }))
	}
	for _, p := range t.phases() {
		add(Latency{Phase: p.name}, p.of(t))
	}
	return out
}

// A phase is a named part of the measured period, made of sorted, disjoint ranges.
type phase struct {
	name   string
	ranges []record.Period
}

// of returns the workload operations that were due in the phase.
func (p phase) of(t *trial) record.Ops {
	if len(p.ranges) == 0 {
		return record.Ops{}
	}
	return t.DueIn(p.ranges[0].From, p.ranges[len(p.ranges)-1].To).Where(func(s *bench.Sample) bool {
		i := sort.Search(len(p.ranges), func(i int) bool { return p.ranges[i].To > s.Due })
		return p.ranges[i].From <= s.Due
	})
}

// phases returns "before" (the first fault), "during" (any fault) and "after" (the rest), which
// partition the measured period. For each fault, numbered from 1, it adds phases such as "during 1
// kill(leader)" and "after 1 kill(leader)", the second of which lasts until the next fault. A fault
// lasts from the start of its injection, including operations in flight then, until its healing begins.
// The phase of a single fault is its [record.Load.ActivePeriod].
// With more than [record.ManyFaults], these phases are too short for percentiles and are omitted.
func (t *trial) phases() []phase {
	if len(t.Spans) == 0 {
		return nil
	}
	covered := t.UnaffectedUntil(t.Spans[0].Start) // the end of the faults so far
	before := phase{"before", []record.Period{{From: 0, To: covered}}}
	during, after := phase{name: "during"}, phase{name: "after"}
	var each []phase
	for _, f := range t.Spans {
		from := t.UnaffectedUntil(f.Start)
		if from > covered {
			after.ranges = append(after.ranges, record.Period{From: covered, To: from})
		}
		if f.HealFrom > covered {
			during.ranges = append(during.ranges, record.Period{From: max(covered, from), To: f.HealFrom})
			covered = f.HealFrom
		}
		until := f.Limit
		if until < t.End { // another fault follows
			until = max(f.HealFrom, t.UnaffectedUntil(until))
		}
		name := fmt.Sprintf("%d %s", f.Index+1, f.Fault)
		active := t.ActivePeriod(f)
		each = append(each,
			phase{"during " + name, []record.Period{{From: t.UnaffectedUntil(active.From), To: active.To}}},
			phase{"after " + name, []record.Period{{From: f.HealFrom, To: until}}})
	}
	after.ranges = append(after.ranges, record.Period{From: covered, To: t.End})
	if len(t.Spans) > record.ManyFaults {
		each = nil
	}
	return append([]phase{before, during, after}, each...)
}
