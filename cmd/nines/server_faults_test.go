package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"nines/adapters"
	"nines/analysis"
	"nines/cmd/nines/internal/clitest"
	"nines/cmd/nines/internal/exit"
	"nines/cmd/nines/internal/resultdir"
)

// TestServerFaults injects the faults that depend on a product or on its machine into real servers.
func TestServerFaults(t *testing.T) {
	clitest.Slow(t)
	type result struct {
		analysis.Episode
		logs string // the combined logs of all nodes
		// failedOver reports whether writes paused for at least a given time, and the downtime agrees with that.
		failedOver func(least time.Duration) bool
	}
	for name, c := range map[string]struct {
		system, settings string
		fault, timing    string
		evidence         string
		problem          func(result) bool
	}{
		// After a crash, followers see their connections close and elect a leader at once.
		"a silent leader is detected by timeout": {
			"zookeeper", "tick: 500ms, session: 4s", "host-down(leader)", "for: 70s, hold: 1s", "went silent",
			func(r result) bool { return !r.failedOver(2 * time.Second) },
		},
		"freeing space loses no unsynced write": {
			"redis", "append-only: everysec", "disk-full(leader)", "for: 3s", "was still running",
			func(r result) bool { return r.Writes == nil || r.Writes.Lost > 0 },
		},
		"freeing space restarts a server that exited": {
			"redis", "append-only: always", "disk-full(n1)", "for: 3s", "was restarted",
			func(r result) bool { return r.Writes == nil || r.Writes.Lost > 0 },
		},
		"a server sees a truncated file": {
			"redis", "append-only: always", "corrupt(n2, truncate)", "for: 1s", "truncated appendonly",
			func(r result) bool {
				return !strings.Contains(r.logs, "short read") && !strings.Contains(r.logs, "Short read") && !r.Failed
			},
		},
		"PostgreSQL crashes under a running Patroni": {
			"patroni", "loop_wait: 1s", "crash(leader, postgresql)", "for: 1s", "left to its supervisor",
			func(r result) bool { return !strings.Contains(r.logs, "Postgresql is not running") },
		},
		"Sentinel fails over on request": {
			"redis", "down-after: 30s", "transfer-leader(follower)", "for: 1s", "transferred leadership",
			func(r result) bool { return !strings.Contains(r.logs, "Executing user requested FAILOVER") },
		},
		"a NATS stream leader steps down": {
			"nats", "reads: leader", "transfer-leader(follower)", "for: 1s", "transferred leadership",
			func(r result) bool { return r.Writes == nil || r.Writes.Lost > 0 },
		},
		"Patroni switches over": {
			"patroni", "replication: synchronous", "transfer-leader(follower)", "for: 1s", "transferred leadership",
			func(r result) bool { return !strings.Contains(r.logs, "received switchover request") },
		},
	} {
		t.Run(name, func(t *testing.T) {
			sys, err := adapters.Lookup(c.system)
			if err != nil {
				t.Fatal(err)
			}
			needsServer(t, sys)
			t.Parallel()
			dir := filepath.Join(t.TempDir(), "run")
			_, errs, code := nines(t, "run", "servers", "--out", dir, "--rate", "50", "--set", "matrix=", "--set", "warmup=1s",
				"--set", "workload.keys=20", "--set", "settle=2m", "--set", fmt.Sprintf("systems=[{system: %s, %s}]", c.system, c.settings),
				"--set", fmt.Sprintf("faults=[{at: 2s, %s, fault: %q, %s}]", c.timing, c.fault, oneEpisode))
			s, trial := completedTrial(t, dir, c.system+"-1", code, errs), resultdir.TrialPath(dir, c.system+"-1")
			if len(s.Episodes) != 1 {
				t.Fatalf("%d episodes, want 1\n%s", len(s.Episodes), errs)
			}
			r := result{Episode: s.Episodes[0], failedOver: func(least time.Duration) bool {
				wantFailover(t, dir, &s, least)
				return !t.Failed()
			}}
			for _, node := range s.Facts.Nodes {
				log, err := os.ReadFile(filepath.Join(trial, "nodes", node+".log"))
				if err != nil {
					t.Fatal(err)
				}
				r.logs += string(log)
			}
			if !strings.Contains(r.Evidence, c.evidence) || c.problem(r) {
				t.Errorf("%s: evidence %q, error %q, write downtime %v ms, writes %+v", c.fault, r.Evidence, r.Error, r.OutWrites.Total, r.Writes)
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
