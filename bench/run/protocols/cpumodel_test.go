package protocols_test

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/scorecard"
	"nines/bench"
	"nines/bench/run/protocols"
	"nines/bench/run/setup"
	"nines/bench/run/virtualtime"
	"nines/bench/scenario"
	"nines/results"
	"nines/results/measure/shard"
)

// record runs the first trial of a scenario in virtual time.
func record(t *testing.T, systems setup.Systems, format string, args ...any) analysis.Input {
	t.Helper()
	s, err := scenario.Parse("test", fmt.Appendf(nil, "name: test\ntime: virtual\n"+format, args...), systems.Catalog())
	if err != nil {
		t.Fatal(err)
	}
	x, err := systems.Specify(setup.List(s)[0])
	if err != nil {
		t.Fatal(err)
	}
	cfg, logs, err := x.Config("")
	if err != nil {
		t.Fatal(err)
	}
	defer logs.Close()
	rec := new(recorder)
	cfg.Recorder, cfg.Txns = rec, rec
	bubble := virtualtime.Bubble{T: t, Timeout: virtualtime.DefaultTimeout, FullTimeout: true}
	result, err := bubble.Run(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return analysis.Input{Facts: result.Facts, Samples: rec.samples, Txns: rec.txns, Faults: result.Faults, Events: result.Events, Positions: result.Positions}
}

type recorder struct {
	mu      sync.Mutex
	samples []bench.Sample
	txns    []bench.TxnRecord
}

func (r *recorder) Record(batch []bench.Sample) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.samples = append(r.samples, batch...)
	return nil
}

func (r *recorder) RecordTxn(txn bench.TxnRecord) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.txns = append(r.txns, txn)
	return nil
}

// served returns the throughput and the mean latency of the requests that succeeded in the measured period.
func served(in *analysis.Input) (perSecond float64, latency time.Duration) {
	n := 0
	for _, s := range in.Samples {
		if s.Class == bench.Main && s.Outcome == bench.OK && s.Done >= 0 && s.Done < in.Facts.Duration {
			n++
			latency += s.Done - s.Due
		}
	}
	return float64(n) / in.Facts.Duration.Seconds(), latency / time.Duration(max(1, n))
}

func wantNear(t *testing.T, what string, got, want float64) {
	t.Helper()
	t.Logf("%s: %.4g, predicted %.4g", what, got, want)
	if !(math.Abs(got/want-1) <= 0.05) {
		t.Errorf("%s is %.4g, want %.4g within 5%%", what, got, want)
	}
}

const onlyWrites = "probes: {rate: 0}\nworkload: {name: ycsb-a, reads: 0, keys: 5000, distribution: uniform, preload: false}\n"

// With service time S and utilization ρ, the mean wait in an M/D/1 queue is ρS / 2(1-ρ).
func TestOneNodeIsAnMD1Queue(t *testing.T) {
	const service = time.Millisecond
	const oneNode = "systems: [single]\ndisk: {kind: memory, sync: 0s}\nprobes: {rate: 0}\ncpu: {per_request: 1ms}\nload: {rate: %v}\nduration: %v\n"
	for utilization, duration := range map[float64]time.Duration{0.3: 150 * time.Second, 0.6: 150 * time.Second, 0.8: 400 * time.Second} {
		in := record(t, protocols.All(), oneNode, utilization/service.Seconds(), duration)
		_, latency := served(&in)
		wantNear(t, fmt.Sprint("the mean wait in ms at ", utilization), float64(latency-service)/1e6, utilization/(2*(1-utilization)))
		wantNear(t, "the utilization", in.Facts.CPUModel.Utilization()[0], utilization)
	}
	overloaded := record(t, protocols.All(), oneNode, 1500, "5s")
	capacity, _ := served(&overloaded)
	wantNear(t, "the capacity", capacity, 1/service.Seconds())
}

// Without batches, a Multi-Paxos leader of n nodes sends n-1 messages for each command, and receives as many. An EPaxos
// command without conflicts takes three messages between its proposer and each other node, and the nodes take turns.
// Every node applies the command, for which one of EPaxos uses its index of dependencies eight times.
func TestCapacityFollowsTheBusiestNodesMessages(t *testing.T) {
	const perRequest, perMessage, perCommand, perDependency = 200e-6, 100e-6, 150e-6, 20e-6
	capacityOf := func(name, policy string, nodes int, ownWork string) (float64, []float64) {
		in := record(t, protocols.All(), onlyWrites+"systems: [%s]\nnodes: %d\nbatch: {max_entries: 1}\ndisk: {kind: memory, sync: 0s}\nwarmup: 300ms\nduration: 1s\n"+
			"cpu: {per_request: 200us, per_message: 100us%s}\nload: {arrivals: closed, sessions: 45, policy: %s}", name, nodes, ownWork, policy)
		capacity, _ := served(&in)
		return capacity, in.Facts.CPUModel.Utilization()
	}
	for _, nodes := range []int{3, 5, 9} {
		n, others := float64(nodes), float64(nodes-1)
		paxos, busy := capacityOf("paxos", "leader", nodes, "") // a slower follower would acknowledge several entries at once
		wantNear(t, fmt.Sprint("the capacity of paxos on ", nodes), paxos, 1/(perRequest+2*others*perMessage))
		wantNear(t, "the utilization of its leader", slices.Max(busy), 1)

		epaxos, busy := capacityOf("epaxos", "round-robin", nodes, ", per_command: 150us, per_dependency: 20us")
		wantNear(t, fmt.Sprint("the capacity of epaxos on ", nodes), epaxos, n/(perRequest+2*3*others*perMessage+n*(perCommand+8*perDependency)))
		wantNear(t, "the utilization of its least busy node", slices.Min(busy), 1)
	}
}

// writesPerSecond returns the throughput of a system with batches, and the work of its nodes.
func writesPerSecond(t *testing.T, name string, nodes int, fields string) (float64, *results.CPUModel) {
	in := record(t, protocols.All(), onlyWrites+"systems: [%s]\nnodes: %d\ndisk: {kind: memory, sync: 0s}\nwarmup: 1s\nduration: 2s\n%s", name, nodes, fields)
	capacity, _ := served(&in)
	return capacity, in.Facts.CPUModel
}

// The requests of the followers' clients cost the leader only messages, so it serves more than 1/per_request.
func TestFollowersRelieveTheLeader(t *testing.T) {
	rate, model := writesPerSecond(t, "raft", 5, "cpu: {per_request: 500us, per_command: 100us, per_message: 1us}\nload: {rate: 3000, policy: round-robin}")
	wantNear(t, "the throughput", rate, 3000)
	wantNear(t, "the leader's utilization", slices.Max(model.Utilization()), rate*(500e-6/5+100e-6))
}

// A protocol that reported no work would beat all others in a scorecard.
func TestEveryProtocolPaysForItsCommands(t *testing.T) {
	for _, e := range protocols.All().Catalog().Systems {
		if e.Name == "null" {
			continue
		}
		in := record(t, protocols.All(), "systems: [%s]\nduration: 1s\nload: {rate: 50}\ncpu: {per_command: 1us}\n"+onlyWrites, e.Name)
		writes, _ := served(&in)
		var work results.CPUWork
		for _, n := range in.Facts.CPUModel.Nodes {
			work = work.Plus(1, n.Work)
		}
		replicas := 1
		if sets := shard.ReplicaSets(&in.Facts); len(sets) > 0 {
			replicas = len(sets[0])
		}
		if writes == 0 || float64(work.Commands) < 0.9*writes*float64(replicas) {
			t.Errorf("%s: %d commands for %.0f writes on %d replicas", e.Name, work.Commands, writes, replicas)
		}
		if tracks := e.Partitioned || e.Name == "epaxos"; tracks && e.Name != "broken-order" /* its bug is to take no locks */ && float64(work.Dependencies) < 0.9*writes {
			t.Errorf("%s: %d dependencies and locks for %.0f writes", e.Name, work.Dependencies, writes)
		}
	}
}

// A scorecard predicts from one trial what other costs would give. The error must be within its margin.
func TestCountsOfWorkPredictTheCapacityWithOtherCosts(t *testing.T) {
	with := func(name string, c results.CPUCosts) (float64, *results.CPUModel) {
		return writesPerSecond(t, name, 3, fmt.Sprintf("load: {arrivals: closed, sessions: 512, policy: round-robin}\n"+
			"cpu: {per_message: %v, per_request: %v, per_command: %v, per_dependency: %v}", c.PerMessage, c.PerRequest, c.PerCommand, c.PerDependency))
	}
	const us = time.Microsecond
	base := results.CPUCosts{PerMessage: 100 * us, PerRequest: 500 * us, PerCommand: 50 * us, PerDependency: 20 * us}
	for _, name := range []string{"raft", "epaxos"} {
		capacity, model := with(name, base)
		for i, cost := range base.All() {
			if *cost.Time == 0 {
				continue
			}
			doubled := base
			*doubled.All()[i].Time *= 2
			got, measured := with(name, doubled)
			got /= measured.Bottleneck(doubled) // further clients would use the rest
			if want := capacity / model.Bottleneck(doubled); !(math.Abs(got/want-1) < scorecard.Margin) {
				t.Errorf("%s with twice the cost per %s serves %.0f/s, but %.0f/s were predicted", name, cost.Per, got, want)
			}
		}
	}
}

// A leader sends each value to every follower.
func TestBandwidthLimitsTheCapacityForLargeValues(t *testing.T) {
	const bandwidth, size, followers = 2e6, 4096, 4
	in := record(t, protocols.All(), "systems: [raft]\nnodes: 5\nwarmup: 1s\nduration: 4s\nprobes: {rate: 0}\nbandwidth: 2MB/s\ncpu: {model: go-tcp}\n"+
		"workload: {name: ycsb-a, reads: 0, keys: 100, value_size: 4KiB, preload: false}\nload: {arrivals: closed, sessions: 4, policy: leader}")
	capacity, _ := served(&in)
	wantNear(t, "the capacity", capacity, bandwidth/(size*followers))
	wantNear(t, "the utilization of the bottleneck", in.Facts.CPUModel.Bottleneck(in.Facts.CPUModel.CPUCosts), 1)
}

func TestBatchesRaiseTheCapacity(t *testing.T) {
	capacityWith := func(entries int) float64 {
		in := record(t, protocols.All(), onlyWrites+"systems: [raft]\nnodes: 5\nbatch: {max_entries: %d}\nwarmup: 1s\nduration: 1s\n"+
			"cpu: {per_request: 200us, per_message: 200us}\nload: {arrivals: closed, sessions: 128, policy: leader}", entries)
		capacity, _ := served(&in)
		return capacity
	}
	if off, on := capacityWith(1), capacityWith(64); on < 4*off {
		t.Errorf("%.0f op/s with batches, and %.0f without", on, off)
	}
}

// hashiraft runs on goroutines, as most outside libraries do.
func TestThrottledNodeGetsItsQuota(t *testing.T) {
	for _, name := range []string{"raft", "hashiraft"} {
		in := record(t, protocols.All(), "systems: [%s]\nduration: 4s\nload: {rate: 200}\ncpu: {per_request: 1ms, per_message: 100us, limit: 0.8}\n"+
			"faults: [{at: 1s, for: 2s, fault: 'throttle(leader, 0.05)'}]", name)
		if got := in.Faults[0].Evidence; !strings.Contains(got, "got 0.0500 CPU") && !strings.Contains(got, "got 0.049") {
			t.Errorf("%s: %s", name, got)
		}
		for _, n := range in.Facts.CPUModel.Nodes {
			if float64(n.Used) > 0.801*float64(n.Busy) {
				t.Errorf("%s: %s used %v in %v, above cpu.limit", name, n.Node, n.Used, n.Busy)
			}
		}
	}
}

func TestModeledTrialRepeatsExactly(t *testing.T) {
	once := func() analysis.Input {
		return record(t, protocols.All(), "systems: [etcdraft]\nduration: 6s\nload: {rate: 300, abandon: 500ms}\ncpu: {model: go-tcp}\ntransport: tcp\nfaults:\n"+
			"- {at: 1s, for: 2s, fault: 'throttle(all, 0.01) + loss(all, 5%%)'}\n- {at: 2s, for: 2s, fault: pause(leader)}\n")
	}
	a, b := once(), once()
	if !slices.Equal(a.Samples, b.Samples) || !reflect.DeepEqual(a.Faults, b.Faults) || !reflect.DeepEqual(a.Facts.CPUModel, b.Facts.CPUModel) {
		t.Error("the same seed gave another trial")
	}
}
