package epaxos

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"nines/bench"
	"nines/testbed/support/localtrial"
)

// inFiveRegions runs a trial in virtual time, and returns its requests after the warm-up.
func inFiveRegions(t *testing.T, fsync time.Duration, workload, fields string) []bench.Sample {
	t.Helper()
	const format = "{systems: [epaxos], nodes: 5, links: 5-region, time: virtual, disk: {kind: memory, sync: %v}, probes: {rate: 0}, " +
		"warmup: 1s, workload: {name: ycsb-a, keys: 2000, distribution: uniform, preload: off, %s}, %s}"
	all := localtrial.Requests(t, fmt.Sprintf(format, fsync, workload, fields), System())
	return slices.DeleteFunc(all, func(s bench.Sample) bool { return s.Sent < 0 })
}

// latency returns a percentile of the selected requests.
func latency(samples []bench.Sample, percent int, selected func(bench.Sample) bool) time.Duration {
	var took []time.Duration
	for _, s := range samples {
		if selected(s) {
			took = append(took, s.Done-s.Sent)
		}
	}
	slices.Sort(took)
	return took[(len(took)-1)*percent/100]
}

// The expected values are the latencies to a quorum of three in the tests of fantoch_bote.
func TestOneRoundTripWithoutConflicts(t *testing.T) {
	for _, c := range []struct {
		name, workload string
		rate           int
		fsync          time.Duration
	}{
		{"writes", "reads: 0", 500, 0},
		{"reads of one key", "reads: 1, conflicts: 100%", 500, 0},
		{"two fsyncs in sequence", "reads: 0", 20, ms},
	} {
		samples := inFiveRegions(t, c.fsync, c.workload, fmt.Sprintf("duration: 2s, load: {arrivals: constant, rate: %d, policy: round-robin}", c.rate))
		for node, roundTrip := range []time.Duration{8 * ms, 10 * ms, 7 * ms, 7 * ms, 14 * ms} {
			for _, percent := range []int{0, 95} {
				got := latency(samples, percent, func(s bench.Sample) bool { return int(s.Node) == node })
				if want := roundTrip + 2*c.fsync; got.Round(ms/10) != want {
					t.Errorf("%s: p%d of n%d is %v, want %v", c.name, percent, node+1, got, want)
				}
			}
		}
	}
}

func TestTailGrowsWithConflictsButStaysBounded(t *testing.T) {
	const longestRoundTrip = 19 * ms
	every := func(bench.Sample) bool { return true }
	var previous time.Duration
	for _, conflicts := range []string{"0%", "10%", "100%"} {
		samples := inFiveRegions(t, 0, "reads: 0, conflicts: "+conflicts, "duration: 2s, load: {rate: 2000, policy: round-robin}")
		tail := latency(samples, 99, every)
		if tail <= previous {
			t.Errorf("with %s conflicts, p99 is %v, want more than %v", conflicts, tail, previous)
		}
		previous = tail
		if longest := latency(samples, 100, every); longest > 6*longestRoundTrip {
			t.Errorf("with %s conflicts, a request took %v", conflicts, longest)
		}
	}
}

func TestCrashDelaysOnlyDependentCommands(t *testing.T) {
	const dead = 4
	samples := inFiveRegions(t, 0, "reads: 0, conflicts: 50%",
		"duration: 4s, timing: {election: 1s}, load: {rate: 2000, policy: round-robin}, faults: [{at: 1s, for: 2s, fault: kill(n5)}]")
	orphaned := map[uint64]bool{}
	for _, s := range samples {
		if s.Node == dead && s.Outcome == bench.Unknown {
			orphaned[s.Key] = true
		}
		if s.Node != dead && s.Outcome != bench.OK {
			t.Fatalf("a request to a healthy node failed: %+v", s)
		}
	}
	if got := latency(samples, 100, func(s bench.Sample) bool { return s.Node != dead && !orphaned[s.Key] }); got > 50*ms {
		t.Errorf("a command that depends on none of the dead node's took %v", got)
	}
	if got := latency(samples, 100, func(s bench.Sample) bool { return s.Node != dead && orphaned[s.Key] }); got < 900*ms || got > 1300*ms {
		t.Errorf("the dependent commands waited for %v, want about one election timeout", got)
	}
}
