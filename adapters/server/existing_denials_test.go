package server_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/existing/refusal"
	"nines/adapters/host"
	"nines/adapters/server"
	"nines/bench"
)

// A denyingServer denies status requests to n2 until a privilege is granted.
type denyingServer struct {
	*fakeHosted
	granted atomic.Bool
	denials atomic.Int64
}

func (s *denyingServer) Status(_ context.Context, at host.Place) (bench.Status, error) {
	if at.Name != "n2" || s.granted.Load() {
		return bench.Status{Up: true, Leader: "n1"}, nil
	}
	s.denials.Add(1)
	return bench.Status{}, errors.New("etcdserver: permission denied")
}

func TestDeniedStatusIsNoOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &denyingServer{fakeHosted: newFakeHosted()}
		onEvent := func(_ time.Time, e bench.Event) {
			if e.Kind == bench.EventFailed {
				t.Errorf("%s failed: %s", e.Node, e.Detail)
			}
		}
		c, err := server.Join(s, 100*time.Millisecond)(host.World{Nodes: []string{"n1", "n2"}, Site: s, Keys: "nines/x/", Events: onEvent})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		status := c.(bench.Inspector).Status
		time.Sleep(time.Minute)
		if err := refusal.DeniedStatus(c); err == nil || !strings.HasPrefix(err.Error(), "n2 denies") || !status("n2").Up {
			t.Errorf("denial %v, status %+v", err, status("n2"))
		}
		if n := s.denials.Load(); n > 6 {
			t.Errorf("%d denied requests in a minute", n)
		}
		s.granted.Store(true)
		time.Sleep(time.Minute)
		if err := refusal.DeniedStatus(c); err != nil || status("n2").Leader != "n1" {
			t.Errorf("with the privilege: denial %v, status %+v", err, status("n2"))
		}
	})
}
