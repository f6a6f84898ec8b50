package explore

import (
	"slices"
	"strings"
	"testing"

	"nines/bench/run/protocols"
	"nines/internal/testenv"
)

// snapshotTrial is the classic trial in which a node falls behind.
const snapshotTrial = 5

func TestNodeFailsWhileItInstallsASnapshot(t *testing.T) {
	t.Parallel()
	for _, system := range []string{"raft", "paxos", "omnipaxos", "etcdraft"} {
		s := spaceOf(t, system)
		run := func(p Plan) SnapshotCoverage {
			o, err := NewMemory(protocols.All(), nil).Run(t.Context(), Job{Scenario: s.Scenario(p)})
			if err != nil || o.NotRun != "" || o.Violation() != nil {
				t.Fatalf("%v %s %+v in:\n%s", err, o.NotRun, o.Violation(), s.Scenario(p))
			}
			return o.Coverage.Snapshots
		}
		var c SnapshotCoverage
		for seed := range uint64(testenv.Seeds(6, 30)) {
			c.add(run(scheduleOf(s, seed, snapshotTrial)))
		}
		t.Logf("%s: %+v", system, c)
		if c.Received < c.Trials || 2*c.Interrupted < c.Trials {
			t.Errorf("%s: %+v; want a snapshot in all trials, and a failure in at least half", system, c)
		}

		late := scheduleOf(s, 1, snapshotTrial)
		stages := []Stage{{Fault: "isolate(n1)", For: 8 * s.unit}, {Fault: "delay(n1, 1ms)", For: 8 * s.unit}, {Fault: "kill(n1)", For: s.unit}}
		late.Faults = []Fault{sequenceOf(s.unit, stages)}
		late.Duration = 20 * s.unit
		if c := run(late); c.Received != 1 || c.Interrupted != 0 {
			t.Errorf("%s: %+v for a node that fails after the installation", system, c)
		}
	}
}

func TestServerFallsBehindWithFrequentSnapshots(t *testing.T) {
	t.Parallel()
	for _, system := range []string{"etcd", "zookeeper", "redis"} {
		s, configs := spaceOf(t, system), snapshotRecipes[system].configs
		for seed := range uint64(5) {
			p := scheduleOf(s, seed, snapshotTrial)
			config := strings.TrimSpace(parsePlan(t, s, p).Systems[0].Overrides[""].Config)
			requests := slices.ContainsFunc(p.Faults, func(f Fault) bool { return strings.HasPrefix(f.Text(), "requests(") })
			if config != configs[len(configs)-1] || !requests {
				t.Errorf("no node needs a snapshot in:\n%s", s.Scenario(p))
			}
		}
	}
}
