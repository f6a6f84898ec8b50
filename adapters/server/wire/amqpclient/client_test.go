//go:build unix

package amqpclient_test

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/amqpclient"
	"nines/bench"
	"nines/testbed/support/livetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func open(t *testing.T, address string) (*amqpclient.Client, bench.Client) {
	t.Helper()
	c, err := amqpclient.New(wire.Config{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	s, _ := c.Dial(t.Context(), host.Place{Name: "n1", Client: address}, "", 1)
	return c, s
}

func TestSilentServer(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, s := open(t, l.Addr().String())
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := s.Do(ctx, &bench.Op{Kind: bench.Write, Arg: 7}); !errors.Is(err, bench.ErrRejected) {
		t.Errorf("a message that was never sent: %v", err)
	}
}

// RabbitMQ confirms a message that reaches no queue.
func testMissingQueue(t *testing.T, address string) {
	_, s := open(t, address)
	publish := func(id uint64) error {
		_, err := s.Do(t.Context(), &bench.Op{Kind: bench.Write, Arg: id})
		return err
	}
	livetest.Await(t, "a publish", func() error { return publish(7) })
	other, _ := open(t, address)
	node := host.Place{Name: "n1", Client: address}
	if err := other.Prepare(t.Context(), node, ""); err != nil {
		t.Fatal(err)
	}
	if _, err := other.Clean(t.Context(), node, ""); err != nil {
		t.Fatal(err)
	}
	if err := publish(8); !errors.Is(err, bench.ErrRejected) || !strings.Contains(err.Error(), "has no queue") {
		t.Errorf("got %v, want a rejection", err)
	}
}
