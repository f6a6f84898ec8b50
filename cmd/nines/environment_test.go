package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"nines/adapters"
	"nines/cmd/nines/internal/clitest"
	"nines/cmd/nines/internal/trialproc"
)

// TestServersIgnoreTheEnvironment runs Patroni with variables that would move its data directory and
// break its client.
func TestServersIgnoreTheEnvironment(t *testing.T) {
	clitest.Slow(t)
	sys, err := adapters.Lookup("patroni")
	if err != nil {
		t.Fatal(err)
	}
	needsServer(t, sys)
	database, dir := t.TempDir(), filepath.Join(t.TempDir(), "run")
	cmd := exec.CommandContext(t.Context(), trialproc.Executable(), "run", "steady", "--systems", "patroni", "--out", dir, "--duration", "2s", "--rate", "300", "--nodes", "1",
		"--set", "workload.keys=5", "--set", "warmup=500ms")
	cmd.Env = append(os.Environ(), "PATRONI_POSTGRESQL_DATA_DIR="+database, "PGOPTIONS=-c default_transaction_read_only=on", "PGSERVICE=production")
	out, _ := cmd.CombinedOutput()
	s := completedTrial(t, dir, "patroni-1", cmd.ProcessState.ExitCode(), string(out))
	if s.Facts.Failure != "" || s.Counts.OK == 0 {
		t.Errorf("%d requests succeeded: %s", s.Counts.OK, s.Facts.Failure)
	}
	if files, err := os.ReadDir(database); err != nil || len(files) > 0 {
		t.Errorf("the user's data directory contains %v, %v", files, err)
	}
	for text, want := range map[string]int{"PATRONI_POSTGRESQL_DATA_DIR": 1, "PGOPTIONS": 1, "env: field": 1, database: 0, "read_only": 0} {
		if got := strings.Count(string(out), text); got != want {
			t.Errorf("%q is printed %d times, want %d:\n%s", text, got, want, out)
		}
	}
}
