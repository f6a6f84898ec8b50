package etcd_test

import (
	"context"
	"errors"
	"net"
	"syscall"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"

	"nines/adapters/existing/reconnect"
	"nines/adapters/server/etcd"
	"nines/bench"
)

// A brokenConn fails after a number of writes.
type brokenConn struct {
	net.Conn
	writes int
}

func (c *brokenConn) Write(b []byte) (int, error) {
	if c.writes == 0 {
		return 0, syscall.EPIPE
	}
	c.writes--
	return len(b), nil
}

// Without the mark, the client's pause before it reconnects would be missing from the error bound of an outage.
func TestRequestWithoutConnectionIsMarked(t *testing.T) {
	listener := bufconn.Listen(1 << 16)
	unavailable := grpc.NewServer(grpc.UnknownServiceHandler(func(any, grpc.ServerStream) error {
		return status.Error(codes.Unavailable, "connection error in a proxy")
	}))
	go unavailable.Serve(listener)
	defer unavailable.Stop()

	breakAfter := func(writes int) func() (net.Conn, error) {
		return func() (net.Conn, error) {
			conn, err := listener.Dial()
			return &brokenConn{conn, writes}, err
		}
	}
	for name, c := range map[string]struct {
		dial func() (net.Conn, error)
		want bool
	}{
		"refused":               {func() (net.Conn, error) { return nil, syscall.ECONNREFUSED }, true},
		"reset before preface":  {breakAfter(0), true},
		"reset before settings": {breakAfter(1), true},
		"the server responds":   {listener.Dial, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := etcd.New(etcd.Config{})
			defer s.Close()
			s.Dialer = func(context.Context, string) (net.Conn, error) { return c.dial() }
			client, err := s.Dial(t.Context(), places(t).Places()[0], "test/", 1)
			if err != nil {
				t.Fatal(err)
			}
			_, err = client.Do(t.Context(), &bench.Op{Kind: bench.Read})
			if got := errors.Is(err, reconnect.ErrBackingOff); err == nil || got != c.want {
				t.Errorf("got the error %v with the mark %v, want an error with the mark %v", err, got, c.want)
			}
		})
	}
}
