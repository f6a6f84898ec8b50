package assembly

import (
	"flag"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/protocol/twopc"
	"nines/bench"
	"nines/bench/run/registry"
	"nines/bench/scenario"
	"nines/bench/trial"
	"nines/chaos"
	"nines/internal/testenv"
	"nines/results"
	"nines/workloads/balance"
)

var allLoads = flag.Bool("all-loads", false, "test every load with every pair of system and fault, instead of one")

// A recording is everything that a trial records.
type recording struct {
	trial.Result
	samples bench.History
	txns    []bench.TxnRecord
}

func (r *recording) RecordTxn(txn bench.TxnRecord) error {
	r.txns = append(r.txns, txn)
	return nil
}

var sharedCatalog = sync.OnceValue(func() scenario.Catalog { return Catalog() })

// specOf returns the trial of a short scenario in virtual time, with some more fields in YAML.
func specOf(t *testing.T, system, fields string) *Spec {
	t.Helper()
	text := fmt.Sprintf("name: seed\nsystems: [%s]\ntime: virtual\nwarmup: 200ms\ntiming: {heartbeat: 20ms, election: 200ms}\nprobes: {rate: 5}\n%s", system, fields)
	s, err := scenario.Parse("seed.yaml", []byte(text), sharedCatalog())
	if err != nil {
		t.Fatal(err)
	}
	x, err := Specify(List(s)[0])
	if err != nil {
		t.Fatal(err)
	}
	return x
}

func record(t *testing.T, system, fields string) *recording {
	t.Helper()
	return recordSpec(t, specOf(t, system, fields))
}

func recordSpec(t *testing.T, x *Spec) *recording {
	t.Helper()
	return recordWith(t, x, func(*trial.Config) {})
}

func recordWith(t *testing.T, x *Spec, adjust func(*trial.Config)) *recording {
	t.Helper()
	cfg, logs, err := x.Config(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer logs.Close()
	adjust(&cfg)
	r := &recording{}
	cfg.Recorder, cfg.Txns, cfg.Pacer, cfg.CPU, cfg.Usage = &r.samples, r, bench.Sleeping, nil, nil
	synctest.Test(t, func(t *testing.T) { r.Result, err = trial.Run(t.Context(), cfg) })
	if err != nil || r.Facts.Failure != "" {
		t.Fatal(err, r.Facts.Failure)
	}
	return r
}

// recordRepeatedly runs a trial several times, and requires identical recordings.
func recordRepeatedly(t *testing.T, times int, system, fields string) *recording {
	t.Helper()
	first := record(t, system, fields)
	if !slices.ContainsFunc(first.samples, func(s bench.Sample) bool { return s.Class == bench.Main && s.Outcome == bench.OK }) {
		t.Fatal("no operation succeeded")
	}
	for range times - 1 {
		again := record(t, system, fields)
		for i := range min(len(first.samples), len(again.samples)) {
			if a, b := first.samples[i], again.samples[i]; a != b {
				t.Fatalf("sample %d differs:\n%+v\n%+v", i, a, b)
			}
		}
		if !reflect.DeepEqual(first.Faults, again.Faults) {
			t.Fatalf("the faults differ:\n%+v\n%+v", first.Faults, again.Faults)
		}
		if !reflect.DeepEqual(first, again) {
			t.Fatalf("the recordings differ:\n%+v\n%+v", first.Result, again.Result)
		}
	}
	return first
}

// loopSystems returns the in-process systems that run on the event loop.
func loopSystems(t *testing.T) (systems []registry.System) {
	for _, sys := range registry.Systems() {
		if specOf(t, sys.Name, "duration: 1s").Facts().Engine == results.EventLoop {
			systems = append(systems, sys)
		}
	}
	return systems
}

func TestEngines(t *testing.T) {
	for _, sys := range registry.Systems() {
		want := results.EventLoop
		if sys.Name == "hashiraft" || sys.Name == "null" {
			want = results.Goroutines
		}
		x := specOf(t, sys.Name, "duration: 1s")
		if got := x.Facts().Engine; got != want {
			t.Errorf("%s: engine %q, want %q", sys.Name, got, want)
		}
		x.Scenario.Time = scenario.Real
		if got := x.Facts().Engine; got != "" {
			t.Errorf("%s in real time: engine %q", sys.Name, got)
		}
	}
}

// loads returns one load for each balancing policy. Together they cover each policy modifier (retry,
// hedge, avoid), each arrival process, and the kinds of workload that react to responses or read the
// clock.
func loads() (all []string) {
	additions := []string{" + avoid + retry + hedge(after=1ms, budget=100%)", "", " + retry(backoff=400ms)", " + hedge + avoid(silent=50ms, for=100ms)"}
	arrivals := []string{"arrivals: poisson, rate: 60", "arrivals: constant, rate: 50", "arrivals: closed, sessions: 2"}
	workloads := []string{"ycsb-a, keys: 10", "lock, keys: 2, lease: 30ms", "ycsb-b, keys: 10", "append", "register, keys: 3, cas: 0.5"}
	for _, k := range balance.Kinds() {
		if k.Settings != nil { // a modifier such as retry, not a policy of its own
			continue
		}
		i := len(all)
		policy := k.Usage + additions[i%len(additions)]
		all = append(all, fmt.Sprintf("load: {%s, abandon: 300ms, deadline: 100ms, policy: %q}\nworkload: {name: %s}\ndisk: {kind: memory, sync: 5ms}\n",
			arrivals[i%len(arrivals)], policy, workloads[i%len(workloads)]))
	}
	return all
}

// The same seed gives the same recording for every system, load and kind of fault. With many seeds the test
// covers every pair of these, and not every triple. With few, each system gets a different third of the faults.
func TestSameSeedRepeats(t *testing.T) {
	if testing.Short() {
		t.Skip("runs hundreds of trials")
	}
	loads := loads()
	thirds := testenv.Seeds(1, 3)
	for i, sys := range loopSystems(t) {
		t.Run(sys.Name, func(t *testing.T) {
			t.Parallel()
			nodes := 5
			if sys.Resizable {
				nodes = 6 // two shards
			}
			for j, example := range exampleFaults(sys) {
				if !*allLoads && (i+j)%3 >= thirds {
					continue
				}
				for k, load := range loads {
					if !*allLoads && k != (i+j)%len(loads) || sys.Nodes == 1 && k/2 == 2 { // loads 4 and 5 need more than one node
						continue
					}
					if kind, _, _ := strings.Cut(example, "("); (kind == "reads-only" || bench.AddsRequests(kind)) && strings.Contains(load, "retry") { // retries choose their own nodes
						load = loads[1]
					}
					if strings.HasPrefix(example, "throttle") {
						load += "cpu: {model: go-tcp}\n"
					}
					t.Run(fmt.Sprint(example, "/", k), func(t *testing.T) {
						const format = "nodes: %d\nduration: 2s\n%sfaults: [{at: 500ms, for: 1s, fault: %q}]"
						r := recordRepeatedly(t, 2, sys.Name, fmt.Sprintf(format, nodes, load, example))
						if v := r.Faults[0]; v.NA != "" || v.Error != "" {
							t.Errorf("not injected: %s%s", v.NA, v.Error)
						}
					})
				}
			}
		})
	}
}

// exampleFaults returns a fault of each kind that the system supports, except for failpoints.
func exampleFaults(sys registry.System) (examples []string) {
	roles := strings.NewReplacer()
	switch {
	case sys.Nodes == 1:
		roles = strings.NewReplacer("leader", "n1", "follower", "n1")
	case sys.Caps&chaos.CanLead == 0:
		roles = strings.NewReplacer("leader", "n1", "follower", "n2")
	}
	for _, k := range chaos.Kinds() {
		if k.Needs&^(sys.Caps&Hosts()[0].Caps&^chaos.CanPoint) == 0 && (sys.Nodes != 1 || k.Name != "reads-only") {
			examples = append(examples, roles.Replace(k.Example))
		}
	}
	return examples
}

func TestFailpointsRepeat(t *testing.T) {
	for _, sys := range loopSystems(t) {
		for _, point := range sys.Points {
			t.Run(sys.Name+"/"+point, func(t *testing.T) {
				t.Parallel()
				workload, election := "bank", ""
				if sys.Caps&chaos.CanLead != 0 && !slices.Contains(twopc.Points(), point) {
					workload, election = "ycsb-a", ", {at: 500ms, for: 1s, fault: isolate(leader)}"
				}
				r := recordRepeatedly(t, 2, sys.Name, fmt.Sprintf("duration: 3s\nload: {rate: 50}\nworkload: {name: %s}\nfaults: [{at: 500ms, for: 1s, fault: 'at(%s, kill(coordinator))'}%s]",
					workload, point, election))
				v := r.Faults[0]
				// The fault's start, timed outside the event loop, must equal the time of the kill
				// event, timed inside it.
				killed := slices.IndexFunc(r.Events, func(e bench.Event) bool { return e.Kind == bench.EventKilled })
				if v.Error != "" || killed < 0 || r.Events[killed].At != v.Start {
					t.Errorf("fault %+v, events %+v", v, r.Events)
				}
			})
		}
	}
}

// Faults that start, end or recur at the same instant are the hardest case, because the runtime wakes
// their goroutines in random order.
func TestSimultaneousFaultsRepeat(t *testing.T) {
	for name, faults := range map[string]string{
		"different nodes": `{at: 500ms, for: 500ms, fault: kill(n1)}, {at: 500ms, for: 500ms, fault: kill(n2)}, {at: 500ms, for: 500ms, fault: "drift(n3, +20%)"},
			{at: 500ms, for: 500ms, fault: "loss(all, 20%)"}, {at: 600ms, for: 400ms, fault: "stall(n3)"}`,
		"one node": `{at: 500ms, for: 500ms, fault: kill(n1)}, {at: 500ms, for: 500ms, fault: kill(n1)}, {at: 200ms, for: 1600ms, fault: "crash-loop(n1, 100ms)"}`,
		"recurring": `{at: 200ms, for: 1500ms, fault: "swizzle(all, 100ms)"}, {at: 200ms, for: 1500ms, fault: "strobe(all, 100ms, 50ms)"},
			{at: 200ms, for: 1500ms, fault: "restart(rolling, 100ms)"}, {at: 200ms, for: 1500ms, fault: "flaky(n2, 100ms)"}`,
		"episodes": `{at: 500ms, for: 300ms, fault: stop(leader), episodes: 2, recover: 5s, rest: 100ms}`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fields := "load: {arrivals: constant, rate: 50, deadline: 100ms, policy: round-robin + avoid + retry}\nfaults: [" + faults + "]"
			if name != "episodes" {
				fields += "\nduration: 2s"
			}
			recordRepeatedly(t, testenv.Seeds(3, 10), "raft", fields)
		})
	}
}

// TestSeedDeterminesHistory checks that overlapping random faults, including clock drift, give the same
// history for the same seed, and a different one for another seed.
func TestSeedDeterminesHistory(t *testing.T) {
	const fields = `
duration: 6s
load: {arrivals: poisson, rate: 100, abandon: 2s, policy: round-robin + avoid + retry}
workload: {name: ycsb-a, keys: 10}
faults:
  - {at: 1s, every: 1700ms, jitter: 500ms, for: 500ms, fault: "one-of(kill(any), kill(majority))"}
  - {at: 1s, every: 1300ms, for: 900ms, fault: "one-of(isolate(any), loss(all, 20%), drift(any, +20%))"}
`
	for _, system := range []string{"raft", "omnipaxos", "paxos", "paxoscommit", "etcdraft", "2pc-raft"} {
		t.Run(system, func(t *testing.T) {
			t.Parallel()
			if slices.Equal(recordRepeatedly(t, 3, system, fields+"seed: 1").samples, record(t, system, fields+"seed: 2").samples) {
				t.Error("another seed gave the same samples")
			}
		})
	}
}

// Retries, hedges, the circuit breaker and client timeouts do on the event loop what they do on
// goroutines. The faults cause no election, so that chance matters little.
func TestPoliciesMatchGoroutines(t *testing.T) {
	for _, c := range []struct{ policy, fault, arrivals string }{
		{"round-robin + retry(budget=100%)", "kill(follower)", "rate: 200"},
		{"round-robin + retry(budget=100%, to=same, backoff=10s, cap=10s)", "kill(follower)", "rate: 200"},
		{"round-robin + avoid(silent=100ms, for=300ms)", "isolate(follower)", "rate: 200"},
		{"round-robin + hedge(after=20ms, budget=100%)", "isolate(follower)", "rate: 200"},
		{"least-loaded + retry", "isolate(follower)", "arrivals: closed, sessions: 2"},
	} {
		t.Run(c.policy, func(t *testing.T) {
			t.Parallel()
			var counts [2]map[string]float64
			for i := range counts {
				x := specOf(t, "paxos", fmt.Sprintf(
					"duration: 4s\nload: {%s, abandon: 500ms, deadline: 100ms, policy: %q}\nworkload: {name: ycsb-c}\nfaults: [{at: 1s, for: 2s, fault: %s}]",
					c.arrivals, c.policy, c.fault))
				x.Ready.Queues = i == 0
				counts[i] = countOutcomes(t, recordSpec(t, x))
			}
			if counts[0]["retries"]+counts[0]["hedges"]+counts[0]["failed"] == 0 {
				t.Error("the fault affected no operation")
			}
			for name, got := range counts[0] {
				if want := counts[1][name]; math.Abs(got-want) > 3+want/10 {
					t.Errorf("%s: %v, with goroutines %v", name, got, want)
				}
			}
		})
	}
}

// countOutcomes summarizes the main load, and requires that no operation outlasts the client timeout.
func countOutcomes(t *testing.T, r *recording) map[string]float64 {
	counts := make(map[string]float64)
	for _, s := range r.samples {
		if s.Class != bench.Main {
			continue
		}
		if took := s.Done - s.Due; s.Outcome != bench.Dropped && took > r.Facts.Abandon+time.Millisecond {
			t.Fatalf("an operation took %v", took)
		}
		counts["operations"]++
		counts["retries"] += float64(s.Tries - s.Hedges - 1)
		counts["hedges"] += float64(s.Hedges)
		if s.Outcome != bench.OK {
			counts["failed"]++
		}
	}
	return counts
}
