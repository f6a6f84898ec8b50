package downtime

import (
	"math"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/testbed/support/property"
)

// withOutages returns a 10 s trial of two nodes, probed every 10 ms, with faults at 4 s and 8 s. Both
// nodes are down during all, and node 2 also during second.
func withOutages(all, second []record.Period) record.Input {
	in := recordtest.Probed(2, 10*time.Second, msec, all...)
	for i := range in.Samples {
		for _, x := range second {
			if s := &in.Samples[i]; s.Node == 1 && s.Due >= x.From && s.Due < x.To {
				s.Outcome = bench.Unknown
			}
		}
	}
	in.Faults = []bench.Interval{
		{Fault: "f", Start: 4 * time.Second, HealFrom: 6 * time.Second, End: 6 * time.Second, For: 2 * time.Second},
		{Fault: "g", Start: 8 * time.Second, HealFrom: 9 * time.Second, End: 9 * time.Second, For: time.Second},
	}
	return in
}

// Full and partial outages match hand-computed values, to within one 10 ms probe period per outage.
func TestReachByHand(t *testing.T) {
	type part struct {
		count, nodes   int
		total, longest float64
		censored       bool
	}
	for _, c := range []struct {
		name                                       string
		all, second                                []record.Period
		out                                        [2]part // the cluster's downtime in each episode
		unready                                    [2]bool
		total, partial, totalOnHeal, partialOnHeal part // expected outages in the first episode
	}{
		{name: "nothing"},
		{name: "everybody for 1 s", all: []record.Period{recordtest.Sec(4, 5)}, out: [2]part{{count: 1, total: 1000, longest: 1000}},
			total: part{count: 1, total: 1000, longest: 1000}},
		{name: "one node until healing", second: []record.Period{recordtest.Sec(4, 6)}, partial: part{count: 1, nodes: 1, total: 2000, longest: 2000}},
		// The partial outage is the rest of node 2's outage after the full one: 4.5 s to 6 s.
		{name: "all, then one", all: []record.Period{recordtest.Sec(4, 4.5)}, second: []record.Period{recordtest.Sec(4, 6)}, out: [2]part{{count: 1, total: 500, longest: 500}},
			total: part{count: 1, total: 500, longest: 500}, partial: part{count: 1, nodes: 1, total: 1500, longest: 1500}},
		{name: "one before and after all", all: []record.Period{recordtest.Sec(4.5, 5)}, second: []record.Period{recordtest.Sec(4, 5.8)}, out: [2]part{{count: 1, total: 500, longest: 500}},
			total: part{count: 1, total: 500, longest: 500}, partial: part{count: 2, nodes: 1, total: 1300, longest: 800}},
		{name: "on healing too", all: []record.Period{recordtest.Sec(4, 5), recordtest.Sec(6, 6.2)}, second: []record.Period{recordtest.Sec(6, 7)}, out: [2]part{{count: 2, total: 1200, longest: 1000}},
			total: part{count: 1, total: 1000, longest: 1000}, totalOnHeal: part{count: 1, total: 200, longest: 200},
			partialOnHeal: part{count: 1, nodes: 1, total: 800, longest: 800}},
		// The outage lasts into the next fault, so it is split between the two episodes.
		{name: "into the next", all: []record.Period{recordtest.Sec(7.5, 8.3)}, out: [2]part{{count: 1, total: 500, longest: 500, censored: true}, {count: 1, total: 300, longest: 300}},
			unready: [2]bool{false, true}, totalOnHeal: part{count: 1, total: 500, longest: 500, censored: true}},
		{name: "to the end", all: []record.Period{recordtest.Sec(4, 5), recordtest.Sec(8.5, 12)}, out: [2]part{{count: 1, total: 1000, longest: 1000}, {count: 1, total: 1500, longest: 1500, censored: true}},
			total: part{count: 1, total: 1000, longest: 1000}},
		{name: "before the first fault only", all: []record.Period{recordtest.Sec(2, 3)}},
		{name: "from before the fault on", all: []record.Period{recordtest.Sec(3, 5)}, out: [2]part{{count: 1, total: 1000, longest: 1000}},
			unready: [2]bool{true, false}, total: part{count: 1, total: 1000, longest: 1000}},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := analyze(withOutages(c.all, c.second)).Episodes
			check := func(what string, got Stretches, nodes int, want part) {
				t.Helper()
				if got.Count != want.count || nodes != want.nodes || got.Censored != want.censored ||
					math.Abs(float64(got.Total)-want.total) > 10*float64(max(1, want.count)) || math.Abs(float64(got.Longest)-want.longest) > 10 {
					t.Errorf("%s: %+v at %d nodes, want %+v", what, got, nodes, want)
				}
			}
			for i := range e {
				check("out", e[i].Out, 0, c.out[i])
				if e[i].Unready != c.unready[i] {
					t.Errorf("episode %d: unready %v", i, e[i].Unready)
				}
			}
			check("total", e[0].InjectReach.Total, 0, c.total)
			check("partial", e[0].InjectReach.Partial, e[0].InjectReach.Nodes, c.partial)
			check("total on healing", e[0].HealReach.Total, 0, c.totalOnHeal)
			check("partial on healing", e[0].HealReach.Partial, e[0].HealReach.Nodes, c.partialOnHeal)
		})
	}
}

// Over a wide-area network, a fault also stops probes that were sent well before it. The outage still
// belongs to that fault, unless it began earlier than the latency can explain.
func TestOutageBelongsToItsFaultAtHighLatency(t *testing.T) {
	const fault, healed = 4 * time.Second, 6 * time.Second
	for _, c := range []struct {
		latency []time.Duration // by node
		down    time.Duration
		unready bool
	}{
		{[]time.Duration{80 * msec, 260 * msec}, fault, false},
		{[]time.Duration{20 * msec, 90 * msec}, fault, false},
		{[]time.Duration{300 * msec, 300 * msec}, fault, false},
		{[]time.Duration{80 * msec, 260 * msec}, fault - 500*msec, true},
		{[]time.Duration{300 * msec, 300 * msec}, fault - 100*msec, true},
	} {
		in := recordtest.Probed(2, 10*time.Second, msec)
		in.Facts.Deadline = time.Second
		for i := range in.Samples {
			s := &in.Samples[i]
			s.Done = s.Due + c.latency[s.Node]
			// The near node's requests need the far node, so they are lost for as long as its own.
			if s.Due+c.latency[1] > c.down && s.Due < healed {
				s.Outcome = bench.Unknown
			}
		}
		in.Faults = []bench.Interval{{Fault: "f", Start: fault, HealFrom: healed, End: healed, For: healed - fault}}
		if e := analyze(in).Episodes[0]; e.Unready != c.unready || e.Out.Count != 1 {
			t.Errorf("latency %v, down from %v: unready is %v, with %d outages", c.latency, c.down, e.Unready, e.Out.Count)
		}
	}
}

// Node 1 responds 10 ms after the full outage ends. That is not a partial outage of node 1, although
// node 2 stays down.
func TestStaggeredRecoveryIsNotPartialOutage(t *testing.T) {
	silent := func(length number.MS) outages {
		return outages{gaps: Outages{Measured: true, Threshold: 20, List: []Outage{{Start: 4000, Length: length}}}}
	}
	p := Probes{cluster: []outages{silent(500)}, nodes: [][]outages{{silent(510)}, {silent(2000)}}}
	p.trial = new(record.Trial)
	got, _ := p.reach(record.Span{Start: 4 * time.Second, HealFrom: 6 * time.Second, Limit: 8 * time.Second})
	want := Reach{Total: Stretches{Count: 1, Total: 500, Longest: 500}, Partial: Stretches{Count: 1, Total: 1500, Longest: 1500}, Nodes: 1}
	if got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
}

// One of three shards is down, so every node's clients lose some keys, and none lose all.
func TestReachWithShards(t *testing.T) {
	in := recordtest.Sharded(func(owner int, at time.Duration) bool {
		return owner == 1 && at >= time.Second && at < 1500*msec || at >= 2*time.Second && at < 2300*msec
	})
	in.Faults = []bench.Interval{
		{Fault: "kill(n2)", Start: time.Second, HealFrom: 1500 * msec, End: 1500 * msec},
		{Fault: "kill(all)", Start: 2 * time.Second, HealFrom: 2300 * msec, End: 2300 * msec},
	}
	e := analyze(in).Episodes
	near := func(what string, got number.MS, want float64) {
		t.Helper()
		if d := math.Abs(float64(got) - want); !(d <= 30) { // the tolerance is three probe periods, because each node probes the shards in turn
			t.Errorf("%s: %v ms, want %v ± 30", what, got, want)
		}
	}
	near("out with one owner down", e[0].Out.Total, 500)
	near("partial then", e[0].InjectReach.Partial.Total, 500)
	near("out with all owners down", e[1].Out.Total, 300)
	near("total then", e[1].InjectReach.Total.Total, 300)
	if e[0].InjectReach.Total.Count != 0 || e[0].InjectReach.Nodes != 3 {
		t.Errorf("with one owner down: %+v, want a partial outage at 3 nodes and no total one", e[0].InjectReach)
	}
	if e[1].InjectReach.Total.Count != 1 || e[1].InjectReach.Partial.Count != 0 {
		t.Errorf("with all owners down: %+v, want one total outage and no partial one", e[1].InjectReach)
	}
}

func TestReachWithoutProbes(t *testing.T) {
	in := recordtest.Offered(recordtest.Every(msec, 0, 10*time.Second))
	e := analyze(in).Episodes[0]
	if !recordtest.Same(e.Out.Total, number.NaN()) || !recordtest.Same(e.InjectReach.Partial.Total, number.NaN()) || !recordtest.Same(e.HealReach.Total.Longest, number.NaN()) {
		t.Errorf("figures without probes: %+v", e)
	}
}

// From the first fault on, all downtime belongs to exactly one episode.
func TestNoTimeIsLost(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		var list []Outage
		var total float64
		for at := 0; at < 9000; {
			from := at + rapid.IntRange(31, 1500).Draw(t, "pause")
			if from >= 10000 {
				break
			}
			length := rapid.IntRange(31, 2500).Draw(t, "length")
			at = from + length
			list = append(list, Outage{Start: number.MS(from), Length: number.MS(length), Censored: at >= 10000})
			if at > 2000 {
				total += float64(min(at, 10000) - max(from, 2000))
			}
		}
		var got float64
		limits := []int{2000, 3000, 3500, 7000, 10000}
		for i := range limits[1:] {
			f := record.Span{Start: time.Duration(limits[i]) * msec, Limit: time.Duration(limits[i+1]) * msec}
			parts, _ := Outages{List: list}.during(f, 0)
			got += float64(Sum(parts).Total)
		}
		if got != total {
			t.Errorf("%v: episodes have %v ms, want %v", list, got, total)
		}
	})
}

// A node without probes does not hide the outages of the others.
func TestReachIgnoresUnprobedNodes(t *testing.T) {
	in := withOutages(nil, []record.Period{recordtest.Sec(4, 6)})
	in.Facts.Nodes = append(in.Facts.Nodes, "n3")
	if r := analyze(in).Episodes[0].InjectReach; r.Nodes != 1 || math.Abs(float64(r.Partial.Total)-2000) > 10 {
		t.Errorf("%+v, want 2 s at one node", r)
	}
}
