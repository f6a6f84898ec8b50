package protocols_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/bench/run/protocols"
	"nines/internal/testenv"
)

const oneFault = `systems: [%s]
duration: 14s
warmup: 0s
load: {rate: 10}
probes: {rate: 5}
workload: {keys: 20, reads: 0}
faults: [{at: 1s, for: 10s, fault: %q}%s]
`

func recordFault(t *testing.T, system, fault, further string) analysis.Input {
	leader := "leader: n1"
	if system == "epaxos" {
		leader = ""
	}
	return record(t, protocols.All(), oneFault+leader, system, fault, further)
}

// survivesAnotherLoss reports whether the cluster serves writes in time under a fault, whichever node is killed too.
func survivesAnotherLoss(t *testing.T, system, fault string) bool {
	served := func(s bench.Sample) bool {
		return s.Kind == bench.Write && s.Outcome == bench.OK && s.Sent > 8*time.Second && s.Done < min(11*time.Second, s.Sent+time.Second)
	}
	return !slices.ContainsFunc([]string{"n2", "n1", "n3"}, func(node string) bool {
		return !slices.ContainsFunc(recordFault(t, system, fault, fmt.Sprintf(", {at: 3s, for: 8s, fault: kill(%s)}", node)).Samples, served)
	})
}

func checkRedundancy(t *testing.T, system, fault string) {
	r := analysis.Analyze(recordFault(t, system, fault, ""), analysis.Options{}).Episodes[0].Redundancy
	survives := survivesAnotherLoss(t, system, fault)
	if survives && !r.Unaffected() || !survives && !(r.Lacking-r.AfterHealing > 9000) || r.Unknown > 0 {
		t.Errorf("%s under %s survives the loss of another node: %t, but has %+v", system, fault, survives, r)
	}
}

func TestFollowerThatCannotAcknowledgeIsNoRedundancy(t *testing.T) {
	for _, fault := range []string{"stall(n3)", "slow-sync(n3, 2s)", "delay(n3 -> rest, 2s)"} {
		checkRedundancy(t, "paxos", fault)
	}
}

func TestRedundancyIsWhetherAnotherNodeCanBeLost(t *testing.T) {
	testenv.Slow(t)
	for _, system := range []string{"raft", "etcdraft", "hashiraft", "paxos", "paxos-classic", "omnipaxos", "epaxos"} {
		for _, fault := range []string{
			"stall(n3)", "stall(n1)", "slow-sync(n3, 2s)", "slow-sync(n3, 20ms)", "disk-full(n3)", "io-error(n3)", "torn-write(n3)",
			"pause(n3)", "crash(n3)", "isolate(n3)", "isolate(n1)", "partition(n2 | n3)", "partition(n1 | n3)",
			"one-way(n3 -> n1)", "one-way(n1 -> n3)", "one-way(n3 -> n2)", "one-way(n3 -> rest)", "one-way(rest -> n3)",
			"loss(n3 -> n1, 100%)", "delay(n3 -> n1, 2s)", "delay(n1 -> n3, 2s)", "delay(n3, 20ms)", "duplicate(n3, 50%)",
			"loss(n3, 5%)", "slow-sync(all, 20ms)",
		} {
			if supported := system != "hashiraft" || fault != "pause(n3)"; supported {
				checkRedundancy(t, system, fault)
			}
		}
	}
}
