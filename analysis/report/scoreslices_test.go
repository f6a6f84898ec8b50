package report

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/scorecard"
	"nines/results"
)

func ranOn(m results.Machine, r scorecard.Row) scorecard.Row {
	r.Planned, r.CostAtHalfLoad = []string{scorecard.FaultStep, scorecard.SearchStep, scorecard.LoadStep}, false
	for _, step := range r.Steps.ByName() {
		for i := range step.Trials {
			step.Trials[i].Facts.Machine = m.OfTrial()
		}
	}
	return r
}

// summaryOfMerged reports a scorecard of three slices, one on each of the machines. The others are missing.
func summaryOfMerged(t *testing.T, machines []results.Machine, rows ...scorecard.Row) string {
	t.Helper()
	var present []results.SliceRecord
	for i, m := range machines {
		present = append(present, results.SliceRecord{Slice: results.Slice{Index: i + 1, Count: 3}, Complete: true, Machines: []results.Machine{m}})
	}
	var out bytes.Buffer
	if err := Scorecard(&out, t.ArtifactDir(), &scorecard.Card{Rows: rows, Slices: results.AllSlices(3, present)}, View{Verbose: true}); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(out.String()), " ")
}

func TestMergedScorecardNamesUnequalMachines(t *testing.T) {
	a, b, large := results.Machine{Host: "a", CPU: "X", Cores: 2}, results.Machine{Host: "b", CPU: "X", Cores: 2}, results.Machine{Host: "c", CPU: "X", Cores: 8}
	for second, warns := range map[results.Machine]bool{b: false, large: true} {
		summary := summaryOfMerged(t, []results.Machine{a, b, large}, ranOn(a, scoredRow("raft", 1000, 1)), ranOn(second, commitRow("2pc", 500, 4000)))
		if !strings.Contains(summary, "3 slices on a, b ("+results.MachineModel(a)+"); c ("+results.MachineModel(large)+")") || strings.Contains(summary, "Incomplete") {
			t.Errorf("want all machines, and nothing missing: %s", summary)
		}
		if strings.Contains(summary, "raft on "+a.OfTrial().Kind()+"; 2pc on "+large.OfTrial().Kind()) != warns || strings.Contains(summary, "Unequal machines") != warns {
			t.Errorf("want a warning: %t, in: %s", warns, summary)
		}
	}
}

func TestNoVerdictWithoutTheSliceOfTheFaults(t *testing.T) {
	m := results.Machine{Host: "a", CPU: "X", Cores: 2}
	rows := []scorecard.Row{ranOn(m, scoredRow("raft", 1000, 1)), ranOn(m, scoredRow("paxos", 2000, 2))}
	rows[1].Steps.Faults, rows[1].Steps.Year = scorecard.Step{}, nil
	summary := summaryOfMerged(t, []results.Machine{m, m}, rows...)
	if rows[0].Verdict != analysis.VerdictOK || rows[1].Verdict != analysis.VerdictNA || !rows[1].Incomplete {
		t.Errorf("the verdicts are %s and %s, want none for the system without faults", rows[0].Verdict, rows[1].Verdict)
	}
	if !strings.Contains(summary, "Slice 3/3 is missing. There are no results for paxos (faults).") || strings.Contains(summary, "significant") {
		t.Errorf("want the gap, and no comparison of downtime: %s", summary)
	}
}

func TestSliceOfAScorecardHasOnlyVerdicts(t *testing.T) {
	c := &scorecard.Card{Slice: results.Slice{Index: 1, Count: 2}, Rows: []scorecard.Row{withViolation(scoredRow("raft", 1000, 1), scorecard.Crash)}}
	dir := t.TempDir()
	var out bytes.Buffer
	err := Scorecard(&out, dir, c, View{})
	files, _ := os.ReadDir(dir)
	if err != nil || out.Len() > 0 || len(files) > 0 || c.Rows[0].Verdict != analysis.VerdictIllegal || c.Rows[0].Crash.Value != nil {
		t.Errorf("%v: printed %q, wrote %v, and has %+v", err, &out, files, c.Rows[0].Verdict)
	}
}
