package explore

import (
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/bench"
	"nines/results"
)

func TestUnservedWorkloadIsInconclusive(t *testing.T) {
	var state State
	add := func(workload string, outcome bench.Outcome) {
		samples := slices.Repeat([]bench.Sample{{Class: bench.Probe, Outcome: bench.OK}, {Class: bench.Main, Outcome: outcome}}, 20)
		state.Coverage.add(coverageOf(&analysis.Input{Facts: results.Facts{Workload: workload}, Samples: samples}))
	}
	add("register", bench.OK)
	add("register", bench.Unknown)
	if !state.Conclusive() {
		t.Errorf("one unlucky trial: %s", state.Headline())
	}
	add("bank", bench.Unknown)
	if state.Conclusive() || !strings.Contains(state.Headline(), "no request of bank succeeded") {
		t.Errorf("without any transaction: %s", state.Headline())
	}
}

func TestUnreadClockIsNotCovered(t *testing.T) {
	c := coverageOf(&analysis.Input{Faults: []bench.Interval{
		{Fault: "skew(n1, 1s)", Nodes: []string{"n1"}, Evidence: "the clock of n1 was wrong (1s), and n1 did not read it"},
		{Fault: "drift(n1, 20%)", Nodes: []string{"n1"}, Evidence: "the clock of n1 gained 1 s"},
	}})
	if c.Faults["skew"] != 0 || c.Faults["drift"] != 1 {
		t.Errorf("covered: %v", c.Faults)
	}
}

func TestAdapterMustServeSomeWorkload(t *testing.T) {
	for conclusive, workloads := range map[bool]map[string]int{true: {"bank": 1, "register": 1}, false: {"bank": 1}} {
		state := State{Coverage: Coverage{Trials: len(workloads), Workloads: workloads, Unserved: map[string]int{"bank": 1}}}
		omitted := new(Space).OmitUnserved(&state.Coverage)
		if state.Conclusive() != conclusive || slices.Contains(omitted, "bank") != conclusive {
			t.Errorf("omitted %v: %s", omitted, state.Headline())
		}
	}
}
