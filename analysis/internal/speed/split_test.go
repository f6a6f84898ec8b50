package speed

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/testbed/support/property"
)

func TestSplits(t *testing.T) {
	in := record.Input{Facts: recordtest.Facts(8 * time.Second)}
	in.Facts.Nodes = []string{"n1", "n2"}
	in.Samples = append(in.Samples, recordtest.Writes(bench.Main, 0, 0, 10*msec, 0, 8*time.Second, msec)...)
	in.Samples = append(in.Samples, recordtest.Writes(bench.Main, 1, 5*msec, 10*msec, 0, 8*time.Second, 2*msec)...)
	for i := range in.Samples[800:] {
		in.Samples[800+i].Kind = bench.Read
	}
	in.Faults = []bench.Interval{
		{Fault: "a", Start: 2 * time.Second, Injected: 2 * time.Second, HealFrom: 3 * time.Second, End: 3500 * msec},
		{Fault: "skipped", NA: "no leader", Start: 3 * time.Second},
		{Fault: "b", Start: 5 * time.Second, Injected: 5 * time.Second, HealFrom: 6 * time.Second, End: 6 * time.Second},
	}
	type group struct{ kind, node, phase string }
	want := map[group]uint64{
		{kind: "read"}: 800, {kind: "write"}: 800,
		{node: "n1"}: 800, {node: "n2"}: 800,
		{phase: "before"}: 400, {phase: "during"}: 400, {phase: "after"}: 800,
		{phase: "during 1 a"}: 200, {phase: "after 1 a"}: 400,
		{phase: "during 3 b"}: 200, {phase: "after 3 b"}: 400,
	}
	got := newTrial(in).splits()
	if len(got) != len(want) {
		t.Errorf("%d groups, want %d", len(got), len(want))
	}
	for _, l := range got {
		n, ok := want[group{l.Kind, l.Node, l.Phase}]
		if !ok || l.Response.N != n || l.Service.N != n {
			t.Errorf("%s%s%s: %d operations, want %d", l.Kind, l.Node, l.Phase, l.Response.N, n)
		}
	}
	if got[0].Kind != "read" || got[0].Response.P50 != 2 || got[1].Response.P50 != 1 {
		t.Errorf("medians of reads and writes: %v and %v, want 2 and 1", got[0].Response.P50, got[1].Response.P50)
	}
}

// The phases before, during and after partition the measured period, even if faults overlap.
func TestPhasesPartition(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		const end = 100
		instant := rapid.IntRange(0, end+20)
		var faults []bench.Interval
		for range rapid.IntRange(1, 5).Draw(t, "faults") {
			from := time.Duration(instant.Draw(t, "start"))
			heal := from + time.Duration(instant.Draw(t, "heal"))
			faults = append(faults, bench.Interval{Fault: "f", Start: from, HealFrom: heal, End: heal + time.Duration(instant.Draw(t, "end"))})
		}
		in := record.Input{Facts: recordtest.Facts(end), Faults: faults}
		for due := range time.Duration(end) {
			in.Samples = append(in.Samples, bench.Sample{Due: due, Class: bench.Main, Kind: bench.Read, Outcome: bench.Rejected})
		}
		tr := newTrial(in)
		seen := map[*bench.Sample]string{}
		for _, p := range tr.phases()[:3] {
			for s := range p.of(tr).All {
				if seen[s] != "" {
					t.Fatalf("%d ns is both %s and %s", s.Due, seen[s], p.name)
				}
				seen[s] = p.name
				during := slices.ContainsFunc(faults, func(f bench.Interval) bool { return f.Start <= s.Due && s.Due < f.HealFrom })
				if during != (p.name == "during") {
					t.Fatalf("%d ns is %q in %+v", s.Due, p.name, faults)
				}
			}
		}
		if len(seen) != end {
			t.Fatalf("%d of %d ns are in a phase", len(seen), end)
		}
	})
}

// With many faults, their phases are not listed individually.
func TestManyFaultsHaveNoPhases(t *testing.T) {
	for _, l := range newTrial(recordtest.ThirtyEpisodes()).splits() {
		if strings.Contains(l.Phase, "f") && l.Phase != "before" && l.Phase != "after" {
			t.Errorf("there is a phase %q", l.Phase)
		}
	}
}
