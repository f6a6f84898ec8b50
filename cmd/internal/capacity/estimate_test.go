package capacity

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

func laptop() Machine {
	return Machine{Memory: 8e9, MemoryLimit: "the machine's RAM", Disk: 50e9, CPUs: 4}
}

func trialsOf(t *testing.T, text string) []assembly.Trial {
	t.Helper()
	return assembly.List(clitest.Scenario(t, strings.ReplaceAll(text, "; ", "\n")))
}

func TestCheck(t *testing.T) {
	messages := golden.Open(t)
	for text, fits := range map[string]bool{
		"systems: [etcdraft]; workload: {keys: 1000000000}":                                      false,
		"systems: [etcd]; workload: {keys: 1000000000}":                                          false,
		"systems: [etcd]; workload: {keys: 100000, value_size: 1MiB}":                            false,
		"systems: [raft]; workload: {name: transfer-skewed, accounts: 1000000000}":               false,
		"systems: [raft]; workload: {keys: 4, value_size: 2MiB}":                                 false,
		"systems: [raft]; duration: 5h; batch: {snapshot_every: 1000000000}":                     false,
		"systems: [raft]; duration: 1000h; time: virtual":                                        false,
		"systems: [raft]; warmup: 1000h":                                                         false,
		"systems: [raft]; probes: {rate: 10000000}":                                              false,
		"systems: [raft]; duration: 10h; workload: {name: transfer-skewed}":                      false,
		"systems: [raft]; load: {arrivals: closed, sessions: 100000000}":                         false,
		"systems: [raft]; load: {rate: 50000000}":                                                false,
		"systems: [raft]; load: {ramp: {to: 50000000}}":                                          false,
		"systems: [raft]; load: {rate: 100000000}; time: virtual; duration: 5m":                  false,
		"systems: [raft]; load: {rate: 100000}; duration: 1m; repeat: 10000":                     false,
		"systems: [raft]; matrix: {workload.keys: [10, 1000000000]}":                             false,
		"systems: [raft]; load: {rate: 10000000}; time: virtual; disk: {kind: memory, sync: 1s}": false,
		"systems: [raft]; duration: 5m; workload: {name: append, micros: 4096}":                  false,
		"systems: [raft]; settle: 100h; workload: {name: queue, keys: 4000000000}":               false,
		"systems: [raft]; workload: {keys: 1000000000, preload: off}":                            true,
		"systems: [raft]; workload: {name: list, keys: 16000000}":                                true,
		"systems: [raft]; workload: {keys: 4, value_size: 2MiB}; load: {rate: 5}":                true,
		"systems: [raft]; load: {rate: 50000000, max_in_flight: 1000}":                           true,
		`systems: ["null"]; load: {rate: 20000}; duration: 1h; workload: {keys: 1000000}`:        true,
	} {
		err := laptop().Check(trialsOf(t, text))
		if !fits {
			messages.Error(t, text, err)
		} else if err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestBuiltinScenariosFitSmallMachines(t *testing.T) {
	small := Machine{Memory: 2e9, Disk: 10e9, CPUs: 1}
	all, err := scenario.List()
	if err != nil {
		t.Fatal(err)
	}
	for _, info := range all {
		name, data, err := scenario.Open(info.Name)
		if err != nil {
			t.Fatal(err)
		}
		s, err := scenario.Parse(name, data, assembly.Catalog())
		if err != nil { // this machine cannot inject one of the scenario's faults
			t.Log(err)
			continue
		}
		if err := small.Check(assembly.List(s)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestParallel(t *testing.T) {
	for keys, want := range map[string]int{"1000": 8, "400000": 2, "3000000": 1} {
		if got := laptop().Parallel(trialsOf(t, "systems: [raft]; time: virtual; repeat: 8; workload: {keys: "+keys+"}")); got != want {
			t.Errorf("%s keys: %d trials at once, want %d", keys, got, want)
		}
	}
}

func TestCheckWatch(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		probes, load float64
		length       time.Duration
		fits         bool
	}{{100, 1000, 24 * time.Hour, true}, {10_000, 0, 0, true}, {10_000, 0, 24 * time.Hour, false}, {100, 1e9, 0, false}} {
		err := laptop().CheckWatch(c.probes, c.load, 2*time.Second, c.length)
		if !c.fits {
			messages.Error(t, fmt.Sprintf("%v probes/s and %v op/s for %v", c.probes, c.load, c.length), err)
		} else if err != nil {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestOverride(t *testing.T) {
	trials := trialsOf(t, "systems: [raft]; workload: {keys: 4000000000, value_size: 1GiB}")
	if Here(t.TempDir()).Check(trials) == nil {
		t.Error("exabytes of values fit on this machine")
	}
	t.Setenv(Override, "off")
	if err := Here(t.TempDir()).Check(trials); err != nil {
		t.Error(err)
	}
}

// The sizes are those of the results directories of these runs.
func TestDiskEstimateIsWithinAFactorOfTwo(t *testing.T) {
	const small = "time: virtual; load: {rate: 100}; probes: {rate: 20}; "
	const twoFaults = small + "systems: [etcdraft, paxos]; duration: 12s; workload: {keys: 20}; " +
		"faults: [{at: 1s, for: 1s, fault: kill(follower)}, {at: 5s, for: 3s, fault: kill(leader)}]; "
	for text, size := range map[string]float64{
		"systems: [etcdraft]; time: virtual; duration: 5s; load: {rate: 100}": 1.2e6,
		twoFaults + "repeat: 3":  5.6e6,
		twoFaults + "repeat: 20": 18.5e6,
		twoFaults + "matrix: {load.rate: [50, 100, 150, 200], nodes: [3, 5, 7]}":                      17.2e6,
		small + "systems: [etcdraft]; faults: [{at: 2s, for: 3s, fault: kill(leader), episodes: 30}]": 4.9e6,
	} {
		half, twice := laptop(), laptop()
		half.Disk, twice.Disk = size/2, 2*size
		if trials := trialsOf(t, text); half.Check(trials) == nil || twice.Check(trials) != nil {
			t.Errorf("%s: with half of %s: %v; with twice: %v", text, formatBytes(size), half.Check(trials), twice.Check(trials))
		}
	}
}
