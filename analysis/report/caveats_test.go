package report

import (
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/plot/plottest"
	"nines/analysis/saturation"
)

// A valid trial at one setting must not hide that the only trial at another setting is invalid.
func TestInvalidPointOfASweep(t *testing.T) {
	for name, affected := range map[string]string{"timeouts": "unnecessary elections per hour", "blocking": "time in doubt", "checkpoint": "median restart time"} {
		t.Run(name, func(t *testing.T) {
			all := slices.Clone(runs[name]())
			all[0].Valid, all[0].Gates = false, []analysis.Gate{{Name: analysis.GateLag, Scoped: true}}
			got := summaryOf(t, all, View{})
			tables, caveat, _ := strings.Cut(got, "Invalid:")
			mustSay(t, caveat, affected, "may be inaccurate")
			mustNotSay(t, got, "affects none", "on this network")
			if n := strings.Count(tables, "s†"); n != 1 {
				t.Errorf("%d times are marked, want only that of the invalid trial:\n%s", n, got)
			}
		})
	}
}

func TestUncertainGapIsNotedOnlyIfItMatters(t *testing.T) {
	for _, c := range []struct {
		name          string
		start, length analysis.MS
		noted         bool
	}{
		{"before the first fault", 1000, 300, false},
		{"small beside an outage of 8 s", 16_000, 300, false},
		{"large beside an outage of 8 s", 16_000, 2000, true},
		{"beside an outage of 1 s", 24_000, 300, true},
		{"at the start of the second fault", 19_900, 300, true},
	} {
		s := plottest.Trial(plottest.Service{Name: "a", Median: 1, Spread: 0.1, Stalls: []plottest.Stall{
			{Fault: "kill(leader)", Nodes: []string{"n1"}, From: 5, To: 15, Gap: 8},
			{Fault: "isolate(leader)", Nodes: []string{"n1"}, From: 20, To: 23, Gap: 1},
		}}, plottest.Config{Seconds: 30, Rate: 100, Seed: 1})
		s.Gaps.Uncounted = []analysis.Outage{{Start: c.start, Length: c.length, Upper: c.length, Reason: "slowdown"}}
		if got := summaryOf(t, []analysis.Summary{s}, View{}); strings.Contains(flat(got), "may hide an outage") != c.noted {
			t.Errorf("%s: want a note: %v, got:\n%s", c.name, c.noted, got)
		}
	}
}

func TestUncertainGapIsComparedWithTheReadDowntimeShown(t *testing.T) {
	for _, readsShown := range []bool{false, true} {
		s := plottest.Trial(plottest.Service{Name: "a", Median: 1, Spread: 0.1, Stalls: []plottest.Stall{
			{Fault: "kill(leader)", Nodes: []string{"n1"}, From: 5, To: 15, Gap: 8},
			{Fault: "isolate(leader)", Nodes: []string{"n1"}, From: 20, To: 23, Gap: 1},
		}}, plottest.Config{Seconds: 30, Rate: 100, Seed: 1})
		long, short := s.Episodes[0].Out, s.Episodes[1].Out
		s.Episodes[0].Out, s.Episodes[0].OutWrites, s.Episodes[0].OutReads = short, long, short
		s.Episodes[1].OutWrites, s.Episodes[1].OutReads = short, short
		if readsShown { // the column appears if reads were down for longer than writes under any fault
			s.Episodes[1].OutReads = long
		}
		s.Gaps.Uncounted = []analysis.Outage{{Start: 16_000, Length: 300, Upper: 300, Reason: "slowdown"}}
		if got := summaryOf(t, []analysis.Summary{s}, View{}); strings.Contains(flat(got), "may hide an outage") != readsShown {
			t.Errorf("want a note: %v, got:\n%s", readsShown, got)
		}
	}
}

// Invalid trials say nothing about the system, so it must not appear to have failed at their rate.
func TestKneeLimitedByInvalidTrials(t *testing.T) {
	for _, c := range []struct {
		state                 saturation.State
		check, result, remedy string
	}{
		{saturation.Confirmed, analysis.GateLag, "may be much higher", "Stop other work"},
		{saturation.Confirmed, analysis.GateSteady, "may be much higher", "Raise --duration"},
		{saturation.Unconfirmed, analysis.GateNoise, "unknown", "Stop other work"},
		{saturation.None, analysis.GateEnough, "unknown", "Raise --duration"},
		{saturation.None, analysis.GateAccounting, "unknown", "A record is incomplete"},
	} {
		search := singleSystemSearch()
		a := &search.Systems[0]
		a.Knee.State, a.Knee.Limit, a.Open[0].Gates = c.state, saturation.ByGenerator, []string{c.check}
		var out strings.Builder
		if err := EndingKnees(&out, search, nil, View{}); err != nil {
			t.Fatal(err)
		}
		table, caveats, _ := strings.Cut(out.String(), "Knee of a:")
		mustNotSay(t, table, "1050")
		mustSay(t, caveats, c.result+", as trials at 1050 ops/s were invalid", c.remedy)
	}
}
