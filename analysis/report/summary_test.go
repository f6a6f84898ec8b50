package report

import (
	"bytes"
	"io"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"nines/analysis"
	"nines/analysis/calibration"
	"nines/analysis/compare"
	"nines/analysis/plot/plottest"
	"nines/analysis/saturation"
	"nines/internal/testenv/golden"
	"nines/results"
)

var places = []Place{{"Report", "results/run/report.html"}, {"Tables", "results/run/tables.md"}}

func summaryOf(t *testing.T, all []analysis.Summary, v View) string {
	t.Helper()
	v.Rest = places
	var b bytes.Buffer
	if err := Ending(&b, all, v); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// flat undoes line wrapping and alignment.
func flat(s string) string { return strings.Join(strings.Fields(s), " ") }

func mustSay(t *testing.T, got string, phrases ...string) {
	t.Helper()
	for _, p := range phrases {
		if !strings.Contains(flat(got), p) {
			t.Errorf("%q is missing from:\n%.4000s", p, got)
		}
	}
}

func mustNotSay(t *testing.T, got string, phrases ...string) {
	t.Helper()
	for _, p := range phrases {
		if strings.Contains(flat(got), p) {
			t.Errorf("%q must not be in:\n%.4000s", p, got)
		}
	}
}

// checkLayout checks a summary against the layout rules that all summaries share.
func checkLayout(t *testing.T, name, got string, width int) {
	t.Helper()
	for line := range strings.Lines(got) {
		if n := utf8.RuneCountInString(strings.TrimRight(line, "\n")); n > width {
			t.Errorf("%s has a line of %d characters: %s", name, n, line)
		}
	}
	if !strings.HasSuffix(got, "\n\nReport: results/run/report.html\nTables: results/run/tables.md\n") {
		t.Errorf("%s does not end with the paths:\n%s", name, got)
	}
	if n := strings.Count(got, "\n"); width == 80 && n > 75 {
		t.Errorf("%s has %d lines:\n%s", name, n, got)
	}
	mustNotSay(t, got, "…", "±", "—", "NaN", "Inf", "%!", " 1 more")
}

func TestSummaryLayout(t *testing.T) {
	for name, run := range runs {
		for terminal, width := range map[int]int{0: 80, 60: 60, 200: 200} {
			checkLayout(t, name, summaryOf(t, run(), View{Width: terminal}), width)
			checkLayout(t, name, summaryOf(t, run(), View{Width: terminal, Verbose: true}), width)
		}
	}
}

func TestSummaryGolden(t *testing.T) {
	for _, name := range []string{"quickstart", "repeats", "illegal", "gatefailed", "censored", "campaign", "cells", "blocking", "costs", "checkpoint", "redundancy", "policies", "tolerance", "timeouts", "never"} {
		golden.File(t, "testdata/"+name+".end.txt", summaryOf(t, runs[name](), View{}))
	}
}

// The summary of one system starts with its downtime, fits on a screen of 24 lines, and leaves the definitions to --verbose.
func TestAnswerComesFirst(t *testing.T) {
	all := plottest.Quickstart()[1:2]
	got := summaryOf(t, all, View{})
	if first, _, _ := strings.Cut(got, "\n\n"); !strings.Contains(first, "downtime") || strings.Count(got, "\n") > 24 {
		t.Errorf("the summary does not start with the downtime, or is too long:\n%s", got)
	}
	mustNotSay(t, got, "time in which", "1 trial")
	mustSay(t, summaryOf(t, all, View{Verbose: true}), "Write downtime: time in which")
}

func TestColourAddsNothing(t *testing.T) {
	codes := regexp.MustCompile("\x1b\\[[0-9;]+m")
	for name, run := range runs {
		if coloured, plain := summaryOf(t, run(), View{Colour: true}), summaryOf(t, run(), View{}); codes.ReplaceAllString(coloured, "") != plain {
			t.Errorf("%s in colour:\n%swithout:\n%s", name, coloured, plain)
		}
	}
}

// Colours depend only on the results, never on a system's name.
func TestNamesDoNotChooseColours(t *testing.T) {
	all := slices.Clone(runs["quickstart"]())
	all[0].Facts.System, all[1].Facts.System = "VIOLATION*", "WRONG†"
	if got := summaryOf(t, all, View{Colour: true}); strings.Contains(got, "\x1b[1;31m") {
		t.Errorf("a correct run has red text:\n%s", got)
	}
	if got := summaryOf(t, runs["illegal"](), View{Colour: true}); !strings.Contains(got, "\x1b[1;31mConsistency") {
		t.Errorf("a violation is not red:\n%s", got)
	}
}

func recordedSummary(t *testing.T, name string) string {
	t.Helper()
	_, all := reanalyze(t, unpack(t, "f96929b", name))
	got := summaryOf(t, all, View{})
	checkLayout(t, name, got, 80)
	t.Log("\n" + got)
	return got
}

// In this recording, all nodes of etcd and of Redis crashed at once.
func TestHeadlineClaimsOnlyWhatWasChecked(t *testing.T) {
	got := recordedSummary(t, "servers-data-loss")
	mustSay(t, got, "etcd 3.4.23, redis 7.0.15 (3 nodes)", "Consistency of etcd: passed the linearizability and durability checks.",
		"Consistency of redis: linearizability and durability did not hold", "20 stale reads", "Data loss: redis lost 247 acknowledged writes: 177 of 238 probe writes")
	mustNotSay(t, got, "*")
}

// The servers' default timeouts differ by a factor of 30, and so does their downtime.
func TestDifferentTimeoutsAreNoted(t *testing.T) {
	_, all := reanalyze(t, unpack(t, "f96929b", "servers"))
	mustNotSay(t, summaryOf(t, all, View{}), "timeout for detecting")
	all[1].Facts.Election = 30 * time.Second
	mustSay(t, summaryOf(t, all, View{}), "timeout for detecting a failure, which differs.")
	mustSay(t, summaryOf(t, all, View{Verbose: true}), "It is 1 s for etcd and 30 s for redis.")
}

// In this recording, the leader was paused for 17 s, and clients kept sending it a third of their requests.
func TestPartialOutageIsVisible(t *testing.T) {
	if got := recordedSummary(t, "servers-paused-leader"); !regexp.MustCompile(`pause\(leader\) 1 1\.3\d s .* 1[45]\.\d s \(3\d\.\d%\)`).MatchString(flat(got)) {
		t.Errorf("want 1.3 s of downtime, then about 15 s in which a third of the requests failed:\n%s", got)
	}
}

// In this recording, a server answered 503 at once for 1.5 s of 7 s.
func TestFailuresAreNotLatency(t *testing.T) {
	got := recordedSummary(t, "watch")
	if !regexp.MustCompile(`latency 350†? 21\.\d%†? [\d.]+ ms†? [\d.]+ ms`).MatchString(flat(got)) || !regexp.MustCompile(`downtime 1†? 1\.[45]\d s`).MatchString(flat(got)) {
		t.Errorf("want an error rate of 21%%, latencies in milliseconds and one outage of 1.5 s:\n%s", got)
	}
	mustNotSay(t, got, "> 2 s", "--repeat")
}

func TestNoWinnerByChance(t *testing.T) {
	got := summaryOf(t, runs["quickstart"](), View{})
	mustSay(t, got, "Differences may be chance. Use --repeat 10")
	mustNotSay(t, got, "*")
	mustSay(t, pageOf(t, "quickstart"), "No system is significantly better")
	mustNotSay(t, pageOf(t, "quickstart"), `figure best`)
	mustSay(t, summaryOf(t, plottest.Repeats(8), View{}), "* Significantly better than the other systems (95% confidence).")
}

func TestDifferentFaultsAreNotRepeats(t *testing.T) {
	got := summaryOf(t, plottest.Cells([]string{"a", "b"}, 1, 1), View{Verbose: true})
	mustSay(t, got, "only 1 injection per fault")
}

// A system counts as down if only its writes fail, or only its reads.
func TestReadsAndWritesAreShownApart(t *testing.T) {
	all := plottest.Quickstart()[1:2]
	e := &all[0].Episodes[0]
	e.Out, e.OutReads, e.OutWrites = analysis.Stretches{}, analysis.Stretches{}, analysis.Stretches{Total: 3210}
	got := summaryOf(t, all, View{})
	mustSay(t, got, "1 3.21 s")
	mustNotSay(t, got, "read downtime")
	e.OutReads.Total = 5000
	mustSay(t, summaryOf(t, all, View{}), "read downtime", "3.21 s 5.00 s")
}

func TestWarningsAreWholeSentences(t *testing.T) {
	all := plottest.Quickstart()
	for i := range all {
		for _, name := range []string{"first", "second", "third", "fourth"} {
			all[i].Gates = append(all[i].Gates, analysis.Gate{Name: name, Pass: true, Warn: true, Saw: "the " + name + " observation", Do: "apply the " + name + " remedy"})
		}
	}
	got := summaryOf(t, all, View{})
	for _, name := range []string{"first", "fourth"} {
		mustSay(t, got, `Warning: A validity check warned in 3 trials of single, etcdraft and hashiraft (`+name+`). The `+name+` observation. Apply the `+name+` remedy.`)
	}
}

func TestViolationIsNotAlsoAnInvalidTrial(t *testing.T) {
	all := plottest.Illegal()
	for i := range all {
		if all[i].Verdict == analysis.VerdictIllegal {
			all[i].Valid, all[i].Gates = false, append(all[i].Gates, analysis.Gate{Name: analysis.GateCorrect, Saw: "not linearizable", Do: "look into it"})
		}
	}
	got := summaryOf(t, all, View{})
	mustSay(t, got, "VIOLATION: failed the linearizability check")
	mustNotSay(t, got, "Invalid:")
}

func TestDowntimeWithoutProbesIsNotZero(t *testing.T) {
	all := plottest.Quickstart()[1:2]
	all[0].Gaps.Measured, all[0].ByKind = false, nil
	got := summaryOf(t, all, View{})
	mustSay(t, got, "new leader", "not measured 1.12 s")
	mustNotSay(t, got, "under ")
}

func TestAnalysedHistory(t *testing.T) {
	all := plottest.OneSample()
	all[0].Facts.Elsewhere = &results.Elsewhere{File: "history.edn", Untimed: true}
	got := summaryOf(t, all, View{})
	mustSay(t, got, "History: history.edn, 1 operation", "Consistency: passed")
	mustNotSay(t, got, "latency", "--repeat")
}

func TestLargeRunsSayWhatTheyLeaveOut(t *testing.T) {
	for _, c := range []struct {
		name, label, says      string
		systems, faults, cells int
	}{
		{"eight systems", "sys%d", "sys8", 8, 2, 1},
		{"many faults", "system%d", "Of 12 faults, this shows the 3 with the longest downtime", 8, 12, 1},
		{"long labels", "a system with a long label that tells its settings, number %d", "number 4", 4, 2, 1},
		{"a matrix", "sys%d", "the first 12 of 36 rows", 4, 1, 9},
		{"thirty systems", "sys%d", "the first 12 of 30 rows", 30, 0, 1},
	} {
		got := summaryOf(t, largeRun(c.systems, c.faults, c.cells, 1, c.label), View{})
		checkLayout(t, c.name, got, 80)
		mustSay(t, got, c.says)
	}
}

func TestOtherSummaries(t *testing.T) {
	inf := calibration.Number(math.Inf(1))
	within := calibration.Check{Case: "M/M/1", Figure: "p50", Unit: "ms", Expected: 0.5, Measured: 0.51, Low: 0.4, High: 0.6, Pass: true}
	compared := func(trials int, slower float64, condition string) func(io.Writer, View) error {
		return func(w io.Writer, v View) error {
			c, err := compare.Runs(syntheticRun("results/old", trials, 1), syntheticRun("results/new", trials, slower))
			if err != nil {
				return err
			}
			x, err := compare.ParseCondition(condition)
			if err != nil {
				return err
			}
			return EndingComparison(w, &c, x.Judge(&c), v)
		}
	}
	several := singleSystemSearch()
	several.Systems = append(several.Systems, several.Systems[0], several.Systems[0])
	several.Systems[1].Name, several.Systems[1].Knee.Rate, several.Systems[1].Knee.Above = "b", 800, 840
	several.Systems[2].Name, several.Systems[2].Knee = "c", saturation.Knee{State: saturation.None, Above: 200}
	for name, write := range map[string]func(io.Writer, View) error{
		"calibrated": func(w io.Writer, v View) error { return EndingCalibration(w, calibrationOf(within), v) },
		"not-calibrated": func(w io.Writer, v View) error {
			return EndingCalibration(w, calibrationOf(within, calibration.Check{Case: "gaps", Figure: "others", Measured: 2, High: inf}), v)
		},
		"slower":     compared(8, 1.3, "service_p50 +10%"),
		"alike":      compared(3, 1, "throughput -5%"),
		"knees":      func(w io.Writer, v View) error { return EndingKnees(w, several, nil, v) },
		"projection": func(w io.Writer, v View) error { return ProjectionEnding(w, projections(t), v) },
		"series":     func(w io.Writer, v View) error { return EndingSeries(w, series(), v) },
	} {
		var b bytes.Buffer
		if err := write(&b, View{Rest: places}); err != nil {
			t.Fatal(err)
		}
		checkLayout(t, name, b.String(), 80)
		golden.File(t, "testdata/"+name+".end.txt", b.String())
	}
}

// The summary of a watch includes all outages even if the watch has marks, and says what was not
// counted.
func TestWatchSaysWhatIsNotCounted(t *testing.T) {
	all := plottest.Quickstart()[1:2]
	s := &all[0]
	s.Facts.MinOutage, s.Gaps.Shorter, s.Gaps.ShorterTotal = 100*time.Millisecond, 7, 489
	s.Facts.Away = []results.Away{{From: time.Second, To: 3 * time.Second}, {From: 2 * time.Second, To: 4500 * time.Millisecond}}
	mustSay(t, summaryOf(t, all, View{}), "total downtime", "leaves out 7 pauses shorter than 100 ms (489 ms in total)", "leave out 3.5 s in which nines was suspended")
}
