package assembly

import (
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/bench"
)

// Followers reject what the workload sends to them. All other requests must reach the leader, also after a failover.
func TestWithoutForwarding(t *testing.T) {
	const fields = `
duration: 4s
workload: {keys: 100}
faults: [{at: 1s, for: 1s, fault: kill(leader)}]
`
	for _, system := range []string{"etcdraft", "paxos", "hashiraft"} { // the last one has no event loop
		for policy, rejected := range map[string]bool{"leader": false, "round-robin": true} {
			t.Run(system+" "+policy, func(t *testing.T) {
				t.Parallel()
				r := record(t, system, "load: {rate: 50, forward: off, policy: "+policy+"}"+fields)
				s := requireLegal(t, "as recorded", r.input())
				failedWithoutFault := func(x bench.Sample) bool {
					return x.Class == bench.Main && x.Outcome != bench.OK && x.Due < r.Faults[0].Start
				}
				if got := slices.ContainsFunc(r.samples, failedWithoutFault); got != rejected {
					t.Errorf("requests of the workload failed before the fault: %t, want %t", got, rejected)
				}
				blamesPolicy := func(g analysis.Gate) bool { return !g.Pass && strings.Contains(g.Do, "load.policy: leader") }
				if got := slices.ContainsFunc(s.Gates, blamesPolicy); got != rejected {
					t.Errorf("a validity check advises another policy: %t, want %t", got, rejected)
				}
				for _, n := range s.ByNode {
					outsideFault := func(o analysis.Outage) bool { return o.Start < 500 || o.Censored }
					if slices.ContainsFunc(n.Gaps.List, outsideFault) {
						t.Errorf("the outages of %s are %+v, want only that of the failover", n.Node, n.Gaps.List)
					}
				}
			})
		}
	}
}
