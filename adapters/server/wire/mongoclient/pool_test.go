package mongoclient

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/server/wire"
	"nines/bench"
)

// The tests against a server are in package database.
func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// A write that waits for a silent server's handshake was never sent, and Close does not wait for that server.
func TestSilentServer(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	c, err := New(wire.Config{})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	s, err := c.Dial(ctx, host.Place{Name: "n1", Client: l.Addr().String()}, "test/", 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Do(ctx, &bench.Op{Kind: bench.Write, Arg: 1}); !errors.Is(err, bench.ErrRejected) {
		t.Errorf("write: %v, want a rejection", err)
	}
	began := time.Now()
	if err := c.Close(); err != nil || time.Since(began) > 5*time.Second {
		t.Errorf("Close took %v: %v", time.Since(began), err)
	}
}
