//go:build unix

package cmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/cmd/internal/exit"
	"nines/testbed/support/clitest"
)

// configured writes a scenario whose servers have secrets in args, env, and each form of config.
func (l *secretsLab) configured(systems string) string {
	fill := strings.NewReplacer("SECRET", canary).Replace
	l.write("a.conf", fill("requirepass file-SECRET\nproc-title-template file-SECRET\n"))
	l.write("b.conf", fill("requirepass other-SECRET\nno-such-directive other-SECRET\n"))
	return l.write("servers.yaml", fill("{duration: 1s, warmup: 0s, load: {rate: 50}, workload: {keys: 10}, "+systems+"}"))
}

func TestSecretsInServerConfiguration(t *testing.T) {
	t.Parallel()
	l := newSecretsLab(t)
	printed, code := l.nines("run", "--dry-run", "--json", l.configured(`systems: [
  {system: redis, args: [--masterauth, arg-SECRET], config: {redis: a.conf, sentinel: {auth-pass: map-SECRET}}},
  {system: nats, config: "authorization {\n user: a\n password: nats-SECRET }\nmax_payload: 2MB"},
  {system: patroni, env: {PGPASSWORD: env-SECRET}, config: {loop_wait: 1, postgresql: {authentication: {superuser: {password: map-SECRET}}}}}]`))
	if code != exit.OK {
		t.Errorf("dry run: exit code %d: %s", code, printed)
	}
	printed, code = l.nines("k8s", "manifests", "--set", "systems[0].env={API_TOKEN: "+canary+"}")
	if code != exit.OK || !strings.Contains(printed, "REDACTED_1") {
		t.Errorf("manifests: exit code %d: %s", code, printed)
	}
}

// TestSecretsOfAServer checks that a secret stays masked when Redis logs an unknown directive and the
// trial's failure quotes that log.
func TestSecretsOfAServer(t *testing.T) {
	clitest.Slow(t)
	needsSystem(t, "redis")
	l := newSecretsLab(t)
	printed, _ := l.nines("run", "--out", "results/run", l.configured(`
systems: [{system: redis, env: {API_TOKEN: env-SECRET, COPY: arg-SECRET}, args: [--masterauth, arg-SECRET]}],
matrix: {"systems[0].config": [a.conf, b.conf]}`))
	if got := clitest.TrialStates(t, l.path("results/run")); strings.Count(got, " done") != 1 || strings.Count(got, " failed") != 1 {
		t.Fatalf("%s: %s", got, printed)
	}
	for pattern, want := range map[string]string{
		"*#2*/nodes/n1.log":           "no-such-directive REDACTED",
		"*#1*/config/n1/commands.txt": "COPY=REDACTED_",
		"*#1*/config/n1/redis.*":      "proc-title-template REDACTED",
	} {
		files, _ := filepath.Glob(l.path("results/run/trials/" + pattern))
		if len(files) != 1 {
			t.Fatalf("%s: %q", pattern, files)
		}
		if text, err := os.ReadFile(files[0]); !strings.Contains(string(text), want) {
			t.Errorf("%s lacks %q (%v):\n%s", pattern, want, err, text)
		}
	}
	l.nines("compare", "results/run")
}
