package server_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/bench"
	"nines/chaos"
	"nines/testbed/support/golden"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// shell is a server implemented as a shell script. It counts as up while it keeps touching its file.
type shell struct{ script string }

func (s shell) Processes(int, []host.Place, *host.World) []host.Process {
	return []host.Process{{Argv: []string{"sh", "-c", s.script}, Files: map[string]string{"greeting": "good morning"}}}
}

func (shell) Dial(context.Context, host.Place, string, uint64) (bench.Client, error) {
	return nil, bench.ErrRejected
}

func (shell) Status(_ context.Context, at host.Place) (bench.Status, error) {
	beat := filepath.Join(at.Dir, "beat")
	if err := os.Remove(beat); err != nil {
		return bench.Status{}, err
	}
	return bench.Status{Up: true, Leader: "n1", Term: 1}, nil
}

func (shell) Close() error { return nil }

const beating = `cat greeting; while :; do : > beat; sleep 0.01; done`

// eventLog records the events of a cluster.
type eventLog struct {
	mu   sync.Mutex
	list []bench.Event
	site host.Site // the cluster's site
}

// dir returns the directory of a node.
func (t *eventLog) dir(node string) string {
	for _, p := range t.site.Places() {
		if p.Name == node {
			return p.Dir
		}
	}
	return ""
}

func (t *eventLog) add(_ time.Time, e bench.Event) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.list = append(t.list, e)
}

func (t *eventLog) has(node string, kind bench.EventKind, detail string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, e := range t.list {
		if e.Node == node && e.Kind == kind && strings.Contains(e.Detail, detail) {
			return true
		}
	}
	return false
}

var errPlain = errors.New("disk faults are not enabled")

func begin(t *testing.T, script string) (bench.Cluster, *eventLog, error) {
	t.Helper()
	nodes := []string{"n1", "n2"}
	events := &eventLog{site: nodetest.New(t, nodes...)}
	c, err := server.Start(shell{script})(host.World{Nodes: nodes, Site: events.site, Events: events.add, Plain: errPlain})
	return c, events, err
}

// eventually waits until the condition is true.
func eventually(t *testing.T, what string, is func() bool) {
	t.Helper()
	for deadline := time.Now().Add(livetest.Timeout); !is(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("waited %v for this condition: %s", livetest.Timeout, what)
		}
	}
}

// A node counts as down immediately after it is killed or paused, whatever its last status was, and as
// up after it recovers.
func TestSignals(t *testing.T) {
	started, events, err := begin(t, beating)
	if err != nil {
		t.Fatal(err)
	}
	c := started.(*server.Cluster)
	defer func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}()
	if got := chaos.CapsOf(c); got != server.Caps&^server.OfDisks {
		t.Errorf("supported faults: %v, want %v", got, server.Caps&^server.OfDisks)
	}
	if got, other := c.Excuse(chaos.CanKill), c.Excuse(chaos.CanPoint); got != errPlain || other != nil {
		t.Errorf("it cannot lose power as %v, nor be stopped at a point as %v", got, other)
	}
	up := func() bool { return c.Status("n1").Up }
	for how, f := range map[string]struct {
		end  func() error
		back func() error
	}{
		"crash": {func() error { return c.Crash("n1") }, func() error { return c.Restart(t.Context(), "n1") }},
		"stop":  {func() error { return c.Stop(t.Context(), "n1") }, func() error { return c.Restart(t.Context(), "n1") }},
		"pause": {func() error { return c.Pause("n1") }, func() error { return c.Resume("n1") }},
	} {
		if err := f.end(); err != nil {
			t.Fatalf("%s: %v", how, err)
		}
		if up() {
			t.Errorf("up after a %s", how)
		}
		if err := f.back(); err != nil {
			t.Fatalf("after a %s: %v", how, err)
		}
		eventually(t, "up after a "+how, up)
	}
	eventually(t, "the events say that n1 leads and n2 follows it", func() bool {
		return events.has("n1", bench.EventLeader, "") && events.has("n2", bench.EventFollows, "n1")
	})
	if !events.has("n1", bench.EventKilled, "crashed") {
		t.Error("got no event for the crash of n1, want one")
	}
	if events.has("n1", bench.EventFailed, "") {
		t.Error("got an event for an unexpected exit of n1, want none for injected faults")
	}
}

// After a timeout, Restart can be called again and keeps waiting instead of reporting that the node is
// running.
func TestSlowStart(t *testing.T) {
	c, events, err := begin(t, "while [ -e hold ]; do sleep 0.01; done; "+beating)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	n := c.(*server.Cluster)
	hold := filepath.Join(events.dir("n1"), "hold")
	if err := errors.Join(n.Crash("n1"), os.WriteFile(hold, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	_ = os.Remove(filepath.Join(events.dir("n1"), "beat")) // remove the last heartbeat file, unless a poll has just consumed it
	soon, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if err := n.Restart(soon, "n1"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("Restart before the node responds: %v", err)
	}
	if err := os.Remove(hold); err != nil {
		t.Fatal(err)
	}
	if err := n.Restart(t.Context(), "n1"); err != nil || !n.Status("n1").Up {
		t.Errorf("Restart once the node responds: got %v and %+v, want no error and a node that is up", err, n.Status("n1"))
	}
	if err := n.Restart(t.Context(), "n1"); err == nil {
		t.Error("a node that runs was started")
	}
}

// If a node fails to start, the error names it and has its last output.
func TestDoesNotStart(t *testing.T) {
	_, _, err := begin(t, "echo the port is taken >&2; exit 3")
	if err == nil || !strings.Contains(err.Error(), "n1") || !strings.Contains(err.Error(), "the port is taken") {
		t.Errorf("%v", err)
	}
	golden.Open(t).Error(t, "exit 3", err)
	if errors.Is(err, context.DeadlineExceeded) {
		t.Error("it waited for a node that had ended")
	}
}

// An unexpected exit is reported as an event with the node's last output.
func TestDiesByItself(t *testing.T) {
	c, events, err := begin(t, "until [ -e quit ]; do : > beat; sleep 0.01; done; echo out of luck; exit 1")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(events.dir("n2"), "quit"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	eventually(t, "an event reports the exit of n2", func() bool { return events.has("n2", bench.EventFailed, "out of luck") })
	if err := c.Close(); err != nil {
		t.Error(err)
	}
}

// stuck is a server whose client ignores its context once hang is set, until release is closed.
type stuck struct {
	*fakeHosted
	hang    *atomic.Bool
	release chan struct{}
}

func (stuck) Processes(int, []host.Place, *host.World) []host.Process {
	return []host.Process{{Argv: []string{"sleep", "600"}}}
}

func (s stuck) Status(ctx context.Context, at host.Place) (bench.Status, error) {
	if s.hang.CompareAndSwap(true, false) {
		<-s.release
	}
	return s.fakeHosted.Status(ctx, at)
}

// Close returns even if a client hangs, and the error names the node.
func TestHangingClient(t *testing.T) {
	t.Parallel()
	s := stuck{newFakeHosted(), new(atomic.Bool), make(chan struct{})}
	defer close(s.release)
	c, err := server.Start(s)(host.World{Nodes: []string{"n1"}, Site: nodetest.New(t, "n1")})
	if err != nil {
		t.Fatal(err)
	}
	s.hang.Store(true)
	eventually(t, "the client hangs and the node counts as down", func() bool { return !s.hang.Load() && !c.(*server.Cluster).Status("n1").Up })
	golden.Open(t).Error(t, "Close", c.Close())
}
