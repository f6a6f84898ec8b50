package paxoscommit_test

import (
	"context"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"nines/adapters/protocol/paxoscommit"
	"nines/adapters/replica/sim"
	"nines/analysis/txn"
	"nines/bench"
	"nines/internal/testenv"
)

const keys = 9

// appends generates transactions that append their own ID to some lists and read others.
type appends struct {
	rand *rand.Rand
	next uint64
}

func (s *appends) Next(op *bench.Op) bool {
	s.next++
	t := &bench.Txn{}
	for range 1 + s.rand.IntN(3) {
		m := bench.Micro{Kind: bench.Append, Key: s.rand.Uint64N(keys), Arg: s.next<<8 | uint64(len(t.Micros))}
		if s.rand.IntN(3) == 0 {
			m = bench.Micro{Kind: bench.List, Key: m.Key}
		}
		t.Micros = append(t.Micros, m)
	}
	*op = bench.Op{Kind: bench.Transact, Key: t.Micros[0].Key, Arg: s.next, Size: 8, Txn: t}
	return true
}

// randomFaults returns a run of a few dozen transactions under random faults.
func randomFaults(seed uint64) sim.Config {
	r := rand.New(rand.NewPCG(seed, 1))
	f := r.IntN(3)
	nodes := max(2+r.IntN(3), 2*f+1)
	cfg := sim.Config{
		Nodes: nodes, Seed: seed, New: paxoscommit.New(paxoscommit.Config{F: f}),
		HeartbeatTicks: 4, ElectionTicks: 20,
		Network: sim.Network{Jitter: time.Duration(r.IntN(2000)) * time.Microsecond, Drop: float64(r.IntN(3)) * 0.03, Duplicate: float64(r.IntN(3)) * 0.03},
		Clients: 3, Pause: 4 * time.Millisecond, Abandon: 300 * time.Millisecond,
		Source: func(i int) bench.Source {
			return &appends{rand.New(rand.NewPCG(seed, uint64(i+2))), uint64(i+1) << 20}
		},
		Duration: 120 * time.Millisecond,
		Settle:   5 * time.Second,
		Storm:    sim.Storm{For: time.Duration(1+r.IntN(60)) * time.Millisecond, Most: 1 + r.IntN(nodes)},
	}
	cfg.Batch.SnapshotEvery = uint64(r.IntN(2) * (5 + r.IntN(30)))
	mean := func() time.Duration {
		return time.Duration(r.IntN(2)) * time.Duration(20+r.IntN(80)) * time.Millisecond
	}
	cfg.Storm.Kill, cfg.Storm.Isolate, cfg.Storm.Split, cfg.Storm.OneWay = mean(), mean(), mean(), mean()
	if r.IntN(2) == 0 {
		points := paxoscommit.Points()
		whom := []sim.Target{sim.Here, sim.Coordinator, sim.Participant}
		cfg.Faults = []sim.Fault{{
			At: time.Duration(r.IntN(100)) * time.Millisecond, Point: points[r.IntN(len(points))], Nth: 1 + r.IntN(5),
			Do: []sim.Harm{sim.Kill, sim.Isolate}[r.IntN(2)], Whom: whom[r.IntN(len(whom))], For: time.Duration(1+r.IntN(100)) * time.Millisecond,
		}}
	}
	cfg.Network.Late = float64(r.IntN(3)) * 0.1
	all := &bench.Txn{}
	for k := range uint64(keys) {
		all.Micros = append(all.Micros, bench.Micro{Kind: bench.List, Key: k})
	}
	cfg.Finals = []bench.Op{{Kind: bench.Transact, Arg: 1 << 40, Txn: all}}
	return cfg
}

// crashLoops returns a run in which nodes crash repeatedly and restart while their messages are still in
// flight, so that each incarnation has to handle messages of earlier ones.
func crashLoops(seed uint64) sim.Config {
	cfg := randomFaults(seed)
	r := rand.New(rand.NewPCG(seed, 2))
	ms := func(from, to int) time.Duration { return time.Duration(from+r.IntN(to-from+1)) * time.Millisecond }
	cfg.Nodes, cfg.New = 3, paxoscommit.New(paxoscommit.DefaultConfig())
	cfg.HeartbeatTicks, cfg.ElectionTicks = 1, 6+r.IntN(4)
	cfg.Duration, cfg.Force, cfg.Faults = 300*time.Millisecond, ms(1, 3), nil
	cfg.Network = sim.Network{
		Jitter: ms(0, 2), Drop: float64(r.IntN(3)) * 0.05, Duplicate: 0.1, Late: 0.2 + float64(r.IntN(5))*0.1, Detour: ms(5, 40),
	}
	cfg.Storm = sim.Storm{Kill: ms(3, 12), For: ms(1, 8), Most: 3}
	return cfg
}

// These seeds of crashLoops fail if a node does not preserve the named invariant across restarts.
func TestCrashLoops(t *testing.T) {
	for what, seeds := range map[string][]uint64{
		"a ballot is led once":                                     {208, 851, 1097, 1425},
		"a snapshot records the transactions that it includes":     {531, 713, 730, 1395},
		"a refused request is not executed when it is redelivered": {177, 764, 1708, 2762},
	} {
		for _, seed := range seeds {
			h, err := sim.Run(crashLoops(seed))
			if err != nil {
				t.Fatal(err)
			}
			if why := checkHistory(&h, true); why != "" {
				t.Errorf("%s: seed %d: %s", what, seed, why)
			}
		}
	}
}

// checkHistory returns what is wrong with a history, or "".
func checkHistory(h *sim.History, deep bool) string {
	if h.Rest == bench.Never {
		return "the cluster did not quiesce: something is in doubt or locked"
	}
	final := h.Txns[len(h.Txns)-1]
	if final.ID != 1<<40 || final.Reply == nil {
		return "the final read of the lists failed"
	}
	counts := make(map[uint64]int)
	for _, f := range final.Reply.Found {
		for _, e := range f.List {
			counts[e>>8]++
		}
	}
	outcomes := make(map[uint64]bench.Outcome)
	for _, s := range h.Samples {
		outcomes[s.Arg] = s.Outcome
	}
	for _, t := range h.Txns {
		want := 0
		for _, m := range t.Txn.Micros {
			if m.Kind == bench.Append {
				want++
			}
		}
		got := counts[t.ID]
		switch o := outcomes[t.ID]; {
		case got != 0 && got != want:
			return "a transaction was applied in part"
		case o == bench.OK && got != want:
			return "a committed transaction is lost"
		case o == bench.Rejected && got != 0:
			return "a rejected transaction has been applied"
		}
	}
	if r := txn.OneFate(h.Samples, h.Events, txn.Options{}); r.Verdict != txn.OK {
		return r.Why
	}
	if deep {
		if r := txn.Check(context.Background(), h.Samples, h.Txns, txn.Options{}); r.Verdict != txn.OK {
			return r.Why
		}
	}
	return ""
}

// TestRandomFaults runs many short simulations with crashes and with lost, duplicated, reordered and late
// messages. Transactions must be atomic, and after healing nothing may be in doubt or locked.
func TestRandomFaults(t *testing.T) {
	seeds := testenv.Seeds[uint64](200, 3_000)
	var next atomic.Uint64
	var wg sync.WaitGroup
	var mu sync.Mutex
	var ok, unknown, rejected, faults, doubts, failures int
	for range runtime.GOMAXPROCS(0) {
		wg.Go(func() {
			for seed := next.Add(1); seed <= seeds; seed = next.Add(1) {
				world := randomFaults
				if seed%6 == 0 {
					world = crashLoops
				}
				h, err := sim.Run(world(seed))
				why := ""
				if err != nil {
					why = err.Error()
				} else {
					why = checkHistory(&h, seed%10 == 0)
				}
				mu.Lock()
				if why != "" && failures < 10 {
					failures++
					t.Errorf("seed %d: %s", seed, why)
				}
				for _, s := range h.Samples {
					switch s.Outcome {
					case bench.OK:
						ok++
					case bench.Unknown:
						unknown++
					case bench.Rejected:
						rejected++
					}
				}
				for _, e := range h.Events {
					if e.Kind == bench.EventInDoubt {
						doubts++
					}
				}
				faults += len(h.Faults)
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	t.Logf("%d committed, %d rejected, %d unknown; %d faults, %d times in doubt", ok, rejected, unknown, faults, doubts)
	if n := int(seeds); ok < 10*n || unknown < n/4 || faults < 2*n || doubts < n/4 {
		t.Error("the storms had too little effect for a meaningful test")
	}
}
