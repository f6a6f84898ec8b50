package analysis

import (
	"math/rand/v2"
	"testing"

	"nines/bench"
	"nines/internal/test/testenv"
	"nines/results"
)

// A write of the workload that a new leader lacks is lost, although its key is written again later.
func TestOverwrittenLoss(t *testing.T) {
	missing := func(s *script) { s.read(22, 2, 7, 70) }
	for _, c := range []struct {
		name    string
		history func(*script)
		lost    int
		want    Verdict
	}{
		{"asynchronous", missing, 1, VerdictOK},
		{"synchronous", func(s *script) { missing(s); s.Facts.Guarantees.AsyncReplication = false }, 1, VerdictUnknown},
		{"through a proxy, while two nodes lead", func(s *script) { missing(s); s.Facts.Route = "haproxy" }, 0, VerdictOK},
		{"through a proxy", func(s *script) { missing(s.elect(20, 2, "n2", "n1")); s.Facts.Route = "haproxy" }, 1, VerdictOK},
		{"also after the takeover", func(s *script) { s.write(21.5, 1, 7, 72); missing(s) }, 2, VerdictOK},
		{"from any replica", func(s *script) { missing(s); s.Facts.Guarantees.LeaderReads = false }, 0, VerdictOK},
		{"before the leader accepted writes", func(s *script) { s.read(20.5, 2, 7, 70) }, 0, VerdictOK},
		{"applied late", func(s *script) { missing(s); s.read(23, 2, 7, 71) }, 0, VerdictOK},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScript(results.Guarantees{Reads: "primary", LeaderReads: true, Survives: results.DurableOnPowerLoss, AsyncReplication: true})
			s.fault("isolate(leader)", 3, 29).elect(20, 2, "n2", "n3").Facts.Once = true
			s.write(1, 1, 7, 70)
			s.write(4, 1, 7, 71)
			s.write(21, 2, 9, 90).Class = bench.Probe
			c.history(s)
			s.write(30, 2, 7, 79)
			s.final(7, 79)
			s.final(9, 90)
			sum := s.analyze()
			want := Writes{Acknowledged: 1 + c.lost, Lost: c.lost, Workload: c.lost, Deposed: c.lost}
			if *sum.Writes != want || *sum.Episodes[0].Writes != want || checkNamed(t, sum, "durable").Lost != c.lost || sum.Verdict != c.want {
				t.Errorf("verdict %s and %+v, want %s and %+v", sum.Verdict, *sum.Writes, c.want, want)
			}
		})
	}
}

func TestLostUpdatesAreCounted(t *testing.T) {
	three := func(s *script) {
		for i := range uint64(3) {
			s.append(float64(1+i), 1, 7, 70+i)
		}
	}
	for name, c := range map[string]struct {
		object  bench.Object
		history func(*script)
		lost    int
	}{
		"list": {history: func(s *script) { three(s); s.list(70, 1, 7, 70).Class = bench.Final }, lost: 2},
		"queue": {bench.Queues, func(s *script) {
			three(s)
			s.transact(4, 1, []bench.Micro{{Kind: bench.Pop, Key: 7}})
			s.abandon()
			s.list(70, 1, 7).Class = bench.Final
		}, 2},
		"counter": {bench.Counters, func(s *script) {
			for i, found := range []uint64{0, 1, 2, 3, 1} {
				s.transact(float64(1+i), 1, []bench.Micro{{Kind: bench.Add, Key: 7, Arg: 1}}, bench.Found{Value: found})
			}
			s.final(7, 2)
		}, 3},
	} {
		s := newScript(results.Guarantees{Reads: "primary", Txns: "read-committed", Survives: results.DurableNever}).fault("crash(all)", 4.5, 4.6)
		s.Facts.Object, s.Facts.Once = c.object, true
		c.history(s)
		if w := s.analyze().Episodes[0].Writes; w.Lost != c.lost || w.Before != c.lost {
			t.Errorf("%s: %+v, want %d lost before the fault", name, *w, c.lost)
		}
		s.Facts.MayLag = true
		s.Facts.Guarantees.Survives = results.DurableOnCrash
		sum := s.analyze()
		if c := checkNamed(t, sum, "durable"); c.Verdict != VerdictUnknown || c.Lost != 0 {
			t.Errorf("%s, read from a node that may lag: %+v", name, c)
		}
		if w := sum.Writes; w.Lost != 0 || w.LostUpper != c.lost {
			t.Errorf("%s, read from a node that may lag: %+v, want 0 to %d lost", name, *w, c.lost)
		}
	}
}

// simulatedFailovers plays a store with asynchronous replication. In each failover, the new leader starts from
// an older state, the old one serves its own node for a while, and all roles are reported late. It returns the
// values that were really lost.
func simulatedFailovers(s *script, r *rand.Rand, maxLag int) (lost map[uint64]bool) {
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
			s.fault("isolate(leader)", at, at+2).elect(at+r.Float64()*0.3, term, names[leader-1], names[leader%3])
			s.Events = append(s.Events, bench.Event{At: seconds(float64(deposedUntil)*step + 0.3), Node: names[deposed-1], Kind: bench.EventFollows, Detail: names[leader-1], Term: term})
		}
		node, key := 1+r.IntN(3), r.Uint64N(keys)
		stranded := node == deposed && i < deposedUntil
		switch write := r.IntN(2) == 0; {
		case write && stranded:
			if maxLag > 0 {
				s.write(at, node, key, next)
				deposedState[key], lost[next] = next, true
			}
		case write:
			s.write(at, node, key, next)
			log = append(log, entry{key, next})
		case stranded:
			s.read(at, node, key, deposedState[key])
		default:
			s.read(at, node, key, stateOf(log)[key])
		}
		next++
	}
	for key, value := range stateOf(log) {
		s.final(key, value)
	}
	return lost
}

// Only writes that were really lost are counted, also when stale reads of a deposed leader look similar.
func TestLossesOfSimulatedFailovers(t *testing.T) {
	found, all := 0, 0
	for seed := range testenv.Seeds[uint64](12, 120) {
		s := newScript(results.Guarantees{Reads: "primary", LeaderReads: true, Survives: results.DurableOnPowerLoss, AsyncReplication: true})
		if seed%3 == 0 {
			s.Facts.Route = "hosts"
		}
		lost := simulatedFailovers(s, rand.New(rand.NewPCG(seed, 1)), int(seed%2)*10)
		trial := newTrial(s.Input)
		for _, l := range trial.losses(trial.checks()) {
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
