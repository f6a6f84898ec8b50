package command_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/internal/command"
)

func TestProbeLeavesNothingBehind(t *testing.T) {
	user := t.TempDir()
	t.Chdir(user)
	t.Setenv("HOME", user)
	t.Setenv("TMPDIR", user)
	const script = `set -e
		touch "$HOME/.cookie" "$TMPDIR/lock" "$ERL_CRASH_DUMP" server.log
		mkfifo started
		setsid sh -c 'echo $$ >started; exec sleep 600' >/dev/null 2>&1 &
		cat started`
	out, err := command.Probe(t.Context(), []string{"sh", "-c", script})
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if env, _ := os.ReadFile(filepath.Join("/proc", strings.TrimSpace(string(out)), "environ")); len(env) > 0 {
		t.Errorf("the daemon %s is still running", out)
	}
	if left, err := os.ReadDir(user); len(left) > 0 || err != nil {
		t.Errorf("left %v, %v", left, err)
	}
}
