package main

import (
	"testing"

	"nines/adapters/adaptertest"
	"nines/bench/benchtest"
)

func TestConformance(t *testing.T) { adaptertest.Run(t, adaptertest.Of(t, mine())) }

func BenchmarkCrash(b *testing.B) {
	const scenario = "{systems: [mine, raft], time: virtual, duration: 10s, faults: [{at: 2s, for: 3s, fault: crash(leader)}]}"
	benchtest.Run(b, scenario, mine())
}
