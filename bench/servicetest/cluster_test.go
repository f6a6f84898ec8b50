package servicetest

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/host"
	"nines/bench"
)

// withCluster runs a test in virtual time, when the nodes have had time to start.
func withCluster(t *testing.T, s Service, nodes []string, test func(*testing.T, *cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c, err := startCluster(&s, host.World{
			Nodes: nodes, Idle: synctest.Wait, Events: func(time.Time, bench.Event) {},
			Log: func(string) *slog.Logger { return slog.New(slog.DiscardHandler) },
		})
		if err != nil {
			t.Fatal(err)
		}
		defer c.(*cluster).RemoveFiles()
		defer c.(*cluster).AwaitExit()
		defer c.Close()
		time.Sleep(100 * time.Millisecond)
		test(t, c.(*cluster))
	})
}

func TestOnlyAGracefulShutdownHasEffects(t *testing.T) {
	for graceful, want := range map[bool]string{false: "", true: "closing"} {
		var dialed atomic.Bool
		s := files(hooks{closing: func(f *Files) {
			_ = os.WriteFile(filepath.Join(f.node.Dir, "farewell"), []byte("closing"), 0o600)
			if _, err := f.node.Dial(context.Background(), "tcp", "n2:1234"); err == nil {
				dialed.Store(true)
			}
		}})
		withCluster(t, s, []string{"n1", "n2"}, func(t *testing.T, c *cluster) {
			session := c.newSession("n1")
			defer session.Close()
			_, err := session.send(t.Context(), request{key: "k", value: "v"})
			if err := errors.Join(err, c.end(t.Context(), "n1", graceful), c.Restart(t.Context(), "n1")); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
			for key, want := range map[string]string{"k": "v", "farewell": want} {
				if got, err := session.sendTo(t.Context(), "n1", request{key: key}); got != want || err != nil {
					t.Errorf("graceful %t: %s is %q, %v; want %q", graceful, key, got, err, want)
				}
			}
			if dialed.Load() != graceful {
				t.Errorf("graceful %t: Close reached the network: %t", graceful, dialed.Load())
			}
		})
	}
}

func TestPutIsSentAgainOnlyIfItHadNoEffect(t *testing.T) {
	var puts atomic.Int64
	s := files(hooks{put: func(f *Files) error {
		if puts.Add(1); f.node.Name == "n1" {
			return errors.New("the outcome is unknown")
		}
		return nil
	}})
	withCluster(t, s, []string{"n1", "n2"}, func(t *testing.T, c *cluster) {
		session := c.newSession("n1")
		defer session.Close()
		put := func() error {
			_, err := session.send(t.Context(), request{key: "k", value: "v"})
			return err
		}
		if err := put(); err == nil || errors.Is(err, ErrRejected) || puts.Swap(0) != 1 {
			t.Errorf("after an unknown outcome: %v", err)
		}
		if err := errors.Join(c.Crash("n1"), put()); err != nil || puts.Swap(0) != 1 {
			t.Errorf("after a refused connection: %v", err)
		}
		if err := errors.Join(c.Crash("n2"), put()); !errors.Is(err, ErrRejected) || puts.Load() != 0 {
			t.Errorf("with all nodes down: %v", err)
		}
	})
}

func TestRequestEndsWithItsContext(t *testing.T) {
	withCluster(t, files(hooks{}), []string{"n1"}, func(t *testing.T, c *cluster) {
		session := c.newSession("n1")
		defer session.Close()
		_, err := session.send(t.Context(), request{key: "k"})
		if _, silenced := c.Silence("n1"); err != nil || silenced != nil {
			t.Fatal(err, silenced)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		began := time.Now()
		if _, err := session.send(ctx, request{key: "k", value: "v"}); err == nil || errors.Is(err, ErrRejected) || time.Since(began) != time.Second {
			t.Errorf("%v after %v, want an unknown outcome after 1s", err, time.Since(began))
		}
	})
}

func TestFailedStartIsRepeated(t *testing.T) {
	s := files(hooks{})
	start, failures := s.Start, errors.New("not yet")
	var starts atomic.Int64
	s.Start = func(n Node) (io.Closer, error) {
		if starts.Add(1) == 1 {
			_, _ = n.Listen("tcp", ":1234") // the next process gets the port all the same
			return nil, failures
		}
		return start(n)
	}
	withCluster(t, s, []string{"n1"}, func(t *testing.T, c *cluster) {
		if err := c.whyDown("n1"); !errors.Is(err, failures) {
			t.Errorf("the node is down because of %v", err)
		}
		if err := c.Prepare(t.Context()); err != nil || starts.Load() != 2 {
			t.Errorf("%v after %d starts", err, starts.Load())
		}
	})
}

func TestReadyOnlyAsOneCluster(t *testing.T) {
	join := func(f *Files) {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.node.Dir = filepath.Join(f.node.Dir, "..", "n1")
	}
	for name, c := range map[string]struct {
		second func(*Files)
		ready  bool
	}{
		"never joins":     {func(*Files) {}, false},
		"joins late":      {func(f *Files) { time.AfterFunc(20*time.Second, func() { join(f) }) }, true},
		"serves no reads": {func(f *Files) { f.listener.Close() }, true},
	} {
		s := files(hooks{started: func(f *Files) {
			if f.node.Name == "n2" {
				c.second(f)
			}
		}})
		withCluster(t, s, []string{"n1", "n2"}, func(t *testing.T, nodes *cluster) {
			if err := nodes.Prepare(t.Context()); (err == nil) != c.ready || err != nil && !strings.Contains(err.Error(), "n2 is not ready") {
				t.Errorf("n2 %s: %v", name, err)
			}
		})
	}
}

func TestValues(t *testing.T) {
	for text, want := range map[string]uint64{
		"": bench.IdleValue, encodeValue(7, 8): 7, encodeValue(1<<40, 100): 1 << 40,
		"not found": bench.CorruptValue, encodeValue(7, 8)[1:]: bench.CorruptValue, encodeValue(0, 8): bench.CorruptValue,
	} {
		if got := decodeValue(text); got != want {
			t.Errorf("%q: %d, want %d", text, got, want)
		}
	}
}
