package explore

import (
	"slices"
	"strings"
	"testing"
	"time"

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
	for length, want := range map[time.Duration]int{time.Second: 1, time.Millisecond: 0} {
		skew := Fault{At: 1003 * time.Millisecond, For: length, Parts: []string{"skew(follower, 1ms)"}}
		_, o := kindsUnder(t, "paxos", 3, skew)
		if o.Coverage.Faults["skew"] != want {
			t.Errorf("for %v: covered %v, want %d", length, o.Coverage.Faults, want)
		}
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
