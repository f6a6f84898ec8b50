package gotest

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/threshold"
	"nines/internal/testenv"
)

// These tests run the real protocols in virtual time, and check that the results describe them and not the scenario.

// simulate runs one trial, which must be valid. The fields are the rest of a scenario in YAML's flow style.
func simulate(t *testing.T, system string, seed int, fields string, args ...any) analysis.Summary {
	t.Helper()
	text := fmt.Sprintf("{systems: [%s], seed: %d, time: virtual, load: {rate: 50}, %s}", system, seed, fmt.Sprintf(fields, args...))
	cases, err := plan(text, "")
	if err != nil {
		t.Fatal(err)
	}
	s, err := runFirst(t, cases)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return s
}

const (
	writeDowntime = "write_downtime_ms"
	goodRequests  = "fault_success_ratio"
)

func valueOf(id string, s analysis.Summary) float64 {
	value, _ := threshold.Measure(id, []analysis.Summary{s})
	return value
}

func wantNear(t *testing.T, what string, got, want, within float64) {
	t.Helper()
	if !(math.Abs(got-want) <= within) {
		t.Errorf("%s: got %.5g, want %.5g ± %.3g", what, got, want, within)
	}
}

// eachProtocol runs a subtest for each protocol whose history depends only on the seed.
func eachProtocol(t *testing.T, test func(t *testing.T, system string, seed int)) {
	for i, system := range []string{"etcdraft", "paxos", "raft", "omnipaxos"}[:testenv.Seeds(1, 4)] {
		t.Run(system, func(t *testing.T) { test(t, system, i+1) })
	}
}

func TestIdleTimeAndProbeRateDoNotMatter(t *testing.T) {
	testenv.Slow(t)
	eachProtocol(t, func(t *testing.T, system string, seed int) {
		for _, fault := range []string{"crash(leader)", "slow-sync(all, 30ms)", "slow-sync(all, 110ms)", "slow-sync(all, 300ms)", "delay(leader, 200ms)", "loss(leader, 20%)"} {
			run := func(lasts, idle, probes int) analysis.Summary {
				return simulate(t, system, seed, "duration: %ds, probes: {rate: %d}, faults: [{at: 2s, for: %ds, fault: '%s'}]", 2+lasts+idle, probes, lasts, fault)
			}
			base := run(10, 3, 100)
			downtime := valueOf(writeDowntime, base)
			idle := run(10, 20, 100)
			wantNear(t, fault+", downtime with more idle time", valueOf(writeDowntime, idle), downtime, 0)
			wantNear(t, fault+", good requests with more idle time", valueOf(goodRequests, idle), valueOf(goodRequests, base), 0)
			resolution := 2 * float64(base.Gaps.Resolution)
			if longer := valueOf(writeDowntime, run(20, 3, 100)); longer < downtime-resolution {
				t.Errorf("%s: %v ms of downtime in 20 s, but %v ms in 10 s", fault, longer, downtime)
			}
			if fault == "loss(leader, 20%)" { // with other probes, other messages are lost
				continue
			}
			sparse := run(10, 3, 50)
			if fault == "crash(leader)" { // with other messages, a node may draw another election timeout
				downtime += float64(sparse.Episodes[0].Detect - base.Episodes[0].Detect)
			}
			outages := float64(max(1, base.Episodes[0].OutWrites.Count))
			wantNear(t, fault+", downtime with fewer probes", valueOf(writeDowntime, sparse), downtime, outages*2*resolution)
			wantNear(t, fault+", good requests with fewer probes", valueOf(goodRequests, sparse), valueOf(goodRequests, base), 0.05)
		}
	})
}

// No write completes during an fsync of 300 ms, so the downtime is nearly the whole fault.
func TestRestDoesNotMatter(t *testing.T) {
	eachProtocol(t, func(t *testing.T, system string, seed int) {
		downtime := func(rest string) float64 {
			return valueOf(writeDowntime, simulate(t, system, seed, "faults: [{at: 2s, for: 9s, episodes: 3, rest: %s, fault: 'slow-sync(all, 300ms)'}]", rest))
		}
		wantNear(t, "short rests", downtime("100ms"), 8700, 600)
		wantNear(t, "long rests", downtime("8s"), 8700, 600)
	})
}

func TestSlowIsNotDown(t *testing.T) {
	const scenario = "duration: 20s, faults: [{at: 2s, for: 5s, fault: '%s'}]"
	for fault, ending := range map[string]analysis.Ending{"slow-sync(leader, 30ms)": analysis.Unharmed, "delay(follower, 60ms)": analysis.Degraded} {
		s := simulate(t, "etcdraft", 1, scenario, fault)
		e := &s.Episodes[0]
		if late := e.Requests.Good < e.Requests.Due; e.OutWrites.Total != 0 || e.Outcome.Ending != ending || late != (ending == analysis.Degraded) {
			t.Errorf("%s: %v ms of downtime, %q, %+v", fault, e.OutWrites.Total, e.Outcome.Ending, e.Requests)
		}
		// Without a selector, a latency covers the whole trial.
		for text, want := range map[string]threshold.Status{
			"latency_p50 < 10ms":                         threshold.Pass,
			"latency_p90(fault=" + e.Fault + ") < 10ms":  threshold.Fail,
			"latency_p99(fault=" + e.Fault + ") < 500ms": threshold.Pass,
			"outcome = recovered or unharmed":            threshold.Pass,
		} {
			limit, err := threshold.Parse(text)
			if err != nil {
				t.Fatal(err)
			}
			if got := limit.Evaluate([]analysis.Summary{s}, nil); got[0].Status != want {
				t.Errorf("%s: %+v", text, got)
			}
		}
	}
}

// No request fails under isolate, and the silence is shorter than 100 ms.
func TestFastFailoverIsAnOutage(t *testing.T) {
	for _, fault := range []string{"crash", "isolate"} {
		s := simulate(t, "etcdraft", 1, "duration: 10s, timing: {election: 50ms, heartbeat: 5ms}, faults: [{at: 2s, for: 1s, fault: %s(leader)}]", fault)
		e := &s.Episodes[0]
		wantNear(t, fault+", election", float64(e.Detect), 65, 25)
		wantNear(t, fault+", downtime", float64(e.OutWrites.Total), float64(e.Detect), 20)
	}
}

func TestIsolatedShardIsDown(t *testing.T) {
	for fault, down := range map[string][]bool{
		"crash(n1)":                  {true, false, false, false, false},
		"isolate(n1)":                {true, false, false, false, false},
		"partition({n1, n2} | rest)": {true, true, false, false, false},
		"crash({n1, n2, n3, n4})":    {true, true, true, true, false},
	} {
		s := simulate(t, "2pc", 1, "nodes: 5, duration: 10s, faults: [{at: 2s, for: 4s, fault: '%s'}]", fault)
		for i, shard := range s.Episodes[0].ByShard {
			if down[i] {
				wantNear(t, fault+", "+shard.Name, float64(shard.OutWrites.Total), 4000, 150)
			} else {
				wantNear(t, fault+", "+shard.Name, float64(shard.OutWrites.Total), 0, 0)
			}
		}
	}
}

func TestSystemSlowerThanItsDeadlineGetsItsFaults(t *testing.T) {
	s := simulate(t, "etcdraft", 1, "links: 3-region, faults: [{at: 3s, for: 10s, hold: 1s, episodes: 3, fault: kill(leader)}]")
	if len(s.Episodes) != 3 {
		t.Fatalf("%d episodes", len(s.Episodes))
	}
	wantNear(t, "downtime", valueOf(writeDowntime, s), 2000, 1000)
	var advice string
	for _, g := range s.Gates {
		advice += g.Do
	}
	if !strings.Contains(advice, "load.deadline") || strings.Contains(advice, "machine") {
		t.Errorf("want advice on the deadline, and none on the machine: %s", advice)
	}
}
