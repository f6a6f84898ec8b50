package report

import (
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/analysis/internal/render"
	"nines/analysis/internal/section"
	"nines/analysis/plot"
	"nines/analysis/project"
	"nines/results"
	"nines/testbed/support/golden"
)

// ofShards analyzes a synthetic trial, without its checks.
func ofShards(in record.Input) []analysis.Summary {
	s := analysis.Analyze(in, analysis.Options{})
	s.Valid = true
	s.Gates = nil
	s.Verdict = analysis.VerdictNA
	s.Checks = nil
	s.Stale = nil
	return []analysis.Summary{s}
}

func shardEnding(t *testing.T, all []analysis.Summary) string {
	t.Helper()
	var b strings.Builder
	if err := Ending(&b, all, View{Width: 100}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func shardTable(t *testing.T, all []analysis.Summary) section.Table {
	t.Helper()
	tables := summarize(all).Tables
	at := slices.IndexFunc(tables, func(t section.Table) bool { return t.Title == "Downtime by shard" })
	if at < 0 {
		t.Fatal("the summary has no table of shards")
	}
	return tables[at]
}

func TestSummaryOfShards(t *testing.T) {
	all := ofShards(recordtest.TwoFailovers(recordtest.Cluster{Shards: 3, Routed: true}))
	for i, want := range []float64{3000, 2000, 300} {
		if got := shardTable(t, all).Rows[i][1].Value.Estimate; got < want-50 || got > want+50 {
			t.Errorf("shard %d had %v ms of write downtime, want %v", i+1, got, want)
		}
	}
	got := shardEnding(t, all)
	mustNotSay(t, got, "partial outage", "Node down", "in doubt")
	golden.Open(t).Check(t, "summary", got)
}

func TestSummaryOfManyShards(t *testing.T) {
	all := ofShards(recordtest.TwoFailovers(recordtest.Cluster{Shards: 30, Routed: true}))
	if rows := shardTable(t, all).Rows; len(rows) != 8 || rows[7][1].Value.Estimate > 350 {
		t.Errorf("%d rows, want the 7 worst shards and one for the others", len(rows))
	}
	golden.Open(t).Check(t, "summary", shardEnding(t, all))
}

func TestWatchOfShardsNamesOnlyDeadNodes(t *testing.T) {
	for _, routed := range []bool{true, false} {
		in := recordtest.TwoFailovers(recordtest.Cluster{Shards: 3, Routed: routed})
		in.Facts.Host = results.Endpoints
		in.Facts.Kind = results.WatchKind
		in.Facts.MinOutage = 100 * time.Millisecond
		in.Faults = nil
		var down []string
		for _, m := range summarize(ofShards(in)).Warnings {
			if m.Label == "Node down" {
				down = append(down, strings.Fields(m.Text)[0])
			}
		}
		if !slices.Equal(down, []string{"n1", "n3"}) {
			t.Errorf("routed %t: %v were down, want n1 and n3", routed, down)
		}
	}
}

func TestPartialView(t *testing.T) {
	in := recordtest.Cluster{Shards: 2, Routed: true, Duration: 5 * time.Second}.Input()
	recordtest.Crash(&in, "n2", recordtest.Sec(2, 3))
	in.Facts.PartialView = "s3 has no probe key"
	all := ofShards(in)
	if m := summarize(all).Headline; len(m) == 0 || !strings.Contains(m[0].Text, in.Facts.PartialView) {
		t.Errorf("the headline is %+v", m)
	}
	golden.Open(t).Check(t, "summary", shardEnding(t, all))
	if s := project.Collect([]project.Run{{Summaries: all}}, project.Gap)[0]; len(s.Episodes) > 0 || len(s.LeftOut) != 1 {
		t.Errorf("the projection uses %+v, and leaves out %q", s.Episodes, s.LeftOut)
	}
}

func TestLaneForEachShard(t *testing.T) {
	named := recordtest.TwoFailovers(recordtest.Cluster{Shards: 3, Routers: 1})
	named.Facts.Shards[0].Name = "<b>eu</b>"
	named.Facts.Shards[2].Name = "customers-us-east"
	oneNodeEach := recordtest.Sharded(func(owner int, at time.Duration) bool { return owner == 1 && at > time.Second })
	for want, in := range map[string]record.Input{
		"r1 <b>eu</b> n1 n2 s2 n3 n4 customers-us-east n5 n6": named,
		"shard n1 n1 shard n2 n2 shard n3 n3":                 oneNodeEach,
		"s1 n1 n2 s2 n3 n4 s3 s4 s5 s6 s7 s8":                 recordtest.TwoFailovers(recordtest.Cluster{Shards: 8, Routed: true}),
	} {
		all := ofShards(in)
		tracks := plot.Tracks(&all[0], nil, plot.SharedScales(all))
		if got := strings.Join(tracks[1].Rows, " "); got != want {
			t.Errorf("the lanes are %s, want %s", got, want)
		}
		page, err := render.RunPage(section.NewReport(results.Manifest{}, all), "")
		if err != nil {
			t.Fatal(err)
		}
		mustNotSay(t, string(page), "<b>eu")
	}
}
