package thresholdreport

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/cmd/internal/exit"
	"nines/results"
	"nines/testbed/support/golden"
)

// readCases returns "name: outcome" for each test case of a report.
func readCases(t *testing.T, file string) (cases []string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var all testSuites
	if err := xml.Unmarshal(text, &all); err != nil {
		t.Fatalf("%v in:\n%s", err, text)
	}
	counts := map[string]int{}
	for _, s := range all.Suites {
		for _, c := range s.Cases {
			outcome := "passed"
			for name, m := range map[string]*message{"failure": c.Failure, "error": c.Error, "skipped": c.Skipped} {
				if m != nil {
					outcome = name
				}
			}
			counts[outcome]++
			cases = append(cases, c.Name+": "+outcome)
		}
	}
	if want := (totals{len(cases), counts["failure"], counts["error"]}); all.totals != want {
		t.Errorf("the totals are %+v, want %+v", all.totals, want)
	}
	return cases
}

func summary(system string, v analysis.Verdict, throughput float64) analysis.Summary {
	return analysis.Summary{Valid: true, Verdict: v, Throughput: throughput, Facts: results.Facts{System: system, Trial: system}}
}

func TestJUnit(t *testing.T) {
	o := Options{Command: "nines run", Thresholds: []string{"throughput > 50"}, JUnit: filepath.Join(t.TempDir(), "junit.xml")}
	trials := []analysis.Summary{summary("<a&\"]]>\x00\xff", analysis.VerdictOK, 100), summary("b", analysis.VerdictIllegal, 10), summary("c", analysis.VerdictNA, 100)}
	trials[2].Valid, trials[2].Gates = false, []analysis.Gate{{Name: "some check"}}
	err := Run(t.Context(), io.Discard, o, func(c *Checks) error {
		if got := readCases(t, o.JUnit); !slices.Equal(got, []string{"nines run completes: error"}) {
			t.Errorf("if the command were killed, the report would have %q", got)
		}
		c.EvaluateRecorded(trials, nil)
		return exit.Status(exit.Invalid)
	})
	if err != exit.Status(exit.Breached) {
		t.Errorf("got %v, want exit code 1", err)
	}
	const a = "<a&\"]]>\uFFFD\uFFFD"
	want := []string{
		"throughput > 50 [" + a + "]: passed", "throughput > 50 [b]: failure", "throughput > 50 [c]: error",
		"consistency [" + a + "]: passed", "consistency [b]: failure", "consistency [c]: skipped",
		"validity [" + a + "]: passed", "validity [b]: passed", "validity [c]: error", "nines run completes: passed",
	}
	if got := readCases(t, o.JUnit); !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

func TestNothingPassesIfTheCommandFails(t *testing.T) {
	o := Options{Command: "nines run", Thresholds: []string{"throughput > 50"}, JUnit: filepath.Join(t.TempDir(), "junit.xml")}
	err := Run(t.Context(), io.Discard, o, func(c *Checks) error {
		c.EvaluateRecorded([]analysis.Summary{summary("a", analysis.VerdictOK, 100)}, nil)
		return fmt.Errorf("%w at postgres://user:hunter2secret@db/x", exit.ErrInterrupted)
	})
	got := readCases(t, o.JUnit)
	if !errors.Is(err, exit.ErrInterrupted) || got[0] != "throughput > 50 [a]: error" || got[len(got)-1] != "nines run completes: error" {
		t.Errorf("got %v and %q", err, got)
	}
	if text, _ := os.ReadFile(o.JUnit); strings.Contains(string(text), "hunter2secret") {
		t.Errorf("the report has a password:\n%s", text)
	}
}

func TestJUnitPath(t *testing.T) {
	messages := golden.Open(t)
	t.Chdir(t.TempDir())
	if err := os.WriteFile("my.yaml", []byte("systems: [etcd]"), 0o644); err != nil {
		t.Fatal(err)
	}
	for path, usable := range map[string]bool{
		".": false, "my.yaml": false, "missing/junit.xml": false, "my.yaml/junit.xml": false, "results/ci": false, "results/ci/junit.xml": true,
	} {
		ran := false
		err := Run(t.Context(), io.Discard, Options{JUnit: path, Out: "results/ci"}, func(*Checks) error {
			if _, err := os.Stat("results/ci"); err == nil && usable {
				t.Errorf("%s: the results directory was created before the command", path)
			}
			ran = true
			return nil
		})
		if ran != usable || (err == nil) != usable {
			t.Errorf("%s: ran %t, error %v", path, ran, err)
		}
		if !usable {
			messages.Error(t, path, err)
		}
		if err := os.RemoveAll("results"); err != nil {
			t.Fatal(err)
		}
	}
}

func TestFilesKeepTheWarningsAboutAPass(t *testing.T) {
	dir := t.TempDir()
	junit := filepath.Join(dir, "junit.xml")
	o := Options{Command: "nines run", Thresholds: []string{"throughput < 500"}, JUnit: junit}
	err := Run(t.Context(), io.Discard, o, func(c *Checks) error {
		c.EvaluateRecorded([]analysis.Summary{summary("a", analysis.VerdictOK, 100)}, nil)
		c.Record(dir, true)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{junit, filepath.Join(dir, results.ThresholdsFile)} {
		if text, err := os.ReadFile(file); !strings.Contains(string(text), "states what must HOLD") {
			t.Errorf("%s lacks the warning (%v):\n%s", file, err, text)
		}
	}
}
