package report

import (
	"fmt"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/speed"
	"nines/analysis/plot"
	"nines/analysis/plot/plottest"
	"nines/bench"
	"nines/results"
)

func TestContentionHasATableAndAChart(t *testing.T) {
	var all []analysis.Summary
	s := plottest.Commit()[0]
	s.Facts.Object = bench.Accounts
	for _, links := range []string{"lan", "3-region"} {
		for _, accounts := range []uint64{60, 8} {
			s.Facts.System = fmt.Sprintf("2pc,links=%s,accounts=%d", links, accounts)
			s.Facts.Variant = []results.Variable{{Name: "links", Value: links}, {Name: "accounts", Value: fmt.Sprint(accounts)}}
			s.Facts.Bank = &results.Bank{Accounts: accounts}
			s.Throughput = float64(accounts)
			aborted := 2000 - 20*accounts
			s.Counts = analysis.Counts{Due: 2000, OK: 2000 - aborted, Rejected: aborted, Aborted: aborted}
			all = append(all, s)
		}
	}
	mustSay(t, text(tablesIn(all, "sweeps")...), "2pc, links=lan | 8 | 8.00 ops/s | 92%", "2pc, links=3-region | 60 | 60.0 ops/s | 40%")
	mustSay(t, text(summarize(all).Tables...), "2pc, links=lan | 8.00 | 60.0", "2pc, links=3-region | 92% | 40%")
	charts := plot.Sweeps(all)
	if len(charts) != 1 {
		t.Fatalf("%d charts, want 1", len(charts))
	}
	mustSay(t, charts[0].Alt, "2pc, links=3-region, commits: 8/s at 8, 60/s at 60", "92% at 8, 40% at 60")
	if _, err := charts[0].SVG(plot.Page); err != nil {
		t.Error(err)
	}
}

func TestConflictsHaveATableAndAPanelForEachRegion(t *testing.T) {
	var all []analysis.Summary
	s := plottest.Commit()[0]
	s.Episodes = nil
	latency := func(p50 analysis.MS) analysis.Quantiles {
		q := s.Response
		q.P50 = p50
		q.P99 = 2 * p50
		return q
	}
	for _, percent := range []analysis.MS{50, 0} {
		s.Facts.Conflicts = float64(percent) / 100
		s.Facts.System = fmt.Sprintf("epaxos,conflicts=%v", s.Facts.Conflicts)
		s.Facts.Variant = []results.Variable{{Name: "conflicts", Value: fmt.Sprint(s.Facts.Conflicts)}}
		s.Response = latency(20 + percent)
		s.ByRegion = []speed.RegionLatency{{Region: "near", Response: latency(10 + percent)}, {Region: "far", Response: latency(30 + percent)}}
		all = append(all, s)
	}
	mustSay(t, text(tablesIn(all, "sweeps")...), "epaxos | 0% | 20.0 ms | 40.0 ms | 10.0 ms | 30.0 ms", "epaxos | 50% | 70.0 ms | 140 ms | 60.0 ms | 80.0 ms")
	charts := plot.Sweeps(all)
	if len(charts) != 1 {
		t.Fatalf("%d charts, want 1", len(charts))
	}
	mustSay(t, charts[0].Alt, "near: 10 ms at 0%, 60 ms at 50%", "far: 30 ms at 0%, 80 ms at 50%")
	if _, err := charts[0].SVG(plot.Narrow); err != nil {
		t.Error(err)
	}
}
