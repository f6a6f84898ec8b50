package report

import (
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/results"
	"nines/testbed/support/golden"
)

func TestNodeThatNeverServesAgainLeadsTheSummary(t *testing.T) {
	messages := golden.Open(t)
	outage := func(t *analysis.Summary, unfinished bool) {
		o := analysis.Outage{Start: 1000, Length: 9000, Censored: unfinished}
		t.ByNode = []analysis.NodeOut{{Node: "n1"}, {Node: "n2", Gaps: analysis.Outages{List: []analysis.Outage{o}}}}
	}
	for _, c := range []struct {
		name     string
		change   func(*analysis.Summary)
		reported bool
	}{
		{"up, but not serving", func(t *analysis.Summary) { outage(t, true) }, true},
		{"recovered", func(t *analysis.Summary) { outage(t, false) }, false},
		{"down, without probes", func(t *analysis.Summary) {
			t.ByNode = nil
			t.Facts.Notes = map[string]string{results.NoteConverged: "not within 10s"}
			t.Facts.Statuses = []results.Final{{Node: "n1", Up: true}, {Node: "n2"}}
		}, true},
		{"the fault lasted to the end", func(t *analysis.Summary) {
			outage(t, true)
			t.Episodes = slices.Clone(t.Episodes)
			t.Episodes[0].End = analysis.MS(t.Facts.Duration.Milliseconds())
		}, false},
		{"the whole service is down", func(t *analysis.Summary) {
			outage(t, true)
			t.Gaps.List = t.ByNode[1].Gaps.List
		}, false},
	} {
		all := withChecks(analysis.VerdictOK)
		c.change(&all[1])
		headline := summarize(all).Headline
		if c.reported != (len(headline) == 1) {
			t.Errorf("%s: %+v", c.name, headline)
		} else if c.reported {
			mustSay(t, summaryOf(t, all, View{}), "bad #1, n2 ")
			messages.Check(t, c.name, messageText(headline[0]))
		}
	}
}

func TestLeakedGoroutinesAreAWarning(t *testing.T) {
	all := withChecks(analysis.VerdictOK)
	all[1].Facts.Notes = map[string]string{results.NoteGoroutinesLeft: "main.tick (main.go:7)"}
	var shown strings.Builder
	if err := Ending(&shown, all, View{Width: 100}); err != nil {
		t.Fatal(err)
	}
	mustSay(t, shown.String(), "Leaked goroutines", "main.tick (main.go:7)")
}
