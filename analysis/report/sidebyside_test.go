package report

import (
	"bytes"
	"slices"
	"testing"

	"nines/analysis"
	"nines/analysis/compare"
	"nines/analysis/stored"
	"nines/results"
)

// outputsOf returns the summary, the Markdown and the text of the page.
func outputsOf(t *testing.T, s SideBySide) []string {
	t.Helper()
	var summary bytes.Buffer
	if err := s.Ending(&summary, View{}); err != nil {
		t.Fatal(err)
	}
	markdown, err := s.Markdown()
	if err != nil {
		t.Fatal(err)
	}
	page, err := s.Page()
	if err != nil {
		t.Fatal(err)
	}
	return []string{summary.String(), string(markdown), withoutMarkup(string(page))}
}

func TestOnlyRunsWithEqualConditionsAreRanked(t *testing.T) {
	fast, slow := syntheticRun("fast", 6, 1), syntheticRun("slow", 6, 2)
	with := func(run compare.Run, field, value string) compare.Run {
		run.Trials = slices.Clone(run.Trials)
		for i := range run.Trials {
			run.Trials[i].Settings = []results.Variable{{Name: field, Value: value}}
		}
		return run
	}
	for field, ranked := range map[string]bool{"timing.election": true, "load.policy": true, "application.write": true, "duration": true, "load.rate": false, "time": false, "links": false, "faults": false} {
		s := NewSideBySide([]compare.Run{with(fast, field, "one"), with(slow, field, "two")})
		if won := len(s.report.Run.Winners()) > 0; won != ranked {
			t.Errorf("with another %s, ranked: %t, want %t", field, won, ranked)
		}
		for _, output := range outputsOf(t, s) {
			mustSay(t, output, "fast/toy", "slow/toy", field+"=one", field+"=two")
			if !ranked {
				mustSay(t, output, "The runs differ in "+field)
			}
		}
	}

	faster := with(syntheticRun("faster", 6, 0.5), "links", "none")
	s := NewSideBySide([]compare.Run{with(fast, "links", "lan"), with(slow, "links", "lan"), faster})
	if winners := s.report.Run.Winners(); len(winners) == 0 || winners[0].System.Name != "fast/toy" {
		t.Errorf("want the best of the two runs with equal links, got %+v", winners)
	}

	through := syntheticRun("through", 6, 2)
	for i := range through.Trials {
		through.Trials[i].Summary.Facts.Application = &results.Application{}
	}
	if NewSideBySide([]compare.Run{fast, through}).report.Run.Winners() != nil {
		t.Error("the latency of an application is ranked against that of a database")
	}

	slow.Manifest.Machine.Cores = 64
	if NewSideBySide([]compare.Run{fast, slow}).report.Run.Winners() != nil {
		t.Error("runs on unequal machines are ranked")
	}
}

func TestSideBySideShowsWhatIsWrongWithARun(t *testing.T) {
	runs := []compare.Run{syntheticRun("a/results", 1, 1), syntheticRun("b/results", 1, 1), syntheticRun("c/results", 1, 1)}
	violated := &runs[1].Trials[0].Summary
	violated.Verdict, violated.Checks = analysis.VerdictIllegal, []analysis.Check{{Name: "linearizable", Verdict: analysis.VerdictIllegal}}
	runs[2].Manifest.Gaps = []results.Gap{{Trial: "toy-2"}}
	for _, output := range outputsOf(t, NewSideBySide(runs)) {
		mustSay(t, output, "Consistency of B/toy", "VIOLATION", "In c/results", "trial toy-2 did not finish", "A/toy", "a/results")
	}
}

func TestResultsOfEarlierReleasesStandSideBySide(t *testing.T) {
	var runs []compare.Run
	for _, dir := range []string{unpack(t, "ccfdddda", "request-log"), unpack(t, "f96929b", "watch"), unpack(t, "81cd49f", "protocols")} {
		opened, err := stored.Read(t.Context(), dir)
		if err != nil {
			t.Fatal(err)
		}
		run, err := compare.Of(opened)
		if err != nil {
			t.Fatal(err)
		}
		runs = append(runs, run)
	}
	for _, output := range outputsOf(t, NewSideBySide(runs)) {
		mustSay(t, output, "Not comparable", "requests.csv", "127.0.0.1:18431", "etcdraft", "time=virtual")
	}
}
