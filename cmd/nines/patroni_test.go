package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/adapters"
	"nines/analysis"
	"nines/cmd/nines/internal/clitest"
	"nines/cmd/nines/internal/resultdir"
)

// TestRealPatroni runs PostgreSQL with Patroni behind HAProxy in a sandbox, and shuts the primary down
// gracefully. A standby must take over, and the clients must follow.
func TestRealPatroni(t *testing.T) {
	clitest.Slow(t)
	sys, err := adapters.Lookup("patroni")
	if err != nil {
		t.Fatal(err)
	}
	needsServer(t, sys)
	dir := filepath.Join(t.TempDir(), "run")
	_, errs, code := nines(t, "run", "steady", "--systems", "patroni", "--out", dir, "--set", "duration=", "--set", "warmup=1s", "--rate", "50", "--nodes", "3",
		"--set", "workload.keys=20", "--set", "systems[0].replication=synchronous", "--set", "systems[0].route=haproxy", "--set", "systems[0].loop_wait=2s", "--set", "systems[0].connect_timeout=2s",
		"--set", "faults=[{at: 3s, "+untilServed+", fault: stop(leader)}]")
	s := completedTrial(t, dir, "patroni-1", code, errs)
	if s.Facts.Failure != "" || s.Verdict != analysis.VerdictOK || s.Facts.Route != "haproxy" {
		t.Errorf("verdict %s by %q: %s", s.Verdict, s.Facts.Route, s.Facts.Failure)
	}
	if v := s.Facts.Settings["postgresql"]; !strings.Contains(v, ".") {
		t.Errorf("it was PostgreSQL %q", v)
	}
	if len(s.Episodes) != 1 || s.Episodes[0].OutApplication == nil {
		t.Fatalf("episodes %+v", s.Episodes)
	}
	// The failover must complete during the fault, without waiting for the old primary.
	wantFailover(t, dir, &s, 100*time.Millisecond)
	// On a busy machine, the application's gap may be uncounted. Its upper bound must then cover the outage.
	e := s.Episodes[0]
	application := e.OutApplication.Total
	for _, gap := range s.Application.Uncounted {
		if out := e.Inject.Gap; gap.Start < out.Start+out.Length && gap.Start+gap.Upper > out.Start {
			application += gap.Upper
		}
	}
	if !(e.Detect < e.HealFrom-e.Start) || application < e.Out.Total-100 {
		t.Errorf("a new leader after %v ms; the service was out for %+v, and the application's gaps are %+v", e.Detect, e.Out, *s.Application)
	}
}

// TestPostgresWriteSkew runs the documented scenario. PostgreSQL must show write skew at repeatable read,
// where that is no violation, and none at serializable.
func TestPostgresWriteSkew(t *testing.T) {
	clitest.Slow(t)
	sys, err := adapters.Lookup("patroni")
	if err != nil {
		t.Fatal(err)
	}
	needsServer(t, sys)
	dir := filepath.Join(t.TempDir(), "run")
	out, errs, code := nines(t, "run", "../../docs/known-defects/postgresql-write-skew.yaml", "--out", dir, "--duration", "4s")
	clitest.WantCompleted(t, dir, code, errs)
	for trial, wantSkew := range map[string]bool{"repeatable-read-1": true, "serializable-1": false} {
		s, err := analysis.Trial(resultdir.TrialPath(dir, trial), analysis.Options{})
		if err != nil {
			t.Fatal(err)
		}
		c := s.Checks[slices.IndexFunc(s.Checks, func(c analysis.Check) bool { return c.Name == "isolated" })]
		if s.Verdict != analysis.VerdictOK || c.Verdict != analysis.VerdictOK || (c.Isolation.Anomaly == "G2-item") != wantSkew {
			t.Errorf("%s: verdict %s: %s; %+v", trial, s.Verdict, c.Why, c.Isolation)
		}
	}
	if want := "The strongest level that repeatable-read satisfied is snapshot isolation. It showed G2-item"; !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
		t.Errorf("the summary lacks %q:\n%s", want, out)
	}
}
