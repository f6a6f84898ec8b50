package report

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/compare"
	"nines/analysis/internal/recordtest"
	"nines/analysis/threshold"
	"nines/internal/table"
)

// threeOutages returns the summaries of some repeats, each of which has three parts with an outage of 1 s.
func threeOutages(t *testing.T, repeats int) (all []analysis.Summary) {
	t.Helper()
	failover := recordtest.Failover{Length: 12 * time.Second, Outage: time.Second, Service: time.Millisecond, Refuses: true}
	for repeat := 1; repeat <= repeats; repeat++ {
		for _, dir := range recordtest.StoreAll(t, recordtest.InParts(repeat, failover, failover, failover)...) {
			s, err := analysis.Trial(dir, analysis.Options{})
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, s)
		}
	}
	return all
}

func TestThresholdsJudgeAllPartsOfATrial(t *testing.T) {
	whole := threeOutages(t, 1)
	for text, want := range map[string]struct{ whole, withoutAPart threshold.Status }{
		"gaps <= 1":                {threshold.Fail, threshold.Fail},
		"gaps <= 2":                {threshold.Fail, threshold.Inconclusive},
		"gaps = 3":                 {threshold.Pass, threshold.Inconclusive},
		"gap_total < 2.5s":         {threshold.Fail, threshold.Inconclusive},
		"gap_max < 1.5s":           {threshold.Pass, threshold.Inconclusive},
		"write_downtime < 1.5s":    {threshold.Pass, threshold.Inconclusive},
		"leader_changes <= 4":      {threshold.Fail, threshold.Inconclusive},
		"failed_requests < 500":    {threshold.Fail, threshold.Inconclusive},
		"error_rate < 7%":          {threshold.Fail, threshold.Inconclusive},
		"write_availability > 93%": {threshold.Fail, threshold.Inconclusive},
		"requests > 5000":          {threshold.Pass, threshold.Inconclusive},
		"median(gap_total) < 3.5s": {threshold.Pass, threshold.Inconclusive},
	} {
		th, err := threshold.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := th.Evaluate(whole, nil); len(got) != 1 || got[0].Status != want.whole {
			t.Errorf("%s: got %+v, want status %v", text, got, want.whole)
		}
		for missing := range whole {
			got := th.Evaluate(slices.Delete(slices.Clone(whole), missing, missing+1), nil)
			if len(got) != 1 || got[0].Status != want.withoutAPart {
				t.Errorf("%s without part %d: got %+v, want status %v", text, missing+1, got, want.withoutAPart)
			}
		}
	}
}

func TestBenchAndCompareCountWholeTrials(t *testing.T) {
	const repeats = 4
	all := threeOutages(t, repeats)
	if lines := BenchLines(all); len(lines) != repeats {
		t.Errorf("bench.txt has %d lines, want %d", len(lines), repeats)
	}
	c := compareRuns(t, all, all[:len(all)-1])
	pair := c.Pairs[0]
	if pair.A.Trials != repeats || pair.B.Trials != repeats-1 || len(c.LeftOut) != 1 {
		t.Errorf("compared %d trials with %d, and left out %v", pair.A.Trials, pair.B.Trials, c.LeftOut)
	}
	if row := rowOf(t, c, "write_downtime_ms"); row.A < 2900 || row.A > 3100 || row.B != row.A {
		t.Errorf("the write downtime is %v and %v ms, want 3 s on both sides", row.A, row.B)
	}
}

// undividedOutages returns the summaries of some repeats, each of which has three outages of 1 s in one part.
func undividedOutages(repeats int, period time.Duration) (all []analysis.Summary) {
	failover := recordtest.Failover{Length: period, Outage: time.Second, Service: time.Millisecond, Refuses: true}
	for repeat := 1; repeat <= repeats; repeat++ {
		in := recordtest.Failovers(failover, failover, failover)
		in.Facts.Trial, in.Facts.Repeat = fmt.Sprint("x-", repeat), repeat
		all = append(all, analysis.Analyze(in, analysis.Options{}))
	}
	return all
}

// Only the outages and the time between them decide a comparison, whichever side ran in parts.
func TestPartsCompareLikeAnUndividedTrial(t *testing.T) {
	const repeats = 6
	divided := threeOutages(t, repeats)
	shorter, same, longer := undividedOutages(repeats, 9*time.Second), undividedOutages(repeats, 12*time.Second), undividedOutages(repeats, 18*time.Second)
	for name, c := range map[string]struct {
		a, b []analysis.Summary
		says compare.Says
		want threshold.Status
	}{
		"the parts are equal":      {same, divided, compare.Nothing, threshold.Pass},
		"their baseline is equal":  {divided, same, compare.Nothing, threshold.Pass},
		"the parts are better":     {shorter, divided, compare.Better, threshold.Pass},
		"their baseline is better": {divided, shorter, compare.Worse, threshold.Fail},
		"the parts are worse":      {longer, divided, compare.Worse, threshold.Fail},
		"their baseline is worse":  {divided, longer, compare.Better, threshold.Pass},
		"neither side has parts":   {longer, shorter, compare.Worse, threshold.Fail},
	} {
		th, err := threshold.Parse("error_rate < baseline + 0.5pp")
		if err != nil {
			t.Fatal(err)
		}
		if got := th.Evaluate(c.b, c.a); len(got) != 1 || got[0].Status != c.want {
			t.Errorf("%s: got %+v, want status %v", name, got, c.want)
		}
		if got := rowOf(t, compareRuns(t, c.a, c.b), "success_ratio").Says; got != c.says {
			t.Errorf("%s: the comparison says %q, want %q", name, got, c.says)
		}
	}
}

// Each part has an outage of 1 s in 12 s, at 200 requests per second.
func TestRowsOfPartsLeaveOutTheLeadIn(t *testing.T) {
	for _, part := range threeOutages(t, 1) {
		wantCells(t, part, map[string]string{
			"requests": "2400", "ok": "2200", "success_ratio": table.Number(11.0 / 12), "throughput_ops_s": table.Number(2200.0 / 12),
		})
	}
}

func compareRuns(t *testing.T, a, b []analysis.Summary) compare.Comparison {
	t.Helper()
	run := func(dir string, summaries []analysis.Summary) compare.Run {
		r := compare.Run{Dir: dir}
		for _, s := range summaries {
			r.Trials = append(r.Trials, compare.NewTrial(s, nil))
		}
		return r
	}
	c, err := compare.Metrics().Runs(run("a", a), run("b", b))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func rowOf(t *testing.T, c compare.Comparison, metric string) compare.Row {
	t.Helper()
	rows := c.Pairs[0].Rows
	at := slices.IndexFunc(rows, func(r compare.Row) bool { return r.Metric == metric })
	if at < 0 {
		t.Fatalf("the comparison lacks %s", metric)
	}
	return rows[at]
}
