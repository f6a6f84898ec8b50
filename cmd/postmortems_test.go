package cmd

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/adapters/host/sandbox"
	"nines/analysis/claims"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/claimsfile"
	"nines/cmd/internal/exit"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/clitest"
)

// Each scenario of the family claims both an outage and a remedy, and needs no server.
func TestPostmortemsMakeClaims(t *testing.T) {
	members, err := scenario.Family("postmortems")
	if err != nil {
		t.Fatal(err)
	}
	file, err := claimsfile.OfFamily("postmortems", assembly.Catalog())
	if err != nil {
		t.Fatal(err)
	}
	var runs []string
	for _, e := range file.Experiments {
		runs = append(runs, e.Run)
		if e.Scenario.Time != scenario.Virtual {
			t.Errorf("%s runs in real time", e.Run)
		}
	}
	if !slices.Equal(runs, members) {
		t.Errorf("the claims are about %q, but the family has %q", runs, members)
	}
	for _, c := range file.Claims {
		for _, side := range []string{"Outage: ", "Remedy: "} {
			if !slices.ContainsFunc(c.Parts, func(p claims.Part) bool { return strings.HasPrefix(p.Statement, side) }) {
				t.Errorf("%s: no statement starts with %q", c.Claim, side)
			}
		}
	}
}

// Every outage appears, and its remedy removes it. The bounds leave room for chance, but not for every seed.
func TestPostmortems(t *testing.T) {
	testenv.Slow(t)
	clitest.Slow(t)
	for round := range testenv.Seeds(1, 3) {
		seed, dir := fmt.Sprint(1+100*round), filepath.Join(t.TempDir(), "run")
		exitsWith(t, exit.OK, "run", "postmortems", "--seed", seed, "--out", dir)
		var found claims.Report
		if err := results.ReadJSON(filepath.Join(dir, results.ClaimsFile), "claims", &found); err != nil {
			t.Fatal(err)
		}
		unsupported := func(c claims.Claim) bool { return c.Verdict != claims.Supported }
		if len(found.Claims) < 12 || slices.ContainsFunc(found.Claims, unsupported) {
			t.Errorf("seed %s: %+v", seed, found.Claims)
		}
	}
}

// The claims describe the scenarios as they are defined, so a changed family gets neither them nor their repeats.
func TestChangedPostmortemsMakeNoClaims(t *testing.T) {
	for flags, repeated := range map[string]bool{"--seed 7": true, "--repeat 2": false, "--set settle=3m": false} {
		out, _ := exitsWith(t, exit.OK, append([]string{"run", "postmortems", "--dry-run"}, strings.Fields(flags)...)...)
		if strings.Contains(oneLine(out), "6 times") != repeated {
			t.Errorf("%s: want repeats to be %v:\n%s", flags, repeated, out)
		}
	}
}

// An operator can try each outage on a real server.
func TestPostmortemsAcceptServers(t *testing.T) {
	testenv.Require(t, sandbox.Disks()) // for the power loss
	members, err := scenario.Family("postmortems")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range members {
		s := effective(t, flags(t, name, "--systems", "etcd"))
		for _, p := range assembly.List(s) {
			if p.Virtual() || len(p.Scenario.Faults) == 0 {
				t.Errorf("%s: trial %s is simulated, or has no faults", name, p.Name)
			}
		}
	}
}

// The summary has the faults of each case although their policies differ, and names the case that has anomalies.
func TestSummaryShowsEveryCase(t *testing.T) {
	trials := assembly.List(effective(t, flags(t, "github-stale-standby")))
	outage, _ := simulateTrial(t, trials[0])
	remedy, _ := simulateTrial(t, trials[1])
	text := summaryText(t, outage, remedy)
	_, faults, _ := strings.Cut("\n"+text, "\nFaults")
	if !strings.Contains(faults, "case=outage") || !strings.Contains(faults, "case=remedy") {
		t.Errorf("want both cases in the table of faults:\n%s", text)
	}
	if !strings.Contains(text, "Anomalies in etcdraft,case=outage:") {
		t.Errorf("want the stale reads to be those of the outage:\n%s", text)
	}
}
