package cmd

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/results"
	"nines/testbed/support/golden"
)

// TestStorm runs the built-in scenario storm on both Raft libraries, with each fault shortened to a
// tenth. Every supported fault must take effect, and the histories must be correct. The trial itself
// checks that all faults were healed, and the synctest bubble that no goroutine remains.
func TestStorm(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("adds no coverage for the race detector")
	}
	file, data, err := scenario.Open("storm")
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range [][2]string{{"kill(any) for 8s", "kill(any) for 1s"}, {"64KiB", "4KiB"}} {
		data = bytes.Replace(data, []byte(r[0]), []byte(r[1]), 1)
	}
	s, err := scenario.Parse(file, data, assembly.Catalog(),
		scenario.Set{Path: "time", Value: "virtual"}, scenario.Set{Path: "duration", Value: "140.9s"},
		scenario.Set{Path: "load.rate", Value: "40"}, scenario.Set{Path: "probes.rate", Value: "2"},
		scenario.Set{Path: "faults[0].every", Value: "4s"}, scenario.Set{Path: "faults[0].for", Value: "3s"},
		scenario.Set{Path: "faults[1].at", Value: "137.5s"}, scenario.Set{Path: "faults[1].for", Value: "3s"})
	if err != nil {
		t.Fatal(err)
	}
	messages := golden.Open(t)
	cannot := map[string][]string{
		"hashiraft": {"skew", "strobe", "drift"},
	}
	for _, p := range assembly.Plan(s) {
		t.Run(p.Label, func(t *testing.T) {
			t.Parallel()
			sum, faults := simulateTrial(t, p)
			if sum.Verdict != analysis.VerdictOK {
				t.Errorf("verdict %s: %+v", sum.Verdict, sum.Checks)
			}
			if len(faults) != 35 {
				t.Errorf("%d faults, want 35", len(faults))
			}
			for _, f := range faults {
				name, _, _ := strings.Cut(f.Fault, "(")
				if na := slices.Contains(cannot[p.Label], name); na != (f.NA != "") || f.Error != "" || !na && f.Evidence == "" {
					t.Errorf("%s at %v of %v: n/a %q, error %q, evidence %q", f.Fault, f.Start, f.Nodes, f.NA, f.Error, f.Evidence)
				}
			}
			messages.Check(t, "convergence", golden.Words(sum.Facts.Notes[results.NoteConverged]))
		})
	}
}
