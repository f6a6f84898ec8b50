package faultrecord

import (
	"slices"
	"testing"
	"time"

	"nines/bench"
	"nines/internal/base/faultexpr"
	"nines/internal/base/faultkind"
)

// An exported history has only the text of a fault.
func TestDerivedPartsOfTheHolder(t *testing.T) {
	for fault, want := range map[string]faultkind.Effect{
		"crash(holder)": faultkind.Stopped, "kill(holder)": faultkind.Stopped, "pause(holder)": faultkind.Paused,
		"isolate(holder)": faultkind.CutOff, "partition(holder | rest)": faultkind.CutOff,
	} {
		alone := bench.Interval{Fault: fault, Start: time.Second, HealFrom: 2 * time.Second, End: 2 * time.Second}
		if !HitsOnlyHolder(&alone) || faultexpr.HasKind(fault, "crash", "kill", "pause", "isolate", "partition") {
			t.Errorf("%s counts as a fault of a node: %+v", fault, Parts(&alone))
		}
		both := alone
		both.Fault += " + stop(leader)"
		both.Nodes, both.Down, both.Targets = []string{"n2"}, []string{"n2"}, []bench.Target{{Name: "leader", Nodes: []string{"n2"}}}
		parts := Parts(&both)
		if len(parts) != 2 || !HitsHolder(&both) || HitsOnlyHolder(&both) {
			t.Fatalf("%s: %+v", both.Fault, parts)
		}
		if p := parts[0]; p.ContenderEffect != want || p.Effect != faultkind.Unharmed || p.Nodes != nil || p.Class() != (faultkind.Class{}) {
			t.Errorf("%s: the holder's part is %+v", both.Fault, p)
		}
		if p := parts[1]; p.Effect != faultkind.Stopped || !slices.Equal(p.Nodes, both.Nodes) {
			t.Errorf("%s: the leader's part is %+v", both.Fault, p)
		}
	}
}
