// Package benchtest runs scenarios as Go benchmarks, so that benchstat can compare downtime and latency
// between systems or between versions of one system.
//
// It runs in-process systems: the built-in protocols, and any that a [System] declares. For real
// servers, use nines run, which writes the same format to bench.txt.
package benchtest

import (
	"testing"
	"time"

	"nines/adapters/system"
	"nines/bench/internal/gotest"
	"nines/bench/run/declared"
	"nines/bench/run/protocols"
	"nines/bench/run/setup"
)

// A System declares a system that is not built into nines.
type System = system.System

// Run runs a scenario, which is the YAML text of a scenario file. The scenario can name built-in systems
// and those in own. Each system and each cell of its matrix is a sub-benchmark, with a name such as
// system=paxos/fault=kill(leader).
//
// One iteration is one trial. The first has the scenario's seed, and each further iteration and each
// repetition of -count takes the next seed. The scenario's repeat and thresholds fields are not used.
// With -benchtime 1x, the seeds do not depend on the speed of the machine.
//
// The metrics are those of nines run. With faults, they are write-downtime-sec, good-%, failed-%,
// lost-writes/op (if probes.once is on), in-doubt-sec (for sharded systems) and p99-sec. Without
// faults, they are ops/s, good-%, failed-%, p50-sec, p90-sec and p99-sec.
//
// A value that is only a lower bound, such as an outage that lasted until the end of the trial, is
// reported as +Inf.
//
// A trial that is invalid or has a consistency violation fails the benchmark, and its files are kept. With
// go test -artifacts, every trial leaves its results directory and its report.
//
// The environment variable NINES_SET overrides fields of the scenario, like nines run --set. Overrides
// are separated by semicolons, and one that starts with a system's label and a colon applies only to
// that system:
//
//	NINES_SET='nodes=5; paxos:timing.election=2s'
func Run(b *testing.B, scenario string, own ...System) {
	b.Helper()
	systems, err := adapt(own)
	if err != nil {
		b.Fatal(err)
	}
	gotest.Suite{Systems: systems, Scenario: scenario}.Benchmark(b)
}

// A Search bounds the work of [Explore]. Its fields are the flags of nines explore.
type Search struct {
	For    time.Duration // for each system; the default is one minute, and shrinking may take as long again, or a minute
	Trials uint64        // if not 0, also stop after this many trials
	// Faults replaces the kinds of fault that the system must tolerate. Include and Exclude change them.
	Faults, Include, Exclude []string
}

// Explore searches for faults that break the systems of a scenario, as nines explore does, in virtual time and in
// this process. The scenario has no faults and no duration, and the search leaves its other fields alone:
//
//	benchtest.Explore(t, "systems: [mine]", benchtest.Search{For: time.Minute}, benchtest.System{Name: "mine", Open: Open})
//
// The first finding of each system fails the test. Its shrunk scenario is saved below testdata/nines, and from then
// on runs before the search, as a regression test. So does the scenario of a trial that hangs or panics. Explore sets
// GOMAXPROCS to 1 while a trial runs, so the test should not be parallel.
//
// A workload whose requests the system never serves is named in a warning. The test fails if it serves none.
//
// NINES_SET applies as in Run, so NINES_SET=seed=2 selects other trials. NINES_SEARCH=5m replaces Search.For, and
// NINES_SEARCH=0 runs only the saved scenarios.
func Explore(t testing.TB, scenario string, search Search, own ...System) {
	t.Helper()
	systems, err := adapt(own)
	if err != nil {
		t.Fatal(err)
	}
	gotest.Suite{Systems: systems, Scenario: scenario}.Explore(t, gotest.Search(search))
}

// adapt returns the built-in systems and the caller's.
func adapt(own []System) (setup.Systems, error) {
	all := protocols.All()
	if err := declared.Check(own, all.Names()); err != nil {
		return nil, err
	}
	for _, s := range own {
		all = append(all, declared.Outside(s, gotest.Warn))
	}
	return all, nil
}
