package nats_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/nats"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/nodetest"
)

// A restarted node that has loaded its stream but not found its peers is not the leader.
func TestLeaderAfterRestart(t *testing.T) {
	cluster := ""
	monitor := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"account_details": [{"stream_detail": [{"name": "KV_nines", %s "state": {"last_seq": 5}}]}]}`, cluster)
	}))
	defer monitor.Close()
	s := nats.New(nats.Config{})
	defer s.Close()
	for _, c := range []struct{ cluster, leader string }{
		{`"cluster": {"name": "nines", "leader": "n1", "replicas": [{"name": "n2"}, {"name": "n3"}]},`, "n1"},
		{``, ""},
		{`"cluster": {"name": "nines", "leader": "n1"},`, ""},
		{`"cluster": {"name": "nines", "replicas": [{"name": "n1"}, {"name": "n2"}, {"name": "n3"}]},`, ""},
	} {
		cluster = c.cluster
		got, err := s.Status(t.Context(), host.Place{Name: "n1", Client: strings.TrimPrefix(monitor.URL, "http://")})
		if err != nil || !got.Up || got.Leader != c.leader || got.Applied != 5 {
			t.Errorf("%s: %+v, %v; want the leader %q", c.cluster, got, err, c.leader)
		}
	}
}

// startSingle starts a NATS cluster of one node.
func startSingle(t *testing.T) *server.Cluster {
	t.Helper()
	path := testenv.Program(t, "nats-server")
	c, err := server.Start(nats.New(nats.Config{Binary: path}))(host.World{Nodes: []string{"n1"}, Site: nodetest.New(t, "n1")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	return c.(*server.Cluster)
}

// A single node is its own leader. A request to it waits until its context is done, beyond
// the library's default of five seconds.
func TestNoLibraryTimeout(t *testing.T) {
	t.Parallel()
	c := startSingle(t)
	nodetest.Leader(t, c, c.Nodes(), "")
	if err := c.Pause("n1"); err != nil {
		t.Fatal(err)
	}
	resume := time.AfterFunc(5500*time.Millisecond, func() { _ = c.Resume("n1") })
	defer resume.Stop()
	s, err := c.Dial(t.Context(), "n1", 1)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Do(t.Context(), &bench.Op{Kind: bench.Write, Key: 1, Arg: 1, Size: 8}); err != nil {
		t.Errorf("a write while the server was paused: %v", err)
	}
}
