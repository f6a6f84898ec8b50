package report

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"nines/analysis/compare"
	"nines/results"
)

// documentsOf returns the forms of a comparison that are read away from the terminal.
func documentsOf(t *testing.T, c *compare.Comparison, judged []compare.Judgement, a, b compare.Run) (markdown, page string) {
	t.Helper()
	text, err := ComparisonMarkdown(c, judged)
	if err != nil {
		t.Fatal(err)
	}
	html, err := ComparisonPage(c, judged, a, b)
	if err != nil {
		t.Fatal(err)
	}
	return string(text), string(html)
}

func TestDocumentsKeepTheCaveatsOfEveryPass(t *testing.T) {
	a, b := syntheticRun("a", 4, 1), syntheticRun("b", 4, 1)
	c, err := compare.Usual().Runs(a, b)
	if err != nil {
		t.Fatal(err)
	}
	c.LeftOut = []compare.LeftOut{{Side: "B", Trial: "toy-5", Why: "it is invalid"}}
	var judged []compare.Judgement
	var caveats []string
	for i := range 5 {
		caveats = append(caveats, fmt.Sprint("caveat number ", i))
		judged = append(judged, compare.Judgement{Pair: "toy", Condition: "gaps < 9", Outcome: compare.Kept, Why: "1; " + caveats[i]})
		markdown, page := documentsOf(t, &c, judged, a, b)
		for _, document := range []string{markdown, page} {
			mustSay(t, document, caveats...)
			mustNotSay(t, document, "--tables")
		}
	}
}

func TestVerdictIsExplainedIfItsIntervalDisagrees(t *testing.T) {
	a, b := syntheticRun("a", 4, 1), syntheticRun("b", 4, 1)
	const evidence = "5 trials paired by seed"
	for _, x := range []struct {
		row        compare.Row
		low        compare.Number
		says, note string
		onPage     string
	}{
		{compare.Row{Says: compare.Worse, ProvedBy: evidence}, -3, "worse*", evidence, "worse according to a threshold"},
		{compare.Row{Says: compare.Nothing}, 3, "unclear", "can exclude 0", "can exclude 0"},
	} {
		c, err := compare.Usual().Runs(a, b)
		if err != nil {
			t.Fatal(err)
		}
		row := x.row
		row.Metric = "response_p50_ms"
		row.Chosen = true
		row.A = 100
		row.B = 130
		row.Adjusted = 0.2
		row.Change = compare.Change{Value: 30, Lo: x.low, Hi: 65}
		row.Percent = row.Change
		c.Pairs[0].Rows = []compare.Row{row}

		var summary, tables bytes.Buffer
		if err := EndingComparison(&summary, &c, nil, View{}); err != nil {
			t.Fatal(err)
		}
		if err := Comparison(&tables, &c, nil, 140); err != nil {
			t.Fatal(err)
		}
		mustSay(t, summary.String(), x.says, x.note)
		mustSay(t, tables.String(), x.says, x.note)
		markdown, page := documentsOf(t, &c, nil, a, b)
		mustSay(t, markdown, x.note)
		mustSay(t, page, x.note, x.onPage)
	}
}

func TestWatchesGetNoAdviceToRepeat(t *testing.T) {
	watched := func(dir string) compare.Run {
		run := syntheticRun(dir, 1, 1)
		run.Trials[0].Summary.Facts.Kind = results.WatchKind
		run.Trials[0].Summary.Facts.MinOutage = time.Second
		return run
	}
	got := comparisonSummary(t, compare.Metrics(), watched("a"), watched("b"))
	mustSay(t, got, "may go undetected")
	mustNotSay(t, got, "--repeat")
}
