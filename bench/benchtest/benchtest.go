// Package benchtest runs scenarios as Go benchmarks, so that benchstat can compare downtime and latency
// between systems or between versions of one system.
//
// It runs in-process systems: the built-in protocols, and any implementation of [replica.Open]. For real
// servers, use nines run, which writes the same format to bench.txt.
package benchtest

import (
	"fmt"
	"os"
	"testing"

	"nines/adapters/replica"
	"nines/analysis"
)

// A System is a system that is not built into nines. It must have a leader, serve linearizable reads,
// and keep every acknowledged write. docs/extending.md explains how to write one.
type System struct {
	Name string // the name that the scenario's list of systems uses
	Open replica.Open
}

// Run runs a scenario, which is the YAML text of a scenario file. The scenario can name built-in systems
// and those in own. Each system and each cell of its matrix is a sub-benchmark, with a name such as
// system=paxos/fault=kill(leader).
//
// One iteration is one trial. The first has the scenario's seed, and each further iteration and each
// repetition of -count takes the next seed. The scenario's repeat and thresholds fields are not used.
// With -benchtime 1x, the seeds do not depend on the speed of the machine.
//
// The metrics are those of nines run. With faults, they are write-downtime-sec, failed-%,
// lost-writes/op (if probes.once is on), in-doubt-sec (for sharded systems) and p99-sec. Without
// faults, they are ops/s, failed-%, p50-sec, p90-sec and p99-sec.
//
// A value that is only a lower bound, such as an outage that lasted until the end of the trial, is
// reported as +Inf.
//
// A trial that is invalid or has a consistency violation fails the benchmark, and its files are kept.
//
// The environment variable NINES_SET overrides fields of the scenario, like nines run --set. Overrides
// are separated by semicolons, and one that starts with a system's label and a colon applies only to
// that system:
//
//	NINES_SET='nodes=5; paxos:timing.election=2s'
func Run(b *testing.B, scenario string, own ...System) {
	b.Helper()
	cases, err := plan(scenario, os.Getenv(overridesVar), own)
	if err != nil {
		b.Fatal(err)
	}
	fmt.Print(unitMetadata(cases)) // b.Log would indent these lines, and benchstat would then ignore them
	for _, c := range cases {
		b.Run(c.name, func(sub *testing.B) {
			defer func() {
				if sub.Failed() { // package testing propagates a sub-benchmark's failure only in the first repetition of -count
					b.Fail()
				}
			}()
			var trials []analysis.Summary
			for sub.Loop() {
				summary, err := c.runNext(sub.Context())
				if err != nil {
					sub.Fatal(err)
				}
				trials = append(trials, summary)
			}
			report(sub, c.metrics(), trials)
		})
	}
}
