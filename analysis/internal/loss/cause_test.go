package loss

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/internal/testenv"
	"nines/results"
	"nines/results/measure/shard"
)

// A damage is what a simulated fault does to its shard.
type damage int

const (
	followerCrashes damage = iota
	leaderCrashes          // its follower has all writes
	tailIsLost             // the leader crashes, and its follower lacks the last 300 ms
	allIsLost              // both nodes crash
	damages
)

type injection struct {
	damage
	shard int
}

// A store simulates shards of two nodes, and knows which fault lost each write.
type store struct {
	*recordtest.Script
	random  *rand.Rand
	logs    [][]bench.Sample // the writes that each shard has
	leaders []int            // the node of each shard, 0 or 1
	lost    []Write
	lostBy  []int // for each of lost, the index of the fault
}

const (
	workloadKeys = 12
	faultPeriod  = 10.0 // seconds
)

// simulate injects a fault every ten seconds, which lasts for two.
func simulate(seed uint64, shards int, faults ...injection) *store {
	s := &store{
		Script:  recordtest.NewScript(results.Guarantees{Reads: "local", Partitioned: shards > 1, AsyncReplication: true}),
		random:  rand.New(rand.NewPCG(seed, 1)),
		logs:    make([][]bench.Sample, shards),
		leaders: make([]int, shards),
	}
	s.Facts.Once, s.Facts.Routed, s.Facts.Nodes, s.Events = true, true, nil, nil
	for i := range shards {
		s.Facts.Nodes = append(s.Facts.Nodes, s.node(i, 0), s.node(i, 1))
		if shards > 1 {
			s.Facts.Shards = append(s.Facts.Shards, results.Shard{Name: fmt.Sprint("s", i+1), Nodes: s.Facts.Nodes[2*i:]})
		}
		s.Elect(-5, 1, s.node(i, 0), s.node(i, 1))
	}
	owners := &shard.Map{Owner: func(key uint64) int { return int(key) % shards }}
	shard.RecordKeys(&s.Facts, workloadKeys, owners, owners)
	s.serve(0, faultPeriod)
	for k, f := range faults {
		at := float64(k+1) * faultPeriod
		s.inject(k, f, at)
		s.serve(at+2.5, at+faultPeriod)
	}
	for _, w := range slices.Clone(s.Samples) {
		if w.Class == bench.Probe {
			s.Final(w.Key, s.valueOf(w.Key))
		}
	}
	return s
}

func (s *store) node(shard, index int) string { return fmt.Sprint("n", 2*shard+index+1) }

func (s *store) serve(from, to float64) {
	for at := from; at < to-0.05; at += 0.1 {
		for shard := range s.logs {
			probe := s.Write(at, 1, probeKey(shard, len(s.Samples)), uint64(len(s.Samples)+1))
			probe.Class = bench.Probe
			s.logs[shard] = append(s.logs[shard], *probe)
		}
		key := s.random.Uint64N(workloadKeys)
		if shard := int(key) % len(s.logs); s.random.IntN(4) == 0 {
			s.logs[shard] = append(s.logs[shard], *s.Write(at+0.04, 1, key, uint64(len(s.Samples)+1)))
		} else {
			s.Read(at+0.04, 1, key, s.valueOf(key))
		}
	}
}

// probeKey returns the n-th key that a probe writes, in the layout of package shard.
func probeKey(shard, n int) uint64 { return 1<<62 | uint64(n)<<32 | uint64(shard)<<16 }

func (s *store) valueOf(key uint64) uint64 {
	for _, log := range s.logs {
		for _, w := range slices.Backward(log) {
			if w.Key == key {
				return w.Arg
			}
		}
	}
	return bench.IdleValue
}

func (s *store) inject(k int, f injection, at float64) {
	leader, follower := s.node(f.shard, s.leaders[f.shard]), s.node(f.shard, 1-s.leaders[f.shard])
	nodes := []string{leader}
	keptUntil := bench.Never
	switch f.damage {
	case followerCrashes:
		nodes = []string{follower}
	case tailIsLost:
		keptUntil = recordtest.Seconds(at) - 300*time.Millisecond
	case allIsLost:
		nodes = []string{leader, follower}
		keptUntil = 0
	}
	if f.damage == leaderCrashes || f.damage == tailIsLost {
		s.leaders[f.shard] = 1 - s.leaders[f.shard]
		s.Elect(at+1, uint64(k+2), follower, leader)
	}
	s.Fault(fmt.Sprintf("crash(%s) + mark(\"%d\")", nodes[0], k), at, at+2)
	s.Faults[k].Nodes, s.Faults[k].Down = nodes, nodes
	s.logs[f.shard] = slices.DeleteFunc(s.logs[f.shard], func(w bench.Sample) bool {
		if w.Sent >= keptUntil {
			s.lost = append(s.lost, Write{Write: w})
			s.lostBy = append(s.lostBy, k)
		}
		return w.Sent >= keptUntil
	})
}

func (s *store) fates() *Fates {
	fates := Of(record.New(s.Input))
	fates.AddProven(s.lost)
	return fates
}

func (s *store) lostByFault(k int) (writes int) {
	for _, fault := range s.lostBy {
		if fault == k {
			writes++
		}
	}
	return writes
}

func TestLossesLieWithinTheBoundsOfTheirFault(t *testing.T) {
	for seed := range testenv.SeedRange(30, 600) {
		random := rand.New(rand.NewPCG(seed, 0))
		shards := 1 + random.IntN(3)
		var faults []injection
		for range 2 + random.IntN(4) {
			faults = append(faults, injection{damage(random.IntN(int(damages))), random.IntN(shards)})
		}
		s := simulate(seed, shards, faults...)
		if seed%2 == 0 {
			s.Facts.KeyShards = "" // as in old results
		}
		fates, total := s.fates(), 0
		for k, f := range faults {
			got, want := fates.OfFault(k), s.lostByFault(k)
			total += got.Lost
			if want < got.Lost-got.Ambiguous || want > got.Lost+got.AlsoPossible {
				t.Errorf("seed %d, faults %v: fault %d lost %d writes, and has %+v", seed, faults, k, want, got)
			}
			if f.damage == followerCrashes && got.Lost+got.AlsoPossible > 0 {
				t.Errorf("seed %d, faults %v: the crash of a follower has %+v", seed, faults, got)
			}
		}
		if total != len(s.lost) || fates.Total().Lost != total {
			t.Errorf("seed %d: the faults lost %d writes and the trial %d, want %d", seed, total, fates.Total().Lost, len(s.lost))
		}
	}
}

func TestEvidenceFindsTheFault(t *testing.T) {
	for name, c := range map[string]struct {
		shards int
		faults []injection
	}{
		"a replica of another shard":     {3, []injection{{followerCrashes, 0}, {allIsLost, 1}}},
		"a replica of the same shard":    {1, []injection{{followerCrashes, 0}, {allIsLost, 0}}},
		"the leader of another shard":    {3, []injection{{leaderCrashes, 0}, {allIsLost, 1}}},
		"a loss before a harmless crash": {1, []injection{{tailIsLost, 0}, {leaderCrashes, 0}}},
		"two losses":                     {1, []injection{{tailIsLost, 0}, {tailIsLost, 0}}},
	} {
		s := simulate(1, c.shards, c.faults...)
		fates := s.fates()
		for k := range c.faults {
			if got, want := fates.OfFault(k), s.lostByFault(k); got.Lost != want || got.Ambiguous+got.AlsoPossible > 0 {
				t.Errorf("%s: fault %d lost %d writes, and has %+v", name, k, want, got)
			}
		}
	}
}

// The fault slows every node, but ends only the process of a follower in another shard.
func TestOnlyThePartThatRestartsCanLoseWrites(t *testing.T) {
	s := simulate(1, 2, injection{followerCrashes, 0}, injection{allIsLost, 1})
	f := &s.Faults[0]
	crash := bench.FaultPart{Kind: "crash", Nodes: f.Down, Effect: bench.EffectStopped, From: f.Start, To: f.HealFrom, End: f.End}
	delay := crash
	delay.Kind, delay.Nodes, delay.Effect = "delay", s.Facts.Nodes, bench.EffectDegraded
	f.Fault, f.Nodes, f.Parts = "crash(n2) + delay(all, 5ms)", s.Facts.Nodes, []bench.FaultPart{crash, delay}
	if got := s.fates().OfFault(0); got.Lost+got.AlsoPossible > 0 {
		t.Errorf("%s has %+v", f.Fault, got)
	}
}

// The sequence begins 5 s before its crash. A later fault cannot be the only suspect for the writes in between.
func TestALaterStageCanLoseWrites(t *testing.T) {
	s := simulate(1, 1, injection{allIsLost, 0}, injection{followerCrashes, 0})
	f := &s.Faults[0]
	crash := bench.FaultPart{Kind: "crash", Nodes: f.Down, Effect: bench.EffectStopped, From: f.Start, To: f.HealFrom, End: f.End}
	f.Start -= 5 * time.Second
	f.Injected = f.Start
	delay := bench.FaultPart{Kind: "delay", Nodes: f.Down, Effect: bench.EffectDegraded, From: f.Start, To: crash.From, End: crash.From}
	f.Fault, f.Parts = "delay(all, 5ms) for 5s, crash(all)", []bench.FaultPart{delay, crash}
	if got := s.fates().OfFault(0); got.Lost != len(s.lost) || got.Ambiguous > 0 {
		t.Errorf("%s lost %d writes, and has %+v", f.Fault, len(s.lost), got)
	}
}

// After a harmless failover, reads show that the older writes are still there. Nothing reads the last few.
func TestWritesThatNoReadFoundAreAmbiguous(t *testing.T) {
	s := simulate(1, 1, injection{leaderCrashes, 0}, injection{allIsLost, 0})
	fates := s.fates()
	failover, loss := fates.OfFault(0), fates.OfFault(1)
	isFew := failover.Lost > 0 && failover.Lost < len(s.lost)/10
	if !isFew || failover.Ambiguous != failover.Lost || loss.AlsoPossible != failover.Lost {
		t.Errorf("of %d lost writes, the failover has %+v and the loss %+v", len(s.lost), failover, loss)
	}
}
