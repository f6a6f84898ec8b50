package report

import (
	"fmt"
	"testing"

	"nines/analysis"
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
