package record

import (
	"slices"

	"nines/bench"
	"nines/results"
	"nines/results/measure/faultrecord"
)

// FaultClasses returns the class of each part of an injected fault. A fault with a name from another tool has none,
// and neither has one on the application, which leaves the nodes alone.
func FaultClasses(f *bench.Interval) (classes []bench.FaultClass) {
	for _, p := range faultrecord.Own(f) {
		if p.Kind != "" && len(p.Instances) == 0 {
			classes = append(classes, p.Class())
		}
	}
	return classes
}

// transfers counts the leadership transfers in an injected fault. No event tells a transfer from an election.
func transfers(f *bench.Interval) int {
	other := func(p bench.FaultPart) bool { return p.Kind != bench.KindTransferLeader }
	return len(slices.DeleteFunc(faultrecord.Own(f), other))
}

// DurabilityNeeded returns the durability that it takes to survive an injected fault.
func DurabilityNeeded(f *bench.Interval) results.DurabilityLevel {
	needed := results.DurableUntilRestart
	for _, class := range FaultClasses(f) {
		level := results.DurabilityLevel(class.Restart)
		if level != "" && level.Covers(needed) {
			needed = level
		}
	}
	return needed
}
