package downtime

import (
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/property"
)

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
		{"80 ms", []record.Period{{From: 302 * msec, To: 380 * msec}}, []Outage{{Start: 311, Length: 70}}},
		// The probe due at 300 ms is sent just as the stall begins, so the last response is at 291 ms.
		{"80 ms, another phase", []record.Period{{From: 300 * msec, To: 380 * msec}}, []Outage{{Start: 301, Length: 80}}},
		{"three periods are not a gap", []record.Period{{From: 302 * msec, To: 330 * msec}}, nil},
		{"a little more is", []record.Period{{From: 302 * msec, To: 331 * msec}}, []Outage{{Start: 311, Length: 21}}},
		{"begins before the base", []record.Period{{From: -500 * msec, To: 100 * msec}}, []Outage{{Start: 0, Length: 101}}},
		{"all before the base", []record.Period{{From: -500 * msec, To: -100 * msec}}, nil},
		{"goes on at the end", []record.Period{{From: 1902 * msec, To: 2100 * msec}}, []Outage{{Start: 1911, Length: 89, Censored: true}}},
		{"all the time", []record.Period{{From: -1000 * msec, To: 2100 * msec}}, []Outage{{Start: 0, Length: 2000, Censored: true}}},
		{"two", []record.Period{{From: 302 * msec, To: 380 * msec}, {From: 1002 * msec, To: 2002 * msec}}, []Outage{{Start: 311, Length: 70}, {Start: 1011, Length: 989, Censored: true}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := recordtest.Probed(1, end, msec, c.stalls...)
			in.Facts.Deadline = 20 * msec // a silence shorter than the deadline would be latency
			p := probesOf(in)
			sameOutages(t, "cluster gaps", p.cluster[0].gaps, c.gaps)
			sameOutages(t, "gaps of the node", p.nodes[0][0].gaps, c.gaps)
		})
	}
}

func sameOutages(t *testing.T, what string, got Outages, want []Outage) {
	t.Helper()
	bad := len(got.List) != len(want) || got.Count != len(want)
	var total, longest number.MS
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
	property.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(1, 5).Draw(t, "nodes")
		length := time.Duration(rapid.Int64Range(1, int64(3*time.Second)).Draw(t, "length"))
		from := time.Duration(rapid.Int64Range(int64(msec), int64(2*time.Second)).Draw(t, "from"))
		service := time.Duration(rapid.Int64Range(1, int64(5*msec)).Draw(t, "service"))
		stall := record.Period{From: from, To: from + length}
		in := recordtest.Probed(n, 6*time.Second, service, stall)
		in.Facts.Deadline = rapid.SampledFrom([]time.Duration{30 * msec, 100 * msec}).Draw(t, "deadline")
		p := probesOf(in)
		for i, list := range append(p.nodes, p.cluster) {
			o := list[0]
			what := fmt.Sprintf("node %d", i+1)
			if i == n {
				what = "cluster"
			}
			if length >= in.Facts.Deadline {
				found(t, what+" gap", o.gaps, stall, length)
			} else if length < in.Facts.Deadline-recordtest.ProbePeriod && o.gaps.Count > 0 {
				t.Fatalf("%s: a silence of %v is an outage", what, length)
			}
			want := length + 2*service - in.Facts.Deadline
			if o.gaps.Count > 0 {
				want = length
			}
			if want > 2*recordtest.ProbePeriod {
				found(t, what+" SLO outage", o.slo, stall, want)
			} else if want < -recordtest.ProbePeriod && o.slo.Count > 0 {
				t.Fatalf("%s: SLO outages %+v in a stall of %v", what, o.slo, length)
			}
		}
	})
}

func found(t *rapid.T, what string, o Outages, stall record.Period, length time.Duration) {
	switch {
	case o.Count == 0 && length > 4*recordtest.ProbePeriod:
		t.Fatalf("%s of %v not found", what, length)
	case o.Count > 0 && length < 3*recordtest.ProbePeriod/2, o.Count > 1:
		t.Fatalf("%s: %+v in a stall of %v", what, o, length)
	case o.Count == 0:
		return
	}
	got := o.List[0]
	if diff := got.Length - number.Millis(length); diff > number.Millis(recordtest.ProbePeriod) || diff < -number.Millis(recordtest.ProbePeriod) {
		t.Fatalf("%s of %v measured as %v ms", what, length, got.Length)
	}
	if got.Start < number.Millis(stall.From)-number.Millis(recordtest.ProbePeriod) || got.Start > number.Millis(stall.From)+number.Millis(recordtest.ProbePeriod) {
		t.Fatalf("%s in a stall that begins at %v: begins at %v ms", what, stall.From, got.Start)
	}
}

// Two of three nodes never respond. A stall of the third is then a full outage, and is measured to
// within one probe period.
func TestGapOfLastAvailableNode(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		length := time.Duration(rapid.Int64Range(int64(4*recordtest.ProbePeriod), int64(time.Second)).Draw(t, "length"))
		from := time.Duration(rapid.Int64Range(int64(msec), int64(time.Second)).Draw(t, "from"))
		in := recordtest.Probed(3, 3*time.Second, msec, record.Period{From: from, To: from + length})
		for i := range in.Samples {
			if in.Samples[i].Node != 1 {
				in.Samples[i].Outcome = bench.Unknown
			}
		}
		in.Facts.Deadline = 30 * msec // so that no stall is only latency
		p := probesOf(in)
		found(t, "cluster gap", p.cluster[0].gaps, record.Period{From: from, To: from + length}, length)
		sameOutagesRapid(t, p.nodes[0][0].gaps, 3000)
	})
}

func sameOutagesRapid(t *rapid.T, o Outages, length number.MS) {
	if o.Count != 1 || o.Max != length || !o.List[0].Censored {
		t.Fatalf("a node that never answered: %+v", o)
	}
}

// Without a gap, SLO outages depend only on which probes are good.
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
			in := recordtest.Probed(2, time.Second, 99*msec)
			for i := range in.Samples {
				s := &in.Samples[i]
				if c.bad(s.Node, s.Due) {
					s.Done = s.Due + 101*msec // answered, but late
				}
			}
			p := probesOf(in)
			sameOutages(t, "cluster", p.cluster[0].slo, c.cluster)
			sameOutages(t, "node 1", p.nodes[0][0].slo, c.node1)
		})
	}
}

func TestNoProbes(t *testing.T) {
	for name, in := range map[string]record.Input{
		"no samples": {Facts: recordtest.Facts(time.Second)},
		"no period":  func() record.Input { in := recordtest.Probed(1, time.Second, msec); in.Facts.Probe = 0; return in }(),
	} {
		p := probesOf(in)
		if p.cluster[0].gaps.Measured || p.cluster[0].slo.Measured || recordtest.Same(p.cluster[0].gaps.Total, 0) {
			t.Errorf("%s: %+v", name, p.cluster)
		}
		if reads := p.ByKind()[bench.Read]; reads.Gaps.Measured {
			t.Errorf("%s: reads %+v", name, reads)
		}
	}
}

// Probes that were sent late make no outage, but may hide one.
func TestGeneratorStall(t *testing.T) {
	in := recordtest.Probed(1, time.Second, msec)
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Due >= 400*msec && s.Due < 500*msec {
			s.Sent, s.Done = 500*msec, 501*msec
		}
	}
	g := probesOf(in).cluster[0].gaps
	if g.Count != 0 || len(g.Uncounted) != 1 || g.Uncounted[0].Reason != "unobserved" || g.Uncounted[0].Upper < 100 {
		t.Errorf("%+v, want no outage, and 100 ms that were not observed", g)
	}
}

// With a few hundred responses, the longest pause counts as the usual one. It must not hide outages in
// streams that no validity check covers: one kind of operation, one node, or an imported history.
func TestHiccupBeforeTheFault(t *testing.T) {
	in := recordtest.Probed(2, 3*time.Second, msec, recordtest.Sec(0.3, 0.9), recordtest.Sec(1.5, 2))
	in.Faults = []bench.Interval{{Fault: "f", Start: time.Second, HealFrom: 2 * time.Second, End: 2 * time.Second}}
	got := probesOf(in)
	if got.writes[0].gaps.Count != 2 || got.nodes[1][0].gaps.Count != 2 {
		t.Errorf("%d outages of writes and %d of a node, want 2", got.writes[0].gaps.Count, got.nodes[1][0].gaps.Count)
	}
	in.Facts.Kind = results.ImportKind
	in.Facts.Elsewhere = &results.Elsewhere{}
	if got := probesOf(in).cluster[0].gaps; got.Count != 2 || got.Max < 590 {
		t.Errorf("%+v, want both", got)
	}
}

// Outages are measured by the trial's own clock, however wrong the agents' clocks are.
func TestOutagesUseTrialClock(t *testing.T) {
	in := recordtest.UncheckedTrial()
	want := analyze(in)
	in.Facts.Agents = []results.Agent{{Error: 9 * msec}, {Error: 9 * msec}}
	for i := range in.Samples {
		s := &in.Samples[i]
		if s.Class != bench.Main {
			continue
		}
		off := 9 * msec
		if s.Agent = uint8(1 + i%2); s.Agent == 2 {
			off = -off
		}
		s.Due, s.Sent, s.Done = s.Due+off, s.Sent+off, s.Done+off
	}
	got := analyze(in)
	if got.Gaps.Count != 1 || got.Gaps.Max != want.Gaps.Max || got.Episodes[0].Inject.Gap != want.Episodes[0].Inject.Gap {
		t.Errorf("gaps %+v, want %+v; episode %+v, want %+v", got.Gaps, want.Gaps, got.Episodes[0].Inject.Gap, want.Episodes[0].Inject.Gap)
	}
}
