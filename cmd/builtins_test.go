package cmd

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"nines/adapters/host/sandbox"
	"nines/analysis"
	"nines/analysis/report"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/run"
	"nines/cmd/internal/runner"
	"nines/internal/testenv"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// TestBuiltins checks that every built-in scenario is valid and has a description.
func TestBuiltins(t *testing.T) {
	list, err := scenario.List()
	if err != nil {
		t.Fatal(err)
	}
	for _, info := range list {
		t.Run(info.Name, func(t *testing.T) { checkBuiltin(t, info.Name) })
	}
}

func checkBuiltin(t *testing.T, name string) {
	c := run.Command{Scenario: name}
	if name == "pod-failover" { // this scenario starts no cluster, so it needs the address of an existing one
		c.Endpoints, c.Selector = "db:5432", "app=db"
	}
	s, err := c.Effective()
	if err != nil {
		requireFUSEFor(t, err.Error())
		t.Fatal(err)
	}
	if s.Name != name || s.Description == "" {
		t.Errorf("calls itself %q: %q", s.Name, s.Description)
	}
	if warned := append(runner.TimeoutWarnings(s), assembly.Warnings(s)...); warned != nil {
		t.Error(warned)
	}
	for _, p := range assembly.Plan(s) {
		if _, err := assembly.Specify(p); err != nil {
			t.Error(err)
		}
	}
}

// requireFUSEFor makes a test an integration test if nines has refused one of its faults with this message, and
// this machine lacks FUSE, which the disk faults of servers need.
func requireFUSEFor(t *testing.T, refusal string) {
	t.Helper()
	if missing := sandbox.Disks(); missing != nil && strings.Contains(joinWords(refusal), "does not support") {
		testenv.Require(t, missing)
	}
}

// The built-in scenarios that take seconds in virtual time start with their answer, and their own load and
// schedule cause no warning.
func TestBuiltinsDoNotWarnAboutThemselves(t *testing.T) {
	testenv.Slow(t)
	clitest.Slow(t)
	messages := golden.Open(t)
	for _, name := range []string{"quickstart", "quickstart-txn", "3-region", "replication-cost", "raft-liveness"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			trials := assembly.List(effective(t, flags(t, name, "--time", "virtual")))
			var all []analysis.Summary
			for _, p := range trials[:testenv.Seeds(1, len(trials))] {
				s, _ := simulateTrial(t, p)
				if all = append(all, s); !s.Valid {
					t.Error(s.NoEvidence())
				}
			}
			if err := exit.OfTrials(all); err != nil {
				t.Error(err)
			}
			text := summaryText(t, all...)
			for i := range all {
				wantNoWarning(t, &all[i], oneLine(text))
			}
			heading, _, _ := strings.Cut(text, "\n")
			messages.Check(t, name, heading)
		})
	}
}

// The summary must fit even on a noisy machine, whose warning takes three lines and marks values.
func TestQuickstartFitsOnAScreen(t *testing.T) {
	clitest.Slow(t)
	const remedy = "Stop other work on the machine, or lower the rate."
	noise := []string{"machine noise", "lag in latency"}
	var all []analysis.Summary
	for _, p := range assembly.List(effective(t, flags(t, "quickstart", "--time", "virtual"))) {
		s, _ := simulateTrial(t, p)
		s.Facts.Virtual = false
		s.Facts.Engine = ""
		s.Facts.Scenario.DiskKind, s.Facts.Scenario.DiskSync = "files", 0 // the default in real time
		for _, name := range noise {
			s.Gates = append(s.Gates, analysis.Gate{Name: name, Pass: true, Warn: true, Scoped: true, Do: remedy})
		}
		s.Steady.Impacts = []analysis.Impact{{Checks: noise[:1], Metrics: "latency_p50"}, {Checks: noise, Metrics: "latency_p99"}}
		all = append(all, s)
	}
	var out strings.Builder
	links := []report.Place{{Name: "Report", Path: "results/quickstart-20260101-120000/report.html"}, {Name: "Tables", Path: "tables.md"}}
	if err := report.Ending(&out, all, report.View{Rest: links}); err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSuffix(out.String(), "\n"), "\n")
	tooWide := func(line string) bool { return utf8.RuneCountInString(line) > 80 }
	if len(lines) > 30 || slices.ContainsFunc(lines, tooWide) || !strings.Contains(oneLine(out.String()), remedy) {
		t.Errorf("want at most 30 lines of 80 columns with the warning, got %d lines:\n%s", len(lines), &out)
	}
}

// wantNoWarning checks that the summary names none of the validity checks that warned in a trial, which it
// would if they affected a value that it shows, and that each fault began after recovery from the last.
func wantNoWarning(t *testing.T, s *analysis.Summary, summary string) {
	t.Helper()
	for _, g := range s.Gates {
		if !g.Pass || g.Warn && strings.Contains(summary, g.Name) {
			t.Errorf("%s: %s: %s", s.Facts.Trial, g.Name, g.Saw)
		}
	}
	for _, e := range s.Episodes {
		if e.Unready {
			t.Errorf("%s: the cluster was already down at %s", s.Facts.Trial, e.Fault)
		}
	}
}
