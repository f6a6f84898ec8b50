package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/analysis/claims"
	"nines/cmd/nines/internal/clitest"
	"nines/cmd/nines/internal/exit"
	"nines/cmd/nines/internal/resultdir"
	"nines/results"
)

// tinyScenario runs in virtual time and takes about a second.
const tinyScenario = "{name: quick, systems: [paxos, single], time: virtual, duration: 12s, warmup: 1s, load: {rate: 50, abandon: 1s}, workload: {name: ycsb-a, keys: 10}, " +
	"timing: {heartbeat: 20ms, election: 200ms}, probes: {rate: 20}, faults: [{at: 4s, for: 4s, fault: kill(leader)}]}"

// TestClaims checks that a user's claims determine the exit code, and that their runs can be reopened.
func TestClaims(t *testing.T) {
	clitest.Slow(t)
	dir := t.TempDir()
	file, out := filepath.Join(dir, "my.yaml"), filepath.Join(dir, "out")
	write(t, file, `claims:
  - claim: our failover takes under 2 s
    source: our runbook
    scenario: &quick `+tinyScenario+`
    holds: gap_max(paxos) < 2s
  - claim: one server is enough
    scenario: *quick
    holds: outcome(single) = recovered
`)
	text, errs, code := nines(t, "claims", file, "--out", out)
	if code != exit.Breached {
		t.Fatalf("exit code %d:\n%s%s", code, text, errs)
	}
	for _, want := range []string{
		"1. our failover takes under 2 s supported - paxos: gap_max_ms ", "median of 6 trials",
		"2. one server is enough refuted ", "- single, kill(leader): 6 out until healed (6 injections)", "2 claims: 1 supported, 1 refuted.",
	} {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
	var found claims.Report
	if err := results.ReadJSON(filepath.Join(out, results.ClaimsFile), "claims", &found); err != nil || found.Claims[1].Verdict != claims.Refuted {
		t.Errorf("%+v, %v", found, err)
	}
	for _, args := range [][]string{{"report", out}, {"run", "--resume", out}} {
		again, errs, code := nines(t, args...)
		if code != exit.Breached || again != text {
			t.Errorf("nines %v: exit code %d: %s\n%s", args, code, errs, again)
		}
	}
}

func TestClaimsRefused(t *testing.T) {
	file := filepath.Join(t.TempDir(), "my.yaml")
	write(t, file, "claims: [{claim: x, scenario: steady, holds: gap_max(paxo) < 2s}]")
	for _, c := range []struct{ file, says string }{
		{file, `claim "x": limit "gap_max_ms(paxo) < 2000ms": unknown system "paxo"`},
		{filepath.Join(t.TempDir(), "none.yaml"), "read the claims: "},
	} {
		if _, errs, code := nines(t, "claims", c.file); code != exit.Usage || !strings.Contains(errs, c.says) {
			t.Errorf("exit code %d: %s, want %q", code, errs, c.says)
		}
	}
}

// TestSeries checks that several scenarios end with one combined table, and that missing runs can be
// resumed.
func TestSeries(t *testing.T) {
	clitest.Slow(t)
	dir := t.TempDir()
	one, out := filepath.Join(dir, "one.yaml"), filepath.Join(dir, "out")
	write(t, one, strings.Replace(tinyScenario, "{", "{reported: [{source: a paper, system: paxos, outcome: a quick recovery}], ", 1))
	text, errs, code := nines(t, "run", one, one, "--out", out, "--fail-on", "outcome(paxos) = recovered")
	if code != exit.OK {
		t.Fatalf("exit code %d:\n%s", code, errs)
	}
	for _, want := range []string{"quick: kill(leader), T = 200ms\n", "quick-2: kill(leader), T = 200ms\n", "(published: a quick", "out until healed"} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
	for _, file := range []string{"tables.md", "quick/report.html", "quick-2/episodes.json"} {
		if !clitest.Exists(filepath.Join(out, file)) {
			t.Errorf("no %s", file)
		}
	}
	if err := os.RemoveAll(resultdir.TrialPath(filepath.Join(out, "quick-2"), "paxos-1")); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{{"run", "--resume", out}, {"report", out}} { // virtual time reproduces the same results
		if again, errs, _ := nines(t, args...); again != text {
			t.Errorf("nines %v: %s\n%s", args, errs, again)
		}
	}
	again, errs, _ := nines(t, "report", out, "--json")
	var all struct{ Runs []struct{ Run string } }
	if err := json.Unmarshal([]byte(again), &all); err != nil || len(all.Runs) != 2 || all.Runs[1].Run != "quick-2" {
		t.Errorf("%s: %v: %+v", errs, err, all)
	}
}
