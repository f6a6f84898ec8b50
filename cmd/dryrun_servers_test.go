//go:build unix

package cmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/bench/run/registry"
	"nines/cmd/internal/exit"
	"nines/testbed/support/clitest"
)

// Every binary is a script that leaves a file in the home directory, which must stay empty.
func TestDryRunRunsNoServer(t *testing.T) {
	clitest.Slow(t)
	bin, home := t.TempDir(), t.TempDir()
	file := filepath.Join(t.TempDir(), "db.yaml")
	write(t, file, "{format: 1, name: db, version: db version, init: db init, processes: db, client: {driver: db drive}}")
	programs := []string{"db", "go", "rabbitmqctl", "mariadb-install-db", "mongos", "mkdir", "true"}
	systems := []string{"{system: " + file + ", args: [--peer=x]}"}
	for _, s := range registry.Servers() {
		programs = append(programs, s.Program.Name)
		if s.Name != "rabbitmq" { // it has only the workload of the scenario brokers
			systems = append(systems, s.Name)
		}
	}
	for _, name := range programs {
		if err := os.WriteFile(filepath.Join(bin, name), []byte("#!/bin/sh\n: >"+filepath.Join(home, name)+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	env := []string{"PATH=" + bin, "HOME=" + home, "TMPDIR=" + home, "XDG_CACHE_HOME=" + home}
	for _, c := range []struct{ scenario, systems, notice string }{
		{"servers", strings.Join(systems, ","), "declares no options for db"},
		{"brokers", "nats, {system: rabbitmq, env: {RABBITMQ_NODENAME: x}}", "ignores: RABBITMQ_NODENAME"},
	} {
		out, errs, code := ninesWithEnv(t, env, "run", c.scenario, "--set", "systems=["+c.systems+"]", "--out", filepath.Join(home, "out"), "--dry-run")
		if code != exit.OK || !strings.Contains(unwrapped(out), c.notice) {
			t.Errorf("%s: exit code %d, want 0 and %q:\n%s%s", c.scenario, code, c.notice, out, errs)
		}
	}
	if left, err := os.ReadDir(home); len(left) > 0 || err != nil {
		t.Errorf("left %v, %v", left, err)
	}
}
