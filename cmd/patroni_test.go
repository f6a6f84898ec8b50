package cmd

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/txn"
	"nines/cmd/internal/resultdir"
	"nines/testbed/support/clitest"
)

// wantApplicationFollowed checks a failover of Patroni as an application behind HAProxy saw it.
func wantApplicationFollowed(t *testing.T, s *analysis.Summary) {
	t.Helper()
	if v := s.Facts.Settings["postgresql"]; !strings.Contains(v, ".") || s.Facts.Route != "haproxy" {
		t.Errorf("it was PostgreSQL %q, reached through %q", v, s.Facts.Route)
	}
	if len(s.Episodes) != 1 || s.Episodes[0].OutApplication == nil {
		t.Fatalf("episodes %+v", s.Episodes)
	}
	if e := s.Episodes[0]; !(e.Detect < e.HealFrom-e.Start) || e.OutApplication.Total < e.Out.Total-100 {
		t.Errorf("a new leader after %v ms; the service was out for %+v, and the application's gaps are %+v", e.Detect, e.Out, *s.Application)
	}
}

// TestPostgresWriteSkew runs the documented scenario. PostgreSQL must show write skew at repeatable read,
// where that is no violation, and none at serializable.
func TestPostgresWriteSkew(t *testing.T) {
	clitest.Slow(t)
	needsSystem(t, "patroni")
	dir := filepath.Join(t.TempDir(), "run")
	out, errs, code := nines(t, "run", "../docs/known-defects/postgresql-write-skew.yaml", "--out", dir, "--duration", "3s", "--set", "warmup=0s")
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
		if wantSkew && c.Isolation.Strongest != txn.SnapshotIsolation {
			t.Errorf("%s satisfied %s, want %s", trial, c.Isolation.Strongest, txn.SnapshotIsolation)
		}
	}
	if want := "G2-item"; !strings.Contains(out, want) {
		t.Errorf("the summary lacks %q:\n%s", want, out)
	}
}
