package cmd

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/analysis/claims"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// tinyScenario runs in virtual time. Paxos recovers from its fault, and the single node does not.
const tinyScenario = "{name: quick, systems: [paxos, single], time: virtual, duration: 12s, warmup: 1s, load: {rate: 50, abandon: 1s}, workload: {name: ycsb-a, keys: 10}, " +
	"timing: {heartbeat: 20ms, election: 200ms}, probes: {rate: 20}, faults: [{at: 4s, for: 4s, fault: kill(leader)}]}"

// TestClaims checks that a user's claims determine the exit code, and that their runs can be reopened.
func TestClaims(t *testing.T) {
	clitest.Slow(t)
	dir := t.TempDir()
	file, out := filepath.Join(dir, "my.yaml"), filepath.Join(dir, "out")
	write(t, file, `claims:
  - claim: we are back within 6 s
    source: our runbook
    scenario: &quick `+strings.Replace(tinyScenario, "paxos, ", "", 1)+`
    holds: median(gap_max(single)) < 6s
  - claim: one server is enough
    scenario: *quick
    holds: outcome(single) = recovered
`)
	text, _ := exitsWith(t, exit.Breached, "claims", file, "--out", out)
	golden.Open(t).Check(t, "summary", golden.Words(text))
	var found claims.Report
	if err := results.ReadJSON(filepath.Join(out, results.ClaimsFile), "claims", &found); err != nil {
		t.Fatal(err)
	}
	if len(found.Claims) != 2 || found.Claims[0].Verdict != claims.Supported || found.Claims[1].Verdict != claims.Refuted {
		t.Errorf("%+v", found)
	}
	if trials, _ := filepath.Glob(filepath.Join(out, "*", results.TrialsDir, "*")); len(trials) != 6 {
		t.Errorf("want one run of 6 trials for both claims: %q", trials)
	}
	for _, args := range [][]string{{"report", out}, {"run", "--resume", out}} {
		again, errs, code := nines(t, args...)
		if code != exit.Breached || again != text {
			t.Errorf("nines %v: exit code %d: %s\n%s", args, code, errs, again)
		}
	}
}

func TestClaimsRefused(t *testing.T) {
	messages := golden.Open(t)
	t.Chdir(t.TempDir())
	write(t, "my.yaml", "claims: [{claim: x, scenario: steady, holds: gap_max(paxo) < 2s}]")
	wantUsageError(t, messages, "claims", "my.yaml")
	wantUsageError(t, messages, "claims", "none.yaml")
}

// TestSeries checks that several scenarios end with one combined table, and that missing runs can be
// resumed. Each scenario has its own thresholds, plus those on the command line.
func TestSeries(t *testing.T) {
	clitest.Slow(t)
	dir := t.TempDir()
	one, out := filepath.Join(dir, "one.yaml"), filepath.Join(dir, "out")
	write(t, one, strings.Replace(tinyScenario, "{", "{reported: [{source: a paper, system: paxos, outcome: a quick recovery}], ", 1))
	junit := filepath.Join(dir, "junit.xml")
	checks := []string{"--threshold", "gaps(paxos) < 9", "--threshold", "median(outcome(paxos)) = recovered", "--junit", junit}
	outcomes := map[string]string{
		"gaps(paxos) < 9 [quick: paxos]":                                    "passed",
		"gaps(paxos) < 9 [quick-2: paxos]":                                  "passed",
		"median(outcome(paxos)) = recovered [quick: paxos, kill(leader)]":   "passed",
		"median(outcome(paxos)) = recovered [quick-2: paxos, kill(leader)]": "passed",
		"write_downtime < 2s [quick: single]":                               "",
		"write_downtime < 2s [quick-2: paxos]":                              "passed",
		"write_downtime < 2s [quick-2: single]":                             "failure",
	}
	text, _ := exitsWith(t, exit.Breached, append([]string{"run", one, withThresholds(t, "write_downtime < 2s"), "--out", out}, checks...)...)
	wantOutcomes(t, junit, outcomes)
	golden.Open(t).Check(t, "summary", golden.Words(text))
	for _, file := range []string{"tables.md", "quick/report.html", "quick-2/episodes.json"} {
		if !clitest.Exists(filepath.Join(out, file)) {
			t.Errorf("no %s", file)
		}
	}
	if err := os.RemoveAll(resultdir.TrialPath(filepath.Join(out, "quick-2"), "paxos-1")); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{append([]string{"run", "--resume", out}, checks...), {"report", out}} { // virtual time reproduces the same results
		if again, errs, _ := nines(t, args...); again != text {
			t.Errorf("nines %v: %s\n%s", args, errs, again)
		}
	}
	wantOutcomes(t, junit, outcomes)
	again, errs, _ := nines(t, "report", out, "--json")
	var all struct{ Runs []struct{ Run string } }
	if err := json.Unmarshal([]byte(again), &all); err != nil || len(all.Runs) != 2 || all.Runs[1].Run != "quick-2" {
		t.Errorf("%s: %v: %+v", errs, err, all)
	}
}
