package adaptertest

import (
	"testing"

	"nines/adapters/internal/efforttest"
)

// Patterns for the evidence of network faults.
const (
	some    = `[1-9][\d,]* messages `
	dropped = `^` + some + `dropped on `
	delayed = `^` + some + `delayed on `
)

// linkFaults lists partition patterns and intermittent or probabilistic network faults for a five-node
// cluster, each with the pattern that its evidence must match.
var linkFaults = []struct{ fault, evidence string }{
	{"bridge(follower)", dropped + `\d+ (of 8 )?links? \(n\d n\d - n\d - n\d n\d\)$`},
	{"ring()", dropped + `\d+ (of 10 )?links? \(ring of( n\d){5}\)$`},
	{"quorum-loss(follower)", dropped + `\d+ (of 12 )?links? \(hub n\d\)$`},
	{"constrained(follower, 250ms)", dropped + `\d+ (of 14 )?links? \(n\d \| n\d\), in 2 phases$`},
	{"chained(follower)", dropped + `2 links \(n\d \| n\d\)$`},
	{"duplicate(all, 20%)", `^` + some + `duplicated on \d+ (of 20 )?links`},
	{"reorder(all, 20%, 20ms)", `^` + some + `reordered on \d+ (of 20 )?links`},
	{"duplicate(all, 50%) + reorder(all, 50%, 30ms)", `^` + some + `duplicated on .*; ` + some + `reordered on `},
	{"rate(leader -> rest, 100kB/s)", delayed + `4 links \(n\d ->( n\d){4}\)$`},
	{"rate(leader -> rest, 5kB/s)", `^(` + some + `dropped, )?` + some + `delayed on 4 links \(n\d ->( n\d){4}\)$`},
	{"flaky(leader, 200ms ± 100ms)", dropped + `\d+ (of 8 )?links? \(n\d\), in \d+ phases$`},
	{"swizzle(all, 150ms)", delayed + `\d+ (of 20 )?links \(n1 n2 n3 n4 n5\), in \d+ phases$`},
	{"reset(leader, 200ms)", dropped + `\d+ (of 8 )?links? \(n\d\), in \d+ phases$`},
	{"reset(all, 100ms)", dropped + `\d+ (of 20 )?links? \(n1 n2 n3 n4 n5\), in \d+ phases$`},
	{"append-loss(follower)", `^` + some + `with log entries dropped on \d (of 4 )?links? \(n\d\)$`},
	{"isolate(lagging)", dropped + `\d+ (of 8 )?links? \(n\d\)$`},
}

// LinkFaults injects each network fault into a five-node cluster under load.
func LinkFaults(t *testing.T, s System) {
	if testing.Short() {
		t.Skip("too slow for -short: runs a five-node cluster under load for each fault")
	}
	s.Nodes = 5
	s.effort = efforttest.Of(t)
	for i, f := range linkFaults {
		if s.effort.EveryFault || i%4 == 2 { // this sample includes append-loss, for which each protocol has its own code
			s.testFault(t, f.fault, f.evidence)
		}
	}
}
