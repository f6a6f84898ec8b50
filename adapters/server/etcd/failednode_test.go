package etcd_test

import (
	"context"
	"net"
	"testing"
	"time"

	"google.golang.org/grpc"

	"nines/adapters/host"
	"nines/adapters/server/etcd"
	"nines/adapters/server/route"
	"nines/bench"
	"nines/workloads/election"
)

// The library chooses the node. Only n2 accepts connections, and it fails every request.
func TestFailureIsRecordedAtTheNodeThatGotIt(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	failing := grpc.NewServer() // it has no services
	go failing.Serve(l)
	defer failing.Stop()
	const unreachable = "127.0.0.1:1"
	all := []host.Place{{Name: "n1", Client: unreachable}, {Name: "n2", Client: l.Addr().String()}}
	s := etcd.New(etcd.Config{Route: route.Hosts})
	s.Dialer = func(ctx context.Context, address string) (net.Conn, error) {
		if address == unreachable {
			return nil, net.ErrClosed
		}
		return new(net.Dialer).DialContext(ctx, "tcp", address)
	}
	defer s.Close()
	write := &bench.Op{Kind: bench.Write, Key: 1, Arg: 1, Size: 16}

	dial := func(_ time.Duration, connect func(context.Context) (net.Conn, error)) (net.Conn, error) {
		return connect(t.Context())
	}
	candidate, err := s.NewCandidate(all, "test/", election.Settings{Lease: time.Minute, Dial: dial})
	if err != nil {
		t.Fatal(err)
	}
	defer candidate.Close()
	if w, err := candidate.Write(t.Context(), write); err == nil || w.Node != "n2" {
		t.Errorf("a guarded write: %v at %q, want an error at n2", err, w.Node)
	}

	app, err := s.Open(t.Context(), all, &host.World{Nodes: []string{"n1", "n2"}, Keys: "test/"})
	if err != nil {
		t.Fatal(err)
	}
	session, err := app.Dial(t.Context(), "n1", 1)
	if err != nil {
		t.Fatal(err)
	}
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	for _, c := range []struct {
		ctx  context.Context
		node int
	}{{t.Context(), 1}, {canceled, -1}} {
		_, err := session.Do(c.ctx, write)
		if got := session.(bench.Router).Route().Node; err == nil || got != c.node {
			t.Errorf("a write on the route: %v at node %d, want an error at node %d", err, got, c.node)
		}
	}
}
