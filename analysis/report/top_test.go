package report

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/render"
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/analysis/scorecard"
	"nines/results"
)

func TestReportsBeginWithTheThresholds(t *testing.T) {
	const greenBanner = `<li class="good">`
	passed := results.Threshold{Threshold: "gaps = 2", Passed: true}
	for result, other := range map[string]results.Threshold{"FAIL": {Failed: true}, "INCONCLUSIVE": {}, "PASS": {Passed: true}} {
		r := section.NewReport(manifest(), quickstart()[1:2])
		r.Thresholds = []results.Threshold{passed, other}
		markdown, page := markdownAndPage(t, r)
		for _, text := range []string{markdown, page} {
			above, _, _ := strings.Cut(text, "recovered by itself")
			if at := strings.Index(above, result); at < 0 || at > strings.Index(above, "PASS") {
				t.Errorf("%s is not the first result above the other tables", result)
			}
		}
		if green := strings.Contains(page, greenBanner); green != other.Passed {
			t.Errorf("%s: green banner: %t", result, green)
		}
	}
	r := section.NewReport(manifest(), runs["illegal"]())
	r.Thresholds = []results.Threshold{passed}
	_, page := markdownAndPage(t, r)
	mustNotSay(t, page, greenBanner)
}

func TestTopOfThePageHasEachValueOnce(t *testing.T) {
	top := withoutMarkup(between(t, pageOf(t, "quickstart"), `<div class="first`, `<section id="time"`))
	for _, value := range []string{"2.46 ms", "1.40 s"} { // the p99 latency and a downtime of etcdraft
		if n := strings.Count(top, value); n != 1 {
			t.Errorf("%s appears %d times", value, n)
		}
	}
}

// migrated returns the facts as they are read from a trial of schema 1, in a run with the given scenario.
func migrated(t *testing.T, f results.Facts, scenario string) results.Facts {
	t.Helper()
	run, err := results.Create(filepath.Join(t.TempDir(), "run"), results.Manifest{Scenario: scenario})
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(run.Path(results.TrialsDir), "x-1")
	f.Schema = 1
	if err := errors.Join(os.Mkdir(dir, 0o755), results.WriteJSON(filepath.Join(dir, results.FactsFile), &f)); err != nil {
		t.Fatal(err)
	}
	if f, err = results.ReadFacts(dir); err != nil {
		t.Fatal(err)
	}
	return f
}

func TestConditionsOfOlderTrials(t *testing.T) {
	const slowDisk = "{disk: {kind: memory, sync: 2ms}, timing: {election: 3s, heartbeat: 100ms}}"
	for _, c := range []struct {
		scenario, axis string
		virtual        bool
		want           string
	}{
		{scenario: "", want: "RTT 37 ms"},
		{scenario: "[", want: "RTT 37 ms"},
		{scenario: "{disk: {kind: files}, load: {forward: on}}", want: "RTT 37 ms; real fsyncs"},
		{scenario: slowDisk, want: "RTT 37 ms; simulated fsync 2 ms; timing.election=3s"},
		{scenario: slowDisk, axis: "timing", want: "RTT 37 ms; simulated fsync 2 ms"},
		{scenario: slowDisk, axis: "sync", want: "RTT 37 ms; simulated disks; timing.election=3s"},
		{scenario: "matrix: {nodes: [3]}", virtual: true, want: "simulated time (CPU time is free); RTT 37 ms; fsync 500 µs"},
	} {
		all := slices.Clone(quickstart()[1:2])
		f := &all[0].Facts
		f.RoundTrip, f.Virtual = 37*time.Millisecond, c.virtual
		*f = migrated(t, *f, c.scenario)
		if c.axis != "" {
			f.Variant = []results.Variable{{Name: c.axis, Value: "x"}}
		}
		var out strings.Builder
		if err := Ending(&out, all, View{}); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(out.String(), "\nConditions: "+c.want+"\n") {
			t.Errorf("%q: want the conditions %q in:\n%s", c.scenario, c.want, &out)
		}
		if c.virtual {
			markdown, page := markdownAndPage(t, section.NewReport(results.Manifest{}, all))
			mustSay(t, markdown, c.want)
			mustSay(t, between(t, page, `<section id="summary"`, "</section>"), c.want)
		}
	}
}

func TestRecordedConditions(t *testing.T) {
	slow := results.Scenario{DiskKind: "memory", DiskSync: 2 * time.Millisecond, Changed: []results.ChangedField{
		{Path: "nodes", Value: "5"},
		{Path: "timing.election", Value: "3s", Condition: true},
		{Path: "of_a_later_release", Value: "on", Condition: true},
	}}
	other := results.Scenario{DiskKind: "memory", Changed: slow.Changed[:2]}
	for name, c := range map[string]struct {
		second     *results.Scenario
		axis, want string
	}{
		"equal trials":     {second: &slow, want: "simulated fsync 2 ms; of_a_later_release=on; timing.election=3s"},
		"an axis":          {second: &slow, axis: "timing", want: "simulated fsync 2 ms; of_a_later_release=on"},
		"different trials": {second: &other, want: "simulated disks; timing.election=3s"},
	} {
		all := slices.Clone(quickstart()[1:3])
		all[0].Facts.Scenario, all[1].Facts.Scenario = &slow, c.second
		for i := range all {
			all[i].Facts.RoundTrip = 0
			if c.axis != "" {
				all[i].Facts.Variant = []results.Variable{{Name: c.axis, Value: "x"}}
			}
		}
		got := section.NewReport(results.Manifest{}, all).Summary().Conditions
		if len(got) != 1 || got[0].Text != c.want {
			t.Errorf("%s: got %+v, want %q", name, got, c.want)
		}
	}
}

func TestScorecardConditionsNameTheHostOfAServer(t *testing.T) {
	chosen := []results.ChangedField{{Path: "host", Value: "sandbox", Condition: true}}
	for _, changed := range [][]results.ChangedField{nil, chosen} {
		trials := slices.Clone(quickstart()[1:2])
		f := &trials[0].Facts
		f.Host, f.RoundTrip, f.Scenario = "sandbox", 0, &results.Scenario{DiskKind: "files", Changed: changed}
		var score view.Score
		score.Steps.Faults.Trials = trials
		if got := section.NewScorecard(new(scorecard.Card), []view.Score{score}).BriefConditions; len(got) != 1 || got[0].Text != "host=sandbox." {
			t.Errorf("%v: got %+v", changed, got)
		}
	}
}

func TestVerdictOfAPage(t *testing.T) {
	verdict := func(name string) string { return between(t, pageOf(t, name), `<section id="summary"`, "</ul>") }
	const passed = "The consistency checks passed."
	mustSay(t, verdict("quickstart"), "from 940 ms (hashiraft) to 4.12 s (single)", "One trial cannot show a difference.", passed)
	mustSay(t, verdict("illegal"), "VIOLATION")
	mustNotSay(t, verdict("illegal"), passed, "ranged from")

	twins := slices.Concat(quickstart(), quickstart()[:1])
	twins[3].Facts.System = "twin"
	mustSay(t, section.NewReport(manifest(), twins).PageSummary(render.Value).Headline[0].Text, "(single and twin)")
}

func TestPageHasDefinitionsInItsGlossaryAndEachNoteOnce(t *testing.T) {
	const definition = "Latency counts successful requests only."
	page := pageOf(t, "illegal")
	mustSay(t, between(t, page, `<dl class="terms">`, "</dl>"), definition)
	mustNotSay(t, page, "<li>"+definition)
	top := between(t, page, `<section id="summary"`, "</section>") + between(t, page, `<section id="results"`, "</section>")
	if n := strings.Count(top, "<li>‡"); n != 1 {
		t.Errorf("the mark of a violation is explained %d times", n)
	}
}
