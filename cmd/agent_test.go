package cmd

import (
	"path/filepath"
	"testing"
	"time"

	"nines/analysis"
	"nines/internal/testenv"
	"nines/testbed/support/clitest"
)

// TestAgents checks that two agent processes together generate the scenario's load, and that it is
// measured like load from one process.
func TestAgents(t *testing.T) {
	clitest.Slow(t)
	runAgents(t)
}

func TestAccuracyOfAgents(t *testing.T) {
	testenv.Accuracy(t)
	s := runAgents(t)
	if c := s.Counts; c.OK != c.Due {
		t.Errorf("%d of %d requests succeeded, want all", c.OK, c.Due)
	}
	for i, a := range s.Facts.Agents {
		if a.Error > 50*time.Millisecond || a.Offset.Abs() > time.Second {
			t.Errorf("agent %d has a clock error of %v and an offset of %v, want at most 50ms and 1s", i+1, a.Error, a.Offset)
		}
	}
}

func runAgents(t *testing.T) analysis.Summary {
	dir := filepath.Join(t.TempDir(), "run")
	_, errs, code := nines(t, "run", "steady", "--systems", "null", "--out", dir, "--duration", "1s", "--rate", "2000", "--set", "warmup=200ms", "--set", "load.agents=2")
	s := completedTrial(t, dir, "null-1", code, errs)
	f := &s.Facts
	if f.Failure != "" || len(f.Agents) != 2 {
		t.Fatalf("%d agents: %s", len(f.Agents), f.Failure)
	}
	if c := s.Counts; c.Due < 1800 || c.Due > 2200 || c.Due != f.Offered || c.OK == 0 || c.OK+c.Dropped != c.Due {
		t.Errorf("%d of %d operations due in a second of 2000 op/s, %d of them ok", c.Due, f.Offered, c.OK)
	}
	for i, a := range f.Agents {
		if a.Error <= 0 || a.Offset.Abs() > time.Second+a.Error || !a.Here || a.CPU <= 0 || a.Usage == nil {
			t.Errorf("agent %d: %+v", i+1, a)
		}
	}
	return s
}
