package cmd

import (
	"os"
	"path/filepath"
	"testing"

	"nines/analysis"
	"nines/bench"
	"nines/testbed/support/clitest"
)

// TestCorrectServersAreNotAccused runs servers in situations that are easily mistaken for their failure.
// It has no partition of synchronous Patroni, because Debian's 3.0.2 can really lose writes in one: see
// docs/known-defects.md. TestUnacknowledgedReads in package analysis has that history.
func TestCorrectServersAreNotAccused(t *testing.T) {
	clitest.Slow(t)
	for name, c := range map[string]struct {
		system, scenario string
		check            string // must have examined the history
	}{
		"crash during commits": {"patroni", `
systems: [{system: patroni, loop_wait: 1s}]
nodes: 1
load: {arrivals: closed, sessions: 8}
workload: {name: append, keys: 50, micros: 2, distribution: uniform}
faults: [{at: 1s, for: 1s, fault: crash(n1), episodes: 2, recover: 2m, rest: 1s}]`, "isolated"},

		"large values": {"nats", `
systems: [nats]
duration: 8s
load: {arrivals: constant, rate: 50}
workload: {name: ycsb-a, keys: 30, distribution: uniform, value_size: 64KiB}
probes: {rate: 10, once: on}`, "agreement"},
	} {
		t.Run(name, func(t *testing.T) {
			needsSystem(t, c.system)
			t.Parallel()
			file, dir := filepath.Join(t.TempDir(), "s.yaml"), filepath.Join(t.TempDir(), "run")
			if err := os.WriteFile(file, []byte("links: none\nwarmup: 1s"+c.scenario), 0o600); err != nil {
				t.Fatal(err)
			}
			out, errs, code := nines(t, "run", file, "--out", dir)
			s := completedTrial(t, dir, c.system+"-1", code, errs+out)
			if s.Verdict != analysis.VerdictOK || !checkPassed(&s, c.check) {
				t.Errorf("verdict %s: %+v", s.Verdict, s.Checks)
			}
			if len(s.Episodes) == 0 {
				wantDefiniteOutcomes(t, readWatch(t, dir), bench.Never)
			}
		})
	}
}
