package cmd

import (
	"flag"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/bench/run/registry"
	"nines/cmd/internal/list/listing"
	"nines/internal/testenv"
	"nines/testbed/support/clitest"
	"nines/workloads"
)

var allWorkloads = flag.Bool("all-workloads", false, "run every server with every supported workload in TestHealthyServers")

// TestHealthyServers checks that a run without faults reports no problem: it passes its checks, its replicas
// hold the same data, and only a timeout or an election leaves the outcome of an operation unknown.
// TestServersScenario checks the same for the servers that it fails over.
func TestHealthyServers(t *testing.T) {
	clitest.Slow(t)
	forHealthyServers(t, !*allWorkloads, func(t *testing.T, server registry.System, w workloads.Entry) {
		t.Parallel()
		wantDefiniteOutcomes(t, runHealthy(t, server, w), bench.Never)
	})
}

// wantDefiniteOutcomes checks that only a timeout or an election leaves the outcome of an operation unknown,
// from the start of the measured period until a time.
func wantDefiniteOutcomes(t *testing.T, r *watchRecord, until time.Duration) {
	t.Helper()
	if slices.ContainsFunc(r.events, func(e bench.Event) bool { return e.Kind == bench.EventLeader && e.At > 0 && e.At < until }) {
		t.Log("a busy machine caused an election, which interrupts requests")
		return
	}
	for _, s := range r.samples {
		if s.Outcome == bench.Unknown && s.Sent >= 0 && s.Done < until && s.Done-s.Sent < time.Second { // a slower one is a timeout
			t.Fatalf("a %v has an unknown outcome after %v, want a definite one; errors: %v", s.Kind, s.Done-s.Sent, r.Facts.Errors)
		}
	}
}

// TestAccuracyHealthyServers allows no unknown outcome at all.
func TestAccuracyHealthyServers(t *testing.T) {
	testenv.Accuracy(t)
	forHealthyServers(t, false, func(t *testing.T, server registry.System, w workloads.Entry) {
		if r := runHealthy(t, server, w); r.Counts.Unknown > 0 {
			t.Errorf("outcomes %+v, want none that is unknown", r.Counts)
		}
	})
}

func forHealthyServers(t *testing.T, onlyWithoutFailover bool, test func(*testing.T, registry.System, workloads.Entry)) {
	for _, server := range registry.Servers() {
		if onlyWithoutFailover && failsOver(server) {
			continue
		}
		for _, w := range workloads.Catalog() {
			if listing.SupportsWorkload(&server, &w) && (*allWorkloads || w.Name == "ycsb-f") {
				t.Run(server.Name+"/"+w.Name, func(t *testing.T) {
					needsServer(t, server)
					test(t, server, w)
				})
			}
		}
	}
}

// runHealthy runs a short trial without faults, and checks its verdict and its replicas.
func runHealthy(t *testing.T, server registry.System, w workloads.Entry) *watchRecord {
	dir := filepath.Join(t.TempDir(), "run")
	args := []string{"run", "servers", "--out", dir, "--duration", "2s", "--systems", server.Name,
		"--set", "matrix=", "--set", "faults=[]", "--set", "warmup=0s", "--set", "probes.rate=5", "--set", "workload={name: " + w.Name + "}"}
	if w.Accounts == 0 && w.Object != bench.Messages {
		args = append(args, "--set", "workload.keys=5")
	}
	if hasCASRace(t, server) {
		args = append(args, "--set", "load={arrivals: closed, sessions: 1}")
	} else {
		args = append(args, "--rate", "40")
	}
	_, errs, code := nines(t, args...)
	clitest.WantCompleted(t, dir, code, errs, tooShortForP99)
	r := readWatch(t, dir)
	wantCorrect(t, r)
	return r
}

// wantCorrect checks a trial's verdict and its replicas.
func wantCorrect(t *testing.T, r *watchRecord) {
	t.Helper()
	if r.Facts.Failure != "" || r.Verdict != analysis.VerdictOK || r.Counts.OK == 0 {
		t.Errorf("verdict %s, outcomes %+v, failure %q; want %s, successes and no failure: %+v", r.Verdict, r.Counts, r.Facts.Failure, analysis.VerdictOK, r.Checks)
	}
	compared := checkPassed(&r.Summary, "agreement")
	if r.Facts.Guarantees.Replicated && r.Facts.Object != bench.Messages && (!compared || r.Facts.Replicas == nil || r.Facts.Replicas.Nodes[0].Keys == 0) {
		t.Errorf("replicas %+v and checks %+v, want replicas with keys that agree", r.Facts.Replicas, r.Checks)
	}
}

// hasCASRace reports whether the installed server lets two concurrent compare-and-swaps both succeed, as
// NATS does before 2.9.21: see docs/known-defects.md. Only a single client is then certain to see no violation.
func hasCASRace(t *testing.T, s registry.System) bool {
	t.Helper()
	return s.Name == "nats" && isOlder(t, s, "v2.9.21")
}

// isOlder reports whether the installed server is older than a release.
func isOlder(t *testing.T, s registry.System, release string) bool {
	t.Helper()
	path, err := s.Program.Find("", "")
	if err != nil {
		t.Fatal(err)
	}
	version, err := s.Program.Version(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	fixed := *s.Program
	fixed.Oldest = release
	return fixed.Check(version) != nil
}
