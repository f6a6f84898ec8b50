//go:build unix

package doctor

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/bench/run/registry"
)

// Each server is asked only for its version. The start script of RabbitMQ has no such flag, and would boot.
func TestNoServerIsStarted(t *testing.T) {
	calls := filepath.Join(t.TempDir(), "calls")
	script := `echo "${0##*/} $*" >>` + calls + `; : >"$HOME/.cookie"; : >crash.dump; echo 4.2.5`
	scripts := map[string]string{"rabbitmqctl": script, "mariadb-install-db": script, "mkdir": script, "true": script}
	for _, s := range registry.Servers() {
		scripts[s.Program.Name] = script
	}
	isolate(t, scripts)
	t.Chdir(os.Getenv("HOME"))
	t.Setenv("TMPDIR", os.Getenv("HOME"))
	for _, s := range registry.Servers() {
		if c := server(t.Context(), &s); s.FileText() != nil {
			wantStatus(t, c, OK, "v4.2.5", "")
		}
	}
	text, err := os.ReadFile(calls)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		"etcd --version", "mariadbd --version", "mongod --version", "mysqld --version", "nats-server --version", "patroni --version",
		"postgres --version", "rabbitmqctl version", "redis-server --version", "valkey-server --version", "zkServer.sh version",
	}
	got := slices.Compact(strings.Split(strings.TrimSpace(string(text)), "\n")) // some systems share a binary
	if !slices.Equal(got, want) {
		t.Errorf("ran %q, want %q", got, want)
	}
	if left, err := os.ReadDir("."); len(left) > 0 || err != nil {
		t.Errorf("left %v, %v", left, err)
	}
}
