//go:build unix

package redis

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// A new configuration replaces the old one, but not what the processes have recorded about the master.
func TestConfigure(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	run := func(written, want map[string]string) {
		t.Helper()
		for name, text := range written {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		cmd := exec.Command("sh", "-c", configure)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		for name, text := range want {
			if got, _ := os.ReadFile(filepath.Join(dir, name)); string(got) != text {
				t.Errorf("%s is %q, want %q", name, got, text)
			}
		}
	}
	run(map[string]string{"redis.first": "hz 10\nreplicaof a 1\n", "sentinel.first": "sentinel monitor m a 1 2\n"},
		map[string]string{"redis.conf": "hz 10\nreplicaof a 1\n"})
	rewritten := map[string]string{
		"redis.conf":    "hz 10\n",
		"sentinel.conf": "sentinel monitor m b 1 2\nsentinel current-epoch 4\nsentinel known-replica m a 1\n",
	}
	run(rewritten, rewritten)
	run(map[string]string{"redis.first": "hz 20\nreplicaof a 1\n", "sentinel.first": "sentinel monitor m a 1 3\nsentinel known-replica m b 1\n"},
		map[string]string{
			"redis.conf":    "hz 20\n",
			"sentinel.conf": "sentinel monitor m b 1 3\nsentinel current-epoch 4\nsentinel known-replica m a 1\n",
		})
}
