package cmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/bench"
	"nines/cmd/internal/resultdir"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/clitest"
)

// TestSentinelMissesFailoverAfterPause runs the documented scenario, which waits out the 30 s of TILT mode.
func TestSentinelMissesFailoverAfterPause(t *testing.T) {
	testenv.Search(t)
	clitest.Slow(t)
	needsSystem(t, "redis")
	dir := filepath.Join(t.TempDir(), "run")
	_, errs, code := nines(t, "run", "../docs/known-defects/redis-tilt.yaml", "--out", dir)
	clitest.WantCompleted(t, dir, code, errs)
	trial := resultdir.TrialPath(dir, "redis-1")
	s, err := analysis.Trial(trial, analysis.Options{})
	if err != nil || len(s.Episodes) != 2 {
		t.Fatalf("%d episodes, want 2: %v", len(s.Episodes), err)
	}
	const tiltPeriod = 30_000 // milliseconds
	if downtime := s.Episodes[1].OutWrites.Total; s.Verdict != analysis.VerdictOK || downtime < tiltPeriod {
		t.Errorf("verdict %s and %v ms of write downtime, want %s and more than the TILT period", s.Verdict, downtime, analysis.VerdictOK)
	}
	events, err := results.ReadEvents(filepath.Join(trial, results.EventsFile))
	if err != nil {
		t.Fatal(err)
	}
	crashed := s.Episodes[1].Nodes[0]
	if slices.ContainsFunc(events, func(e bench.Event) bool { return e.Kind == bench.EventLeader && e.Node != crashed }) {
		t.Errorf("another node replaced %s: %+v", crashed, events)
	}
	var logs strings.Builder
	for _, node := range s.Facts.Nodes {
		text, err := os.ReadFile(filepath.Join(trial, "nodes", node+".log"))
		if err != nil {
			t.Fatal(err)
		}
		logs.Write(text)
	}
	if !strings.Contains(logs.String(), "+tilt") {
		t.Error("no Sentinel logged that it entered TILT mode")
	}
}
