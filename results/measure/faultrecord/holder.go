package faultrecord

import (
	"slices"

	"nines/bench"
)

func hitsHolder(p bench.FaultPart) bool { return bench.HitsHolder(p.Kind) }

// HitsHolder reports whether a part of the fault itself acted on the holder of a lock.
func HitsHolder(v *bench.Interval) bool { return slices.ContainsFunc(Own(v), hitsHolder) }

// HitsOnlyHolder reports whether the fault acted on the holder of a lock, and left the cluster alone. Other faults
// without nodes, such as commands, may have hit any node.
func HitsOnlyHolder(v *bench.Interval) bool {
	return HitsHolder(v) && len(slices.DeleteFunc(Own(v), hitsHolder)) == 0
}

// Contenders returns the contenders that the fault itself is recorded to have acted on.
func Contenders(v *bench.Interval) (names []string) {
	for _, p := range v.Parts {
		if p.Contender != "" && p.Origin != bench.OriginPreparatory {
			names = union(names, []string{p.Contender})
		}
	}
	return names
}
