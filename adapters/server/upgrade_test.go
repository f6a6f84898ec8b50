package server_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/bench"
	"nines/testbed/support/nodetest"
)

// released is a server whose processes note the release with which they start.
type released struct {
	shell
	name, monitor string
}

func (r released) Processes(int, []host.Place, *host.World) []host.Process {
	return []host.Process{
		{Argv: []string{"true"}, Once: true, Init: true, Files: map[string]string{"conf": r.name + " ", "state": "first"}},
		{Argv: []string{"sh", "-c", "printf '" + r.monitor + " ' >> monitors; exec sleep 1000"}, Stays: true},
		{Argv: []string{"sh", "-c", "cat conf >> starts; " + r.script}},
	}
}

func startUpgradable(t *testing.T, to released) (*server.Cluster, *eventLog) {
	t.Helper()
	events := &eventLog{site: nodetest.New(t, "n1")}
	names := map[bool]string{false: "old", true: "new"}
	u := server.Upgrade{To: to, Name: func(upgraded bool) string { return names[upgraded] }}
	start := u.Start(released{shell{"while :; do : > beat; sleep 0.01; done"}, "old", "a"})
	c, err := start(host.World{Nodes: []string{"n1"}, Site: events.site, Events: events.add, Plain: errPlain})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	return c.(*server.Cluster), events
}

func (l *eventLog) awaitFile(t *testing.T, name, want string) {
	t.Helper()
	eventually(t, name+" contains "+want, func() bool {
		text, _ := os.ReadFile(filepath.Join(l.dir("n1"), name))
		return string(text) == want
	})
}

// The first graceful stop upgrades a node. Only the files and the staying processes that differ are replaced.
func TestUpgradeAndRollback(t *testing.T) {
	t.Parallel()
	c, events := startUpgradable(t, released{shell{"while :; do : > beat; sleep 0.01; done"}, "new", "b"})
	events.awaitFile(t, "monitors", "a ")
	succeed(t, os.WriteFile(filepath.Join(events.dir("n1"), "state"), []byte("rewritten"), 0o600))
	for range 2 {
		succeed(t, c.Stop(t.Context(), "n1"))
		succeed(t, c.Restart(t.Context(), "n1"))
	}
	events.awaitFile(t, "monitors", "a b ")
	succeed(t, c.Stop(t.Context(), "n1"))
	c.SelectRelease("n1", false)
	succeed(t, c.Restart(t.Context(), "n1"))
	events.awaitFile(t, "starts", "old new new old ")
	events.awaitFile(t, "monitors", "a b a ")
	events.awaitFile(t, "state", "rewritten")

	events.mu.Lock()
	defer events.mu.Unlock()
	var versions []string
	for _, e := range events.list {
		if e.Kind == bench.EventVersion {
			versions = append(versions, e.Detail)
		}
	}
	if want := []string{"old", "new", "old"}; !slices.Equal(versions, want) {
		t.Errorf("versions %q, want %q", versions, want)
	}
}

// installedOnly is a site that refuses the commands that it would have to copy.
type installedOnly struct{ host.Site }

func (s installedOnly) Start(node string, p host.Process, out io.Writer) (host.Running, error) {
	if !p.Installed {
		return nil, errors.New(p.Argv[0] + " is not marked as installed")
	}
	return s.Site.(host.Shell).Start(node, p, out)
}

// An SSH host would look an unmarked binary up by its name, and from then on run that one instead of the upgrade.
func TestVersionOfInstalledUpgrade(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "server")
	succeed(t, os.WriteFile(path, []byte("echo 2.0.0"), 0o600))
	site := nodetest.New(t, "n1")
	defer site.Close()
	p := server.Program{Name: "sh", Ask: path}
	if version, err := p.On(installedOnly{site}); err != nil || version != "v2.0.0" {
		t.Errorf("version %q, %v", version, err)
	}
}

func TestRollbackAfterPanic(t *testing.T) {
	t.Parallel()
	const panics = `printf 'reading the log\npanic: unknown entry\n\ngoroutine 1 [running]:\n'
		for i in 1 2 3; do printf 'main.(*log).read(0x1)\n\t/src/log.go:7 +0x1d\n'; done; exit 2`
	c, events := startUpgradable(t, released{shell{panics}, "new", "a"})
	succeed(t, c.Stop(t.Context(), "n1"))
	succeed(t, c.Launch("n1"))
	eventually(t, "the node exits", func() bool { return c.Exited("n1") != nil })
	_, output, _ := strings.Cut(c.Exited("n1").Error(), "last output:")
	if !strings.Contains(output, "reading the log\n    panic: unknown entry") || strings.Contains(output, "log.go") {
		t.Errorf("output %q, want the panic and the line before it, without the stack trace", output)
	}
	succeed(t, c.Stop(t.Context(), "n1"))
	c.SelectRelease("n1", false)
	succeed(t, c.Restart(t.Context(), "n1"))
	events.awaitFile(t, "starts", "old new old ")
}
