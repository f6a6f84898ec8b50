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
	"nines/bench"
	"nines/bench/run/protocols"
	"nines/bench/run/setup"
	"nines/bench/run/virtualtime"
	"nines/bench/scenario"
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
func TestCapacityFollowsTheBusiestNodesMessages(t *testing.T) {
	const perRequest, perMessage = 200e-6, 100e-6
	capacityOf := func(name, policy string, nodes int) (float64, []float64) {
		in := record(t, protocols.All(), onlyWrites+"systems: [%s]\nnodes: %d\nbatch: {max_entries: 1}\ndisk: {kind: memory, sync: 0s}\nwarmup: 300ms\nduration: 1s\n"+
			"cpu: {per_request: 200us, per_message: 100us}\nload: {arrivals: closed, sessions: 45, policy: %s}", name, nodes, policy)
		capacity, _ := served(&in)
		return capacity, in.Facts.CPUModel.Utilization()
	}
	for _, nodes := range []int{3, 5, 9} {
		others := float64(nodes - 1)
		paxos, busy := capacityOf("paxos", "leader", nodes)
		wantNear(t, fmt.Sprint("the capacity of paxos on ", nodes), paxos, 1/(perRequest+2*others*perMessage))
		wantNear(t, "the utilization of its leader", slices.Max(busy), 1)

		epaxos, busy := capacityOf("epaxos", "round-robin", nodes)
		wantNear(t, fmt.Sprint("the capacity of epaxos on ", nodes), epaxos, float64(nodes)/(perRequest+2*3*others*perMessage))
		wantNear(t, "the utilization of its least busy node", slices.Min(busy), 1)
	}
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
