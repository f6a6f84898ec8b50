package verdict

import (
	"math/rand/v2"
	"testing"

	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/internal/testenv"
	"nines/results"
)

// simulatedFailovers plays a store with asynchronous replication. In each failover, the new leader starts from
// an older state, the old one serves its own node for a while, and all roles are reported late. It returns the
// values that were really lost.
func simulatedFailovers(s *recordtest.Script, r *rand.Rand, maxLag int) (lost map[uint64]bool) {
	const keys, step = 4, 0.01
	type entry struct{ key, value uint64 }
	stateOf := func(log []entry) map[uint64]uint64 {
		state := map[uint64]uint64{}
		for _, e := range log {
			state[e.key] = e.value
		}
		return state
	}
	var log []entry
	var deposedState map[uint64]uint64
	lost, leader, deposed, deposedUntil, next := map[uint64]bool{}, 1, 0, 0, uint64(1)
	names := s.Facts.Nodes
	for i := range 2000 {
		at := float64(i) * step
		if i%400 == 200 {
			kept := len(log) - r.IntN(maxLag+1)
			deposedState, deposed, deposedUntil, leader = stateOf(log), leader, i+r.IntN(100), leader%3+1
			for _, e := range log[kept:] {
				lost[e.value] = true
			}
			log = log[:kept]
			term := uint64(2 + i/400)
			s.Fault("isolate(leader)", at, at+2).Elect(at+r.Float64()*0.3, term, names[leader-1], names[leader%3])
			s.Events = append(s.Events, bench.Event{At: recordtest.Seconds(float64(deposedUntil)*step + 0.3), Node: names[deposed-1], Kind: bench.EventFollows, Detail: names[leader-1], Term: term})
		}
		node, key := 1+r.IntN(3), r.Uint64N(keys)
		stranded := node == deposed && i < deposedUntil
		switch write := r.IntN(2) == 0; {
		case write && stranded:
			if maxLag > 0 {
				s.Write(at, node, key, next)
				deposedState[key], lost[next] = next, true
			}
		case write:
			s.Write(at, node, key, next)
			log = append(log, entry{key, next})
		case stranded:
			s.Read(at, node, key, deposedState[key])
		default:
			s.Read(at, node, key, stateOf(log)[key])
		}
		next++
	}
	for key, value := range stateOf(log) {
		s.Final(key, value)
	}
	return lost
}

// Only writes that were really lost are counted, also when stale reads of a deposed leader look similar.
func TestLossesOfSimulatedFailovers(t *testing.T) {
	found, all := 0, 0
	for seed := range testenv.SeedRange(12, 120) {
		s := recordtest.NewScript(results.Guarantees{Reads: "primary", LeaderReads: true, Survives: results.DurableOnPowerLoss, AsyncReplication: true})
		if seed%3 == 0 {
			s.Facts.Route = "hosts"
		}
		lost := simulatedFailovers(s, rand.New(rand.NewPCG(seed, 1)), int(seed%2)*10)
		for _, l := range analyze(s.Input).Lost {
			if found++; !lost[l.Write.Arg] {
				t.Errorf("seed %d: the write of %d was not lost", seed, l.Write.Arg)
			}
		}
		all += len(lost)
	}
	t.Logf("%d of %d lost writes were shown", found, all)
	if found == 0 {
		t.Error("no lost write was found")
	}
}
