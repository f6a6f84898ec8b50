package cmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/testbed/support/clitest"
)

// TestServersIgnoreTheEnvironment runs Patroni with variables that would move its data directory and
// break its client.
func TestServersIgnoreTheEnvironment(t *testing.T) {
	clitest.Slow(t)
	needsSystem(t, "patroni")
	database, dir := t.TempDir(), filepath.Join(t.TempDir(), "run")
	env := []string{"PATRONI_POSTGRESQL_DATA_DIR=" + database, "PGOPTIONS=-c default_transaction_read_only=on", "PGSERVICE=production"}
	out, errs, code := ninesWithEnv(t, env, "run", "steady", "--systems", "patroni", "--out", dir, "--duration", "1s", "--rate", "50", "--nodes", "1",
		"--set", "workload.keys=5", "--set", "warmup=0s")
	out += errs
	s := completedTrial(t, dir, "patroni-1", code, out, tooShortForP99)
	if s.Facts.Failure != "" || s.Counts.OK == 0 {
		t.Errorf("%d requests succeeded: %s", s.Counts.OK, s.Facts.Failure)
	}
	if files, err := os.ReadDir(database); err != nil || len(files) > 0 {
		t.Errorf("the user's data directory contains %v, %v", files, err)
	}
	for text, want := range map[string]int{"PATRONI_POSTGRESQL_DATA_DIR": 1, "PGOPTIONS": 1, "env:": 1, database: 0, "read_only": 0} {
		if got := strings.Count(out, text); got != want {
			t.Errorf("%q is printed %d times, want %d:\n%s", text, got, want, out)
		}
	}
}
