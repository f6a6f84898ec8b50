package server_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/bench"
	"nines/internal/sleep"
)

// A trial finds this method through an interface, so the compiler would not notice its absence.
var _ interface{ StatusTime(string) time.Time } = (*server.Cluster)(nil)

// The time of a status is the time of the poll, not of the call.
func TestStatusTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newFakeHosted()
		c, _ := hosted(t, k, k)
		synctest.Wait()
		polled := c.StatusTime("n1")
		time.Sleep(time.Millisecond)
		if got := c.StatusTime("n1"); !got.Equal(polled) {
			t.Errorf("the time changed from %v to %v between two polls", polled, got)
		}
		now := time.Now()
		time.Sleep(server.Age)
		if got := c.StatusTime("n1"); !got.After(now) {
			t.Errorf("the time is %v after further polls, want one after %v", got, now)
		}
		if got := c.StatusTime("n9"); !got.IsZero() {
			t.Errorf("an unknown node has the time %v", got)
		}
	})
}

// A slowChecker takes longer than [server.Age] to report a status, and says so.
type slowChecker struct {
	*fakeHosted
	polls *atomic.Int64
}

func (slowChecker) StatusTiming() (interval, timeout time.Duration) {
	return 2 * time.Second, time.Second
}

func (s slowChecker) Status(ctx context.Context, at host.Place) (bench.Status, error) {
	s.polls.Add(1)
	if !sleep.For(ctx, 700*time.Millisecond) {
		return bench.Status{}, ctx.Err()
	}
	return s.fakeHosted.Status(ctx, at)
}

func TestServerSetsItsStatusTiming(t *testing.T) {
	type start = func(host.World) (bench.Cluster, error)
	for name, c := range map[string]struct {
		start func(server.Server) start
		polls int64 // of two nodes in 20 s
	}{
		"started":             {server.Host, 20},
		"existing":            {func(s server.Server) start { return server.Join(s, 100*time.Millisecond) }, 20},
		"with a limited rate": {func(s server.Server) start { return server.Join(s, 10*time.Second) }, 4},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := slowChecker{newFakeHosted(), new(atomic.Int64)}
			cluster, err := c.start(s)(host.World{Nodes: []string{"n1", "n2"}, Site: s, Keys: "nines/x/"})
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			defer cluster.Close()
			time.Sleep(time.Second)
			s.polls.Store(0)
			for range 200 {
				if got := cluster.(bench.Inspector).Status("n2"); got.Leader != "n1" {
					t.Fatalf("%s: status %+v, want the leader n1", name, got)
				}
				time.Sleep(100 * time.Millisecond)
			}
			if got := s.polls.Load(); got != c.polls {
				t.Errorf("%s: %d polls, want %d", name, got, c.polls)
			}
		})
	}
}

func TestHurriedPollsReportFailureAndReturn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newFakeHosted()
		events := new(eventLog)
		c, err := server.Join(k, time.Minute)(host.World{Nodes: []string{"n1", "n2"}, Site: k, Keys: "nines/x/", Events: events.add})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		time.Sleep(time.Second)
		_ = k.Pause("n1")
		time.Sleep(2 * time.Minute)
		_ = k.Resume("n1")
		c.(*server.Running).Hurry()
		synctest.Wait()
		if !events.has("n1", bench.EventFailed, "") || !events.has("n1", bench.EventRestarted, "") || events.has("n2", bench.EventFailed, "") {
			t.Errorf("events: %+v", events.list)
		}
	})
}

// A sidecarless server has a position, but fails the rest of its poll once its sidecar is lost.
type sidecarless struct {
	*fakeHosted
	lost *atomic.Bool
}

func (s sidecarless) Status(ctx context.Context, at host.Place) (bench.Status, error) {
	if !s.lost.Load() {
		return s.fakeHosted.Status(ctx, at)
	}
	return bench.Status{Leader: "n1", Applied: 7, Committed: 8}, errors.New("the sidecar does not respond")
}

func TestFailedPollKeepsItsPosition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newFakeHosted()
		var failing atomic.Bool
		c, err := server.Host(sidecarless{k, &failing})(host.World{Nodes: []string{"n1", "n2"}, Site: k, Events: new(eventLog).add})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		failing.Store(true)
		time.Sleep(2 * server.Age)
		if got := c.(bench.Inspector).Status("n1"); got != (bench.Status{Applied: 7, Committed: 8}) {
			t.Errorf("got %+v, want only the position", got)
		}
	})
}
