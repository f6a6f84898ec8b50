package cmd

import (
	"path/filepath"
	"strings"
	"testing"

	"nines/analysis"
	"nines/cmd/internal/exit"
	"nines/testbed/support/clitest"
)

func TestRedisClusterSizes(t *testing.T) {
	for nodes, fits := range map[string]bool{"8": true, "4": false, "7": false} {
		_, errs, code := nines(t, "run", "servers", "--systems", "redis-cluster", "--nodes", nodes, "--dry-run")
		if refused := code == exit.Usage && strings.Contains(errs, "even number"); refused == fits {
			t.Errorf("%s nodes: exit code %d: %s", nodes, code, errs)
		}
	}
}

// The replica is cut off before its primary crashes, so it lacks acknowledged writes when it takes over.
func TestRedisClusterLosesAShard(t *testing.T) {
	clitest.Slow(t)
	for _, system := range []string{"redis-cluster", "valkey-cluster"} {
		t.Run(system, func(t *testing.T) {
			needsSystem(t, system)
			t.Parallel()
			dir := filepath.Join(t.TempDir(), "run")
			_, errs, code := nines(t, "run", "servers", "--out", dir, "--rate", "50", "--duration", "12s",
				"--set", "matrix=", "--set", "warmup=1s", "--set", "workload.keys=20", "--set", "settle=2m",
				"--set", "probes={rate: 20, once: on}",
				"--set", "systems=[{system: "+system+", node-timeout: 3s, require-full-coverage: no}]",
				"--set", `faults=[{at: 1s, for: 2s, fault: "one-way(n3 -> n4)"}, {at: 2s, for: 9s, fault: crash(n3)}]`)
			s := completedTrial(t, dir, system+"-1", code, errs, tooShortForP99)
			if len(s.ByShard) != 3 || s.Verdict != analysis.VerdictOK || s.Facts.PartialView != "" {
				t.Fatalf("%d shards, verdict %s, partial view %q\n%s", len(s.ByShard), s.Verdict, s.Facts.PartialView, errs)
			}
			for i, shard := range s.ByShard {
				if down := shard.Gaps.Total >= 2500; down != (i == 1) {
					t.Errorf("shard %s was down for %v ms", shard.Name, shard.Gaps.Total)
				}
			}
			if s.Writes == nil || s.Writes.Lost == 0 {
				t.Errorf("no lost writes were counted: %+v", s.Writes)
			}
		})
	}
}
