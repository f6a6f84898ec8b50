package bench_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/adapters/protocol/twopc"
	"nines/adapters/system"
	"nines/bench/benchtest"
	"nines/bench/run/protocols"
)

// BenchmarkFailover measures every consensus and commit protocol under a node failure, in virtual time.
// One iteration is one fault injection. docs/guides/go-benchmarks.md shows how to compare the results.
func BenchmarkFailover(b *testing.B) { runScenarios(b, failoverScenarios) }

// failoverScenarios returns the scenarios that suit a protocol.
func failoverScenarios(s system.System) []string {
	switch {
	case s.Nodes == 1: // it has no node to fail over to
		return nil
	case s.Sharded && slices.Contains(s.Failpoints, twopc.Voted):
		return []string{"failover-commit.yaml", "failover-coordinator.yaml"}
	case s.Sharded:
		return []string{"failover-commit.yaml"}
	case s.Leaderless:
		return []string{"failover-leaderless.yaml"}
	}
	return []string{"failover-leader.yaml"}
}

// BenchmarkWorkload measures the latency of every protocol under open-loop load, in virtual time. Set
// NINES_SET=time=real to include CPU time and real fsyncs.
func BenchmarkWorkload(b *testing.B) {
	runScenarios(b, func(system.System) []string { return []string{"workloads.yaml"} })
}

// runScenarios runs each built-in protocol in the files of testdata that choose returns for it. The files name no
// system, so that a new protocol cannot be left out. nines run accepts them too, with --systems.
func runScenarios(b *testing.B, choose func(system.System) []string) {
	var files []string
	systems := make(map[string][]string) // by file
	for _, s := range protocols.Declarations() {
		for _, file := range choose(s) {
			if systems[file] == nil {
				files = append(files, file)
			}
			systems[file] = append(systems[file], s.Name)
		}
	}
	for _, file := range files {
		text, err := os.ReadFile(filepath.Join("testdata", file))
		if err != nil {
			b.Fatal(err)
		}
		benchtest.Run(b, fmt.Sprintf("%ssystems: [%s]\n", text, strings.Join(systems[file], ", ")))
	}
}

// defaultToOneTrial makes -benchtime 1x the default if -bench names one of the benchmarks above. With a
// time limit, the number of trials, and so their seeds, would depend on the speed of the machine.
func defaultToOneTrial() error {
	flag.Parse()
	given := false
	flag.Visit(func(f *flag.Flag) { given = given || f.Name == "test.benchtime" })
	if given || !regexp.MustCompile("Failover|Workload").MatchString(flag.Lookup("test.bench").Value.String()) {
		return nil
	}
	return flag.Set("test.benchtime", "1x")
}
