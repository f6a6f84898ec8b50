package etcdraft_test

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"nines/adapters/protocol/etcdraft"
	"nines/adapters/replica"
	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
	"nines/analysis/linear"
	"nines/bench"
	"nines/internal/testenv"
)

// storm configures a short simulation with frequent crashes and network partitions.
func storm(seed uint64, machine step.New, nodes int) sim.Config {
	cfg := sim.Config{
		Nodes: nodes, New: machine, Seed: seed,
		HeartbeatTicks: 2, ElectionTicks: 10, Tick: 5 * time.Millisecond,
		Batch:    replica.Batch{SnapshotEvery: seed % 3 * 10, Trailing: 3},
		Network:  sim.Network{Jitter: time.Millisecond, Drop: 0.02, Duplicate: 0.02},
		Clients:  4,
		Duration: 2 * time.Second,
		Storm: sim.Storm{
			Kill: 100 * time.Millisecond, Isolate: 300 * time.Millisecond, Split: 500 * time.Millisecond,
			OneWay: 500 * time.Millisecond, For: 30 * time.Millisecond,
		},
	}
	cfg.Registers(3)
	return cfg
}

// outcome holds a history and the results of its checks.
type outcome struct {
	sim.History
	err      error
	linear   linear.Result
	agree    string // describes any divergence between nodes
	twoLeads string // a term with two leaders
}

func simulate(t *testing.T, cfg sim.Config) outcome {
	var o outcome
	var agreement sim.Agreement
	cfg.Watch = agreement.Watch
	o.History, o.err = sim.Run(cfg)
	o.linear, o.agree = linear.Check(t.Context(), o.Samples, linear.Options{}), agreement.Violation()
	leads := make(map[uint64]string)
	for _, e := range o.Events {
		if e.Kind != bench.EventLeader {
			continue
		}
		if was, ok := leads[e.Term]; ok && was != e.Node && o.twoLeads == "" {
			o.twoLeads = fmt.Sprintf("%s and %s lead in term %d", was, e.Node, e.Term)
		}
		leads[e.Term] = e.Node
	}
	return o
}

func newMachine(t testing.TB, change func(*etcdraft.Config)) step.New {
	cfg := etcdraft.DefaultConfig()
	if change != nil {
		change(&cfg)
	}
	m, err := etcdraft.NewMachine(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestMachineStorms(t *testing.T) {
	if testing.Short() {
		t.Skip("adds no coverage for the race detector")
	}
	for _, nodes := range []int{1, 3, 5} {
		var ok, steps, faults, installed int
		for seed := range testenv.Seeds[uint64](3, 20) {
			cfg := storm(seed, newMachine(t, nil), nodes)
			cfg.Network.Late, cfg.Network.Ghosts = 0.05, 0.5
			o := simulate(t, cfg)
			if o.err != nil || o.linear.Verdict != linear.OK || o.agree != "" || o.twoLeads != "" || o.Rest == bench.Never {
				t.Errorf("%d nodes, seed %d: %v, %s: %s, at rest at %v, %s, %s", nodes, seed, o.err, o.linear.Verdict, o.linear.Why, o.Rest, o.agree, o.twoLeads)
			}
			for _, s := range o.Samples {
				if s.Outcome == bench.OK {
					ok++
				}
			}
			for _, e := range o.Events {
				if e.Kind == bench.EventInstalled {
					installed++
				}
			}
			steps += o.Steps
			faults += len(o.Faults)
		}
		t.Logf("%d nodes: %d operations, %d steps, %d faults, %d snapshots installed", nodes, ok, steps, faults, installed)
		if nodes > 1 && installed == 0 {
			t.Errorf("%d nodes: no snapshot was installed", nodes)
		}
	}
}

// twoVotes is a schedule in which n3 campaigns for the term that n1 has just won, and requests the vote
// of n2, which restarted after voting.
func twoVotes(seed uint64, machine step.New) sim.Config {
	const ms = time.Millisecond
	cfg := storm(seed, machine, 3)
	cfg.Batch = replica.Batch{}
	cfg.Duration, cfg.Network, cfg.Storm = time.Second, sim.Network{}, sim.Storm{}
	cfg.Faults = []sim.Fault{
		{Do: sim.Isolate, Whom: "n3", For: 60 * ms},
		{Point: "elected", Do: sim.Isolate, Whom: sim.Here, For: 100 * ms},
		{Point: "elected", Do: sim.Kill, Whom: "n2", For: 1 * ms},
	}
	return cfg
}

// plain disables PreVote and CheckQuorum, as in the Raft paper.
func plain(c *etcdraft.Config) { c.PreVote, c.CheckQuorum = false, false }

// The checks detect an unsynced vote, and pass the correct machine.
func TestUnsyncedVote(t *testing.T) {
	if testing.Short() {
		t.Skip("adds no coverage for the race detector")
	}
	right := newMachine(t, plain)
	o := simulate(t, twoVotes(205, etcdraft.NewUnsyncedVote(right)))
	if o.twoLeads != "n1 and n3 lead in term 2" {
		t.Errorf("%q, want n1 and n3 to lead in term 2", o.twoLeads)
	}
	if o.linear.Verdict != linear.Illegal || o.agree == "" {
		t.Errorf("%s: %s; %s", o.linear.Verdict, o.linear.Why, o.agree)
	}
	around := testenv.Seeds[uint64](1, 15)
	for seed := 205 - around; seed < 205+around; seed++ {
		o := simulate(t, twoVotes(seed, right))
		if o.err != nil || o.linear.Verdict != linear.OK || o.agree != "" || o.twoLeads != "" || o.Rest == bench.Never {
			t.Errorf("the right one, seed %d: %v, %s: %s, at rest at %v, %s, %s", seed, o.err, o.linear.Verdict, o.linear.Why, o.Rest, o.agree, o.twoLeads)
		}
	}
}

// The machine is deterministic, although the library is not.
func TestMachineIsDeterministic(t *testing.T) {
	a, b := simulate(t, storm(7, newMachine(t, nil), 3)), simulate(t, storm(7, newMachine(t, nil), 3))
	if !reflect.DeepEqual(a, b) {
		t.Error("one seed gave two histories")
	}
}

// The checks detect stale local reads.
func TestMachineLocalReads(t *testing.T) {
	local := newMachine(t, func(c *etcdraft.Config) { c.Reads = etcdraft.ReadLocal })
	for seed := range uint64(20) {
		cfg := storm(seed, local, 3)
		cfg.Serves = func(c *replica.Call) bool { return c.Op.Kind == bench.Read }
		if simulate(t, cfg).linear.Verdict == linear.Illegal {
			return
		}
	}
	t.Error("20 seeds have found no stale read")
}

func BenchmarkMachineStorm(b *testing.B) {
	machine, steps := newMachine(b, nil), 0
	for seed := uint64(0); b.Loop(); seed++ {
		h, err := sim.Run(storm(seed, machine, 3))
		if err != nil {
			b.Fatal(err)
		}
		steps += h.Steps
	}
	b.ReportMetric(float64(steps)/b.Elapsed().Seconds(), "steps/s")
}
