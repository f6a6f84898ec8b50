package analysis

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/validity"
	"nines/bench"
	"nines/results"
)

const period = 10 * msec

// probed returns a trial of n nodes whose probes are evenly staggered. The stalls affect all nodes.
func probed(n int, end, service time.Duration, stalls ...record.Period) Input {
	in := Input{Facts: facts(end)}
	in.Facts.Nodes = nil
	for i := range n {
		in.Facts.Nodes = append(in.Facts.Nodes, fmt.Sprint("n", i+1))
		phase := period * time.Duration(i) / time.Duration(n)
		in.Samples = append(in.Samples, ops(bench.Probe, i, phase, period, -time.Second, end, service, stalls...)...)
	}
	return in
}

// Gaps match hand-computed values for one node that responds in 1 ms and is probed every 10 ms, starting
// at -1 s.
func TestGapsByHand(t *testing.T) {
	end := 2 * time.Second
	for _, c := range []struct {
		name   string
		stalls []record.Period
		gaps   []Outage
	}{
		{"none", nil, nil},
		// The last response before the stall is at 301 ms, and the next at 381 ms. The gap is those 80
		// ms minus one probe period.
		{"80 ms", []record.Period{{302 * msec, 380 * msec}}, []Outage{{Start: 311, Length: 70}}},
		// The probe due at 300 ms is sent just as the stall begins, so the last response is at 291 ms.
		{"80 ms, another phase", []record.Period{{300 * msec, 380 * msec}}, []Outage{{Start: 301, Length: 80}}},
		{"three periods are not a gap", []record.Period{{302 * msec, 330 * msec}}, nil},
		{"a little more is", []record.Period{{302 * msec, 331 * msec}}, []Outage{{Start: 311, Length: 21}}},
		{"begins before the base", []record.Period{{-500 * msec, 100 * msec}}, []Outage{{Start: 0, Length: 101}}},
		{"all before the base", []record.Period{{-500 * msec, -100 * msec}}, nil},
		{"goes on at the end", []record.Period{{1902 * msec, 2100 * msec}}, []Outage{{Start: 1911, Length: 89, Censored: true}}},
		{"all the time", []record.Period{{-1000 * msec, 2100 * msec}}, []Outage{{Start: 0, Length: 2000, Censored: true}}},
		{"two", []record.Period{{302 * msec, 380 * msec}, {1002 * msec, 2002 * msec}}, []Outage{{Start: 311, Length: 70}, {Start: 1011, Length: 989, Censored: true}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := newTrial(probed(1, end, msec, c.stalls...)).probes()
			sameOutages(t, "cluster gaps", p.cluster[0].gaps, c.gaps)
			sameOutages(t, "gaps of the node", p.nodes[0][0].gaps, c.gaps)
		})
	}
}

func sameOutages(t *testing.T, what string, got Outages, want []Outage) {
	t.Helper()
	bad := len(got.List) != len(want) || got.Count != len(want)
	var total, longest MS
	for i := range want {
		total += want[i].Length
		longest = max(longest, want[i].Length)
		if !bad {
			o := got.List[i]
			bad = Outage{Start: o.Start, Length: o.Length, Censored: o.Censored} != want[i] || o.Lower != o.Length-got.Resolution || o.Upper != o.Length+got.Resolution
		}
	}
	if bad || got.Total != total || got.Max != longest || !got.Measured {
		t.Errorf("%s: %+v, want %+v", what, got, want)
	}
}

// Stalls of any length and phase, on any number of nodes, are measured to within one probe period.
func TestStallsAreFound(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(1, 5).Draw(t, "nodes")
		length := time.Duration(rapid.Int64Range(1, int64(3*time.Second)).Draw(t, "length"))
		from := time.Duration(rapid.Int64Range(int64(msec), int64(2*time.Second)).Draw(t, "from"))
		service := time.Duration(rapid.Int64Range(1, int64(5*msec)).Draw(t, "service"))
		stall := record.Period{from, from + length}
		p := newTrial(probed(n, 6*time.Second, service, stall)).probes()
		for i, list := range append(p.nodes, p.cluster) {
			o := list[0]
			what := fmt.Sprintf("node %d", i+1)
			if i == n {
				what = "cluster"
			}
			found(t, what+" gap", o.gaps, stall, length)
			if want := length + 2*service - 100*msec; want > 2*period {
				found(t, what+" SLO outage", o.slo, stall, want)
			} else if want < -period && o.slo.Count > 0 {
				t.Fatalf("%s: SLO outages %+v in a stall of %v", what, o.slo, length)
			}
		}
	})
}

func found(t *rapid.T, what string, o Outages, stall record.Period, length time.Duration) {
	switch {
	case o.Count == 0 && length > 4*period:
		t.Fatalf("%s of %v not found", what, length)
	case o.Count > 0 && length < 3*period/2, o.Count > 1:
		t.Fatalf("%s: %+v in a stall of %v", what, o, length)
	case o.Count == 0:
		return
	}
	got := o.List[0]
	if diff := got.Length - number.Millis(length); diff > number.Millis(period) || diff < -number.Millis(period) {
		t.Fatalf("%s of %v measured as %v ms", what, length, got.Length)
	}
	if got.Start < number.Millis(stall.From)-number.Millis(period) || got.Start > number.Millis(stall.From)+number.Millis(period) {
		t.Fatalf("%s in a stall that begins at %v: begins at %v ms", what, stall.From, got.Start)
	}
}

// Two of three nodes never respond. A stall of the third is then a full outage, and is measured to
// within one probe period.
func TestGapOfLastAvailableNode(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		length := time.Duration(rapid.Int64Range(int64(4*period), int64(time.Second)).Draw(t, "length"))
		from := time.Duration(rapid.Int64Range(int64(msec), int64(time.Second)).Draw(t, "from"))
		in := probed(3, 3*time.Second, msec, record.Period{from, from + length})
		for i := range in.Samples {
			if in.Samples[i].Node != 1 {
				in.Samples[i].Outcome = bench.Unknown
			}
		}
		p := newTrial(in).probes()
		found(t, "cluster gap", p.cluster[0].gaps, record.Period{from, from + length}, length)
		sameOutagesRapid(t, p.nodes[0][0].gaps, 3000)
	})
}

func sameOutagesRapid(t *rapid.T, o Outages, length MS) {
	if o.Count != 1 || o.Max != length || !o.List[0].Censored {
		t.Fatalf("a node that never answered: %+v", o)
	}
}

// batched returns a trial whose only node responds at multiples of an interval.
func batched(interval time.Duration) Input {
	in := probed(1, 20*time.Second, msec)
	for i := range in.Samples {
		in.Samples[i].Done = in.Samples[i].Due.Truncate(interval) + interval
	}
	return in
}

// Ordinary pauses are no downtime, but they are in its upper bound in every output.
func TestOrdinaryPauses(t *testing.T) {
	for interval, warns := range map[time.Duration]bool{50 * msec: false, 500 * msec: true} {
		in := batched(interval)
		in.Faults = []bench.Interval{{Fault: "f", Start: 5 * time.Second, HealFrom: 6 * time.Second, End: 6 * time.Second}}
		s := Analyze(in, Options{})
		row, pause := Row(&s), float64(number.Millis(interval))
		if row.GapTotal != 0 || row.GapFloor != 3*pause-10 || row.GapMaxUpper != pause || row.GapTotalUpper < 19_000 || row.GapTotalUpper > 20_000 {
			t.Errorf("batches every %v: %+v", interval, s.Gaps)
		}
		if len(s.Gaps.Uncounted) != 2 {
			t.Errorf("batches every %v: want one entry before the fault and one after it, got %+v", interval, s.Gaps.Uncounted)
		}
		if g := gateOf(t, s.Gates, validity.GateThreshold); !g.Pass || g.Warn != warns {
			t.Errorf("batches every %v: %+v", interval, g)
		}
	}
}

// Probes that are all late still observe the service, and a time in which none is sent does not.
func TestLateProbes(t *testing.T) {
	in := probed(1, 20*time.Second, msec)
	in.Faults = []bench.Interval{{Fault: "f", Start: 15 * time.Second, HealFrom: 18 * time.Second, End: 18 * time.Second}}
	for i := range in.Samples {
		s := &in.Samples[i]
		switch {
		case s.Due >= 4*time.Second && s.Due < 14*time.Second:
			s.Sent, s.Outcome = s.Due+31*msec, bench.Rejected
		case s.Due >= 16*time.Second && s.Due < 17*time.Second:
			s.Sent = 17 * time.Second
		}
		s.Done = s.Sent + msec
	}
	s := Analyze(in, Options{})
	if row := Row(&s); math.Abs(row.GapTotal-10_000) > 40 || row.GapTotalUpper < 11_000 || row.GapTotalUpper > 11_100 {
		t.Errorf("want 10 s of downtime, and 1 s more in its upper bound: %+v", s.Gaps)
	}
	if e := s.Episodes[0]; e.Out.Total != 0 || e.Unobserved < 1000 || e.Unobserved > 1020 {
		t.Errorf("the episode has the downtime %v and %v unobserved, want 0 and 1 s", e.Out.Total, e.Unobserved)
	}
	if !slices.ContainsFunc(benchLine(&s).Values, func(m results.Measured) bool { return m.Unit == "unobserved-ms" && m.Value >= 1000 }) {
		t.Errorf("bench.txt has %v", benchLine(&s).Values)
	}
}

// SLO outages depend only on which probes are good.
func TestSLOByHand(t *testing.T) {
	for _, c := range []struct {
		name    string
		bad     func(node uint16, due time.Duration) bool
		cluster []Outage
		node1   []Outage
	}{
		{"none", func(uint16, time.Duration) bool { return false }, nil, nil},
		{"one probe of one node", func(n uint16, due time.Duration) bool { return n == 0 && due == 500*msec },
			nil, []Outage{{Start: 500, Length: 10}}},
		{"a node for 100 ms", func(n uint16, due time.Duration) bool { return n == 0 && due >= 500*msec && due < 600*msec },
			nil, []Outage{{Start: 500, Length: 100}}},
		{"all nodes for 100 ms", func(n uint16, due time.Duration) bool { return due >= 500*msec && due < 600*msec },
			[]Outage{{Start: 500, Length: 100}}, []Outage{{Start: 500, Length: 100}}},
		{"from before the base", func(n uint16, due time.Duration) bool { return due >= -50*msec && due < 50*msec },
			[]Outage{{Start: 0, Length: 50}}, []Outage{{Start: 0, Length: 50}}},
		{"until after the end", func(n uint16, due time.Duration) bool { return due >= 950*msec },
			[]Outage{{Start: 950, Length: 50, Censored: true}}, []Outage{{Start: 950, Length: 50, Censored: true}}},
		{"always", func(uint16, time.Duration) bool { return true },
			[]Outage{{Start: 0, Length: 1000, Censored: true}}, []Outage{{Start: 0, Length: 1000, Censored: true}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := probed(2, time.Second, msec)
			for i := range in.Samples {
				s := &in.Samples[i]
				if c.bad(s.Node, s.Due) {
					s.Done = s.Due + 101*msec // answered, but late
				}
			}
			p := newTrial(in).probes()
			sameOutages(t, "cluster", p.cluster[0].slo, c.cluster)
			sameOutages(t, "node 1", p.nodes[0][0].slo, c.node1)
		})
	}
}

func TestNoProbes(t *testing.T) {
	for name, in := range map[string]Input{
		"no samples": {Facts: facts(time.Second)},
		"no period":  func() Input { in := probed(1, time.Second, msec); in.Facts.Probe = 0; return in }(),
	} {
		p := newTrial(in).probes()
		if p.cluster[0].gaps.Measured || p.cluster[0].slo.Measured || same(p.cluster[0].gaps.Total, 0) {
			t.Errorf("%s: %+v", name, p.cluster)
		}
	}
}

// Probes that were sent late make no outage, but may hide one.
func TestGeneratorStall(t *testing.T) {
	in := probed(1, time.Second, msec)
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Due >= 400*msec && s.Due < 500*msec {
			s.Sent, s.Done = 500*msec, 501*msec
		}
	}
	g := newTrial(in).probes().cluster[0].gaps
	if g.Count != 0 || len(g.Uncounted) != 1 || g.Uncounted[0].Reason != "unobserved" || g.Uncounted[0].Upper < 100 {
		t.Errorf("%+v, want no outage, and 100 ms that were not observed", g)
	}
	s := Summary{Gaps: g}
	if got := newTrial(in).prober(&s); got.Pass {
		t.Errorf("gate passed: %+v", got)
	}
}

// Samples arrive in the order in which sessions delivered them, which must not affect the result.
func TestOrderDoesNotMatter(t *testing.T) {
	in := stallTrial()
	want := encoded(t, Analyze(in, Options{}))
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(in.Samples), func(i, j int) { in.Samples[i], in.Samples[j] = in.Samples[j], in.Samples[i] })
	if got := encoded(t, Analyze(in, Options{})); got != want {
		t.Error("the summary depends on the order of the samples")
	}
}

// With a few hundred responses, the longest pause counts as the usual one. It must not hide outages in
// streams that no validity check covers: one kind of operation, one node, or an imported history.
func TestHiccupBeforeTheFault(t *testing.T) {
	in := probed(2, 3*time.Second, msec, sec(0.3, 0.9), sec(1.5, 2))
	in.Faults = []bench.Interval{{Fault: "f", Start: time.Second, HealFrom: 2 * time.Second, End: 2 * time.Second}}
	got := newTrial(in).probes()
	if got.writes[0].gaps.Count != 2 || got.nodes[1][0].gaps.Count != 2 {
		t.Errorf("%d outages of writes and %d of a node, want 2", got.writes[0].gaps.Count, got.nodes[1][0].gaps.Count)
	}
	in.Facts.Elsewhere = &results.Elsewhere{}
	if got := newTrial(in).probes().cluster[0].gaps; got.Count != 2 || got.Max < 590 {
		t.Errorf("%+v, want both", got)
	}
}

// A fault after the measured period has no metrics.
func TestFaultAfterTheEnd(t *testing.T) {
	in := probed(2, 3*time.Second, msec)
	in.Faults = []bench.Interval{{Fault: "f", Start: 4 * time.Second, HealFrom: 5 * time.Second, End: 5 * time.Second}}
	e := Analyze(in, Options{}).Episodes[0]
	if e.Outcome.Ending != "" || !math.IsNaN(float64(e.Out.Total)) {
		t.Errorf("%+v, out %+v: want no figures", e.Outcome, e.Out)
	}
}

// A watch counts the outages that its --least flag selects, whatever happened before its first mark, and
// reports how many shorter gaps it left out.
func TestMinOutage(t *testing.T) {
	in := probed(1, 4*time.Second, msec, sec(0.3, 0.37), sec(0.5, 1.5), sec(2.5, 2.57), sec(3, 3.5))
	for i := range in.Samples {
		in.Samples[i].Kind = bench.Read
	}
	in.Faults = []bench.Interval{{Fault: "mark", Start: 2 * time.Second, HealFrom: 2 * time.Second, End: 2 * time.Second}}
	in.Facts.MinOutage = 400 * msec
	s := Analyze(in, Options{})
	if g := s.Gaps; g.Count != 2 || g.Total != 1500 || g.Threshold != 400 || g.Shorter != 2 || g.ShorterTotal != 140 {
		t.Errorf("%+v, want 2 outages of 1500 ms and 2 shorter gaps of 140 ms", g)
	}
	if row := Row(&s); row.Gaps != 2 || row.ReadGapTotal != row.GapTotal {
		t.Errorf("summary.csv has %d gaps of %v ms, and %v ms for reads", row.Gaps, row.GapTotal, row.ReadGapTotal)
	}
	for _, g := range s.Gates {
		if g.Name == "gap threshold" {
			t.Errorf("the user's own threshold is checked: %+v", g)
		}
	}
}
