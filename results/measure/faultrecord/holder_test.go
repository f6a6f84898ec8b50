package faultrecord

import (
	"slices"
	"testing"
	"time"

	"nines/bench"
	"nines/results/measure/faultexpr"
)

// An exported history has only the text of a fault.
func TestDerivedPartsOfTheHolder(t *testing.T) {
	for fault, want := range map[string]bench.FaultEffect{
		"crash(holder)": bench.EffectStopped, "kill(holder)": bench.EffectStopped, "pause(holder)": bench.EffectPaused,
		"isolate(holder)": bench.EffectCutOff, "partition(holder | rest)": bench.EffectCutOff,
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
		if p := parts[0]; p.ContenderEffect != want || p.Effect != bench.EffectUnharmed || p.Nodes != nil || p.Class() != (bench.FaultClass{}) {
			t.Errorf("%s: the holder's part is %+v", both.Fault, p)
		}
		if p := parts[1]; p.Effect != bench.EffectStopped || !slices.Equal(p.Nodes, both.Nodes) {
			t.Errorf("%s: the leader's part is %+v", both.Fault, p)
		}
	}
}
