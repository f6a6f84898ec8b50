package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/analysis"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// TestServerFaults injects the faults that depend on a product or on its machine into real servers.
func TestServerFaults(t *testing.T) {
	clitest.Slow(t)
	type result struct {
		analysis.Episode
		logs    string // the combined logs of all nodes
		changes int    // changes of leader
	}
	lostWrites := func(r result) bool { return r.Writes == nil || r.Writes.Lost > 0 }
	redisRestarts := func(r result) int { return strings.Count(r.logs, "Ready to accept connections") - 3 }
	for name, c := range map[string]struct {
		system, settings, nodes string
		fault, length           string
		problem                 func(result) bool
	}{
		"freeing space loses no unsynced write": {
			"redis", "append-only: everysec", "3", "disk-full(leader)", "3s",
			func(r result) bool { return lostWrites(r) || redisRestarts(r) != 0 },
		},
		"freeing space restarts a server that exited": {
			"redis", "append-only: always", "3", "disk-full(n1)", "3s",
			func(r result) bool { return lostWrites(r) || redisRestarts(r) == 0 },
		},
		"a server sees a truncated file": {
			"redis", "append-only: always", "3", "corrupt(n2, truncate)", "1s",
			func(r result) bool {
				return !strings.Contains(r.Evidence, "appendonly") || !strings.Contains(strings.ToLower(r.logs), "short read") && !r.Failed
			},
		},
		"PostgreSQL crashes under a running Patroni": {
			"patroni", "loop_wait: 1s", "1", "crash(leader, postgresql)", "1s",
			func(r result) bool { return !strings.Contains(r.logs, "Postgresql is not running") },
		},
		"Sentinel fails over on request": {
			"redis", "down-after: 30s", "3", "transfer-leader(follower)", "1s",
			func(r result) bool {
				return r.changes == 0 || !strings.Contains(r.logs, "Executing user requested FAILOVER")
			},
		},
		"a NATS stream leader steps down": {
			"nats", "reads: leader", "3", "transfer-leader(follower)", "1s",
			func(r result) bool { return r.changes == 0 || lostWrites(r) },
		},
		"Patroni switches over": {
			"patroni", "replication: synchronous, loop_wait: 2s", "3", "transfer-leader(follower)", "1s",
			func(r result) bool { return r.changes == 0 || !strings.Contains(r.logs, "received switchover request") },
		},
	} {
		t.Run(name, func(t *testing.T) {
			needsSystem(t, c.system)
			t.Parallel()
			dir := filepath.Join(t.TempDir(), "run")
			_, errs, code := nines(t, "run", "servers", "--out", dir, "--rate", "50", "--nodes", c.nodes, "--set", "matrix=", "--set", "warmup=1s",
				"--set", "workload.keys=20", "--set", "settle=2m", "--set", fmt.Sprintf("systems=[{system: %s, %s}]", c.system, c.settings),
				"--set", fmt.Sprintf("faults=[{at: 2s, for: %s, fault: %q, %s}]", c.length, c.fault, oneEpisode))
			s, trial := completedTrial(t, dir, c.system+"-1", code, errs, tooShortForP99), resultdir.TrialPath(dir, c.system+"-1")
			if len(s.Episodes) != 1 {
				t.Fatalf("%d episodes, want 1\n%s", len(s.Episodes), errs)
			}
			r := result{Episode: s.Episodes[0]}
			if s.Changes != nil {
				r.changes = int(*s.Changes)
			}
			for _, node := range s.Facts.Nodes {
				log, err := os.ReadFile(filepath.Join(trial, "nodes", node+".log"))
				if err != nil {
					t.Fatal(err)
				}
				r.logs += string(log)
			}
			if r.Evidence == "" || c.problem(r) {
				t.Errorf("%s: evidence %q, error %q, write downtime %v ms, writes %+v", c.fault, r.Evidence, r.Error, r.OutWrites.Total, r.Writes)
			}
			if !strings.HasPrefix(c.fault, "corrupt") { // whether the server starts again depends on where the file ends
				clauses := strings.Split(golden.Words(oneNode.ReplaceAllString(r.Evidence, "NODE")), ", ")
				golden.Open(t).Check(t, "end of the evidence", clauses[len(clauses)-1])
			}
		})
	}
}

func TestUnknownProcessIsRejected(t *testing.T) {
	_, errs, code := nines(t, "run", "patroni", "--dry-run", "--set", "matrix=", "--set", "faults[0].fault=crash(leader, postgres)")
	if code != exit.Usage || !strings.Contains(errs, "postgresql") {
		t.Errorf("exit code %d: %s", code, errs)
	}
}

// Without pre-vote, a link that flaps causes elections for as long as it does. A link that is cut does
// not.
func TestCloudflareScenarioHasTheFlakyLink(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "run")
	_, errs, code := nines(t, "run", "cloudflare-2020", "--out", dir, "--set", "systems=[{system: etcdraft, label: etcd-3.4, prevote: false}]",
		"--set", "faults[0].for=20s", "--set", "faults[0].episodes=2")
	trials, err := filepath.Glob(resultdir.TrialPath(dir, "*"))
	if code != exit.OK || err != nil || len(trials) != 2 {
		t.Fatalf("exit code %d, %d trials: %v\n%s", code, len(trials), err, errs)
	}
	for _, trial := range trials {
		s, err := analysis.Trial(trial, analysis.Options{})
		if err != nil || len(s.Episodes) == 0 {
			t.Fatalf("%d episodes: %v", len(s.Episodes), err)
		}
		var downtime analysis.MS // downtime while the link was faulty
		for _, e := range s.Episodes {
			downtime += e.Inject.Gap.Length
		}
		if fault := s.Episodes[0].Fault; strings.HasPrefix(fault, "flaky") != (downtime > 500) {
			t.Errorf("%s: outages of %v ms", fault, downtime)
		}
	}
}
