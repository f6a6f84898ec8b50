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

func TestContentionHasTablesAndAChartForEachCondition(t *testing.T) {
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
	mustSay(t, text(tablesIn(all, "contention")...), "links=lan", "links=3-region", "2pc | 8.00 | 60.0", "2pc | 92% | 40%")
	charts := plot.Contention(all)
	if len(charts) != 2 {
		t.Fatalf("%d charts, want 2", len(charts))
	}
	mustSay(t, charts[1].Alt, "2pc with 8 accounts: 8.00 commits per second, 92% aborts")
	if _, err := charts[1].SVG(plot.Page); err != nil {
		t.Error(err)
	}
}

func TestConflictsHaveTablesAndAPanelForEachRegion(t *testing.T) {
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
	mustSay(t, text(tablesIn(all, "conflicts")...), "0% | 50%", "epaxos | 20.0 ms | 70.0 ms", "epaxos | 40.0 ms | 140 ms")
	charts := plot.Conflicts(all)
	if len(charts) != 1 {
		t.Fatalf("%d charts, want 1", len(charts))
	}
	mustSay(t, charts[0].Alt, "near, epaxos, 0% conflicts: p50 10 ms, p99 20 ms", "far, epaxos, 50% conflicts: p50 80 ms, p99 160 ms")
	if _, err := charts[0].SVG(plot.Narrow); err != nil {
		t.Error(err)
	}
}
