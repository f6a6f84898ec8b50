//go:build unix

package cmd

import (
	"strings"
	"testing"

	"nines/cmd/internal/exit"
)

// TestSecretsOfAnOverriddenSet: the recorded command line has values that the scenario lacks.
func TestSecretsOfAnOverriddenSet(t *testing.T) {
	t.Parallel()
	l := newSecretsLab(t)
	file := l.write("short.yaml", "{systems: [single], time: virtual, duration: 1s, warmup: 0s}")
	if printed, code := l.nines("run", file, "--json", "--set", "application.env.ANY=zQ"+canary+"X7", "--set", "application="); code != exit.OK {
		t.Fatalf("exit code %d: %s", code, printed)
	}
}

// TestSecretOfAMisplacedOverride: without --set, nothing tells that the value is one of an application.
func TestSecretOfAMisplacedOverride(t *testing.T) {
	t.Parallel()
	l := newSecretsLab(t)
	for _, before := range []string{
		"", "run", "run steady --dry-run", "run steady --set nodes=3", "saturate steady", "scorecard", "check", "init", "watch", "compare a",
		"k8s job -n db --image nines -- run steady",
	} {
		printed, code := l.nines(append(strings.Fields(before), "application.env.A=hunter")...)
		if code != exit.Usage || strings.Contains(printed, "hunter") || !strings.Contains(printed, "application.env.A=…") {
			t.Errorf("nines %s: exit code %d: %s", before, code, printed)
		}
	}
}
