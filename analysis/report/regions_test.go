package report

import (
	"slices"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/section"
	"nines/analysis/internal/speed"
	"nines/results"
)

func TestTheReportNamesLocations(t *testing.T) {
	all := quickstart()[1:3]
	lead := func(s *analysis.Summary, node, failure string) {
		s.Facts.Adapter = s.Facts.System
		s.Facts.Placement = &results.Placement{Regions: []string{"Dallas", "Washington", "London"}, Leader: "n2", Failure: failure}
		s.Roles = []analysis.NodeRoles{{Node: node, Spans: []analysis.RoleSpan{{To: 60000, Role: analysis.RoleLeads}}}}
		s.ByRegion = []speed.RegionLatency{{Region: "Dallas", Steady: analysis.Quantiles{N: 500, P50: 64}}}
	}
	lead(&all[0], "n2", "")
	lead(&all[1], "n2", "")
	got := summaryOf(t, all, View{Width: 200})
	mustSay(t, got, "n2 (Washington)")
	mustNotSay(t, got, "not ranked")

	lead(&all[1], "n3", "the reason")
	mustSay(t, summaryOf(t, all, View{Width: 200}), "n2 (Washington)", "n3 (London)", "the reason", "not ranked")

	parts := section.NewReport(results.Manifest{}, all).Parts(section.Page)
	at := slices.IndexFunc(parts, func(p section.Part) bool { return p.Section == "regions" })
	if at < 0 || parts[at].Tables[0].Rows[0][2].Value.Estimate != 64 {
		t.Error("the report lacks the p50 latency of Dallas")
	}
}
