package cmd

import (
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/analysis"
	"nines/cmd/internal/exit"
	"nines/results"
	"nines/testbed/support/clitest"
)

const contendedKey = `{time: virtual, links: 3-region, load: {rate: 100, policy: round-robin}, workload: {name: register, reads: 0},
  probes: {rate: 10}, faults: [{at: 3s, for: 5s, fault: crash(follower), episodes: 12, recover: 20s, rest: 1s}], systems: `

// The probes of EPaxos have keys of their own, so only the workload waits for the commands of a crashed node.
func TestDowntimeOfAContendedKey(t *testing.T) {
	clitest.Slow(t)
	s, dir, out, _, code := runScenario(t, contendedKey+"[epaxos], thresholds: [write_downtime < 500ms]}", "epaxos-1")
	for _, e := range s.Episodes { // a node that has no command in flight blocks nothing
		if down := e.OutWrites.Total; down != 0 && (down < 900 || down > 2000) || e.OutReads.Total != 0 {
			t.Errorf("writes were down for %v ms, and reads for %v ms", down, e.OutReads.Total)
		}
	}
	if code != exit.Violation {
		t.Errorf("the threshold gave the exit code %d:\n%s", code, out)
	}
	if !strings.Contains(joinWords(out), "Only the workload saw") {
		t.Errorf("the summary does not name the stream:\n%s", out)
	}
	if year, _ := exitsWith(t, exit.OK, "project", dir); strings.Contains(year, "no outage seen") {
		t.Errorf("the yearly estimate lacks the outages:\n%s", year)
	}
}

func TestClaimOnDowntimeIsRefutedWithoutRecovery(t *testing.T) {
	clitest.Slow(t)
	for system, want := range map[string]int{"epaxos": exit.OK, "broken-takeover": exit.Violation} {
		file := filepath.Join(t.TempDir(), "claims.yaml")
		write(t, file, "claims: [{claim: A crash costs little., holds: median(write_downtime) < 3s, scenario: "+contendedKey+"["+system+"]}}]")
		exitsWith(t, want, "claims", file, "--out", filepath.Join(t.TempDir(), "out"))
	}
}

// A failover has one length, and a system that responds late to every request has not failed to recover.
func TestTableOfFaultsAgreesWithDowntime(t *testing.T) {
	clitest.Slow(t)
	s, dir, _, _, _ := runScenario(t, `{systems: [raft, paxos], time: virtual, duration: 45s, load: {rate: 20, deadline: 150ms}, faults: [
  {at: 3s, for: 5s, fault: crash(leader)},
  {at: 12s, for: 5s, fault: "delay(all, 200ms)"},
  {at: 22s, for: 5s, fault: "slow-sync(all, 200ms)"},
  {at: 32s, for: 5s, fault: crash(all)}]}`, "raft-1")
	crash := s.Episodes[0]
	if slo := crash.ByKind[1].OutSLO.Total; slo != crash.OutWrites.Total || math.Abs(float64(slo-1500)) > 1000 {
		t.Errorf("%v ms without a good write, and %v ms without any", slo, crash.OutWrites.Total)
	}
	if crash.Outcome.Ending != analysis.Recovered || !strings.Contains(crash.Outcome.String(), "1 new leader") {
		t.Errorf("the crash: %v", crash.Outcome)
	}
	tables, err := os.ReadFile(filepath.Join(dir, results.TablesFile))
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(tables), "## Seconds without a good write")
	rows := strings.Split(strings.Split(table, "\n\n")[1], "\n")[2:]
	for i, marks := range []string{"", "++", "++", "!!"} {
		got := strings.Map(func(r rune) rune {
			if r == '+' || r == '!' || r == '~' {
				return r
			}
			return -1
		}, strings.SplitN(rows[i], "|", 3)[2])
		if got != marks {
			t.Errorf("want the marks %q in %s", marks, rows[i])
		}
	}
}
