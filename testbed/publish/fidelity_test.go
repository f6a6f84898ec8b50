package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"nines/analysis/scorecard"
)

func TestFidelityTarget(t *testing.T) {
	of := func(elections int, outages ...float64) injections {
		return injections{Outages: outages, Elections: elections}
	}
	for _, c := range []struct {
		a, b injections
		want string
	}{
		{of(1, 1000), of(2, 9000, 0, 1500), ""},
		{of(1, 1000), of(1, 1501), "time"},
		{of(0, 0), of(0, 300), ""},
		{of(0, 0), of(0, 0, 700), "time"},
		{of(0, 1000), of(1, 1000), "outcome"},
		{of(0, 10000), of(1, 1000), "time and outcome"},
	} {
		for _, r := range []fidelityRow{{c.a, c.b}, {c.b, c.a}} {
			if got := r.miss(); got != c.want {
				t.Errorf("%+v: got %q, want %q", r, got, c.want)
			}
		}
	}
}

func TestScorecardMarksWhatDiffersFromRealServers(t *testing.T) {
	rows, err := readFidelity(root)
	if err != nil {
		t.Fatal(err)
	}
	var want, got [][2]string
	for _, r := range rows {
		if r.miss() != "" {
			want = append(want, [2]string{r.simulated.System, r.simulated.Fault})
		}
	}
	for _, m := range scorecard.Mismatches() {
		got = append(got, [2]string{m.Adapter, m.Fault})
	}
	if !slices.Equal(got, want) {
		t.Errorf("scorecard.Mismatches has %q, but the published results differ in %q", got, want)
	}
}

func TestEveryThreeNodeFaultIsComparedWithRealServers(t *testing.T) {
	rows, err := readFidelity(root)
	if err != nil {
		t.Fatal(err)
	}
	scenario, err := os.ReadFile(filepath.Join(root, "bench/scenario/builtin/scorecard-faults.yaml"))
	faults := regexp.MustCompile(`(?m)^    - (.+\))$`).FindAllStringSubmatch(string(scenario), -1)
	if len(faults) == 0 {
		t.Fatalf("found no faults in the scenario's matrix: %v", err)
	}
	for system := range realCounterparts {
		for _, fault := range faults {
			if !slices.ContainsFunc(rows, func(r fidelityRow) bool { return r.simulated.System == system && r.simulated.Fault == fault[1] }) {
				t.Errorf("%s has no row for %s: add the fault to the scenarios in %s", system, fault[1], fidelityDir)
			}
		}
	}
}
