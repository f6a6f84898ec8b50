package zookeeper_test

import (
	"net"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/server/zookeeper"
)

// If a starting server accepts a connection but never responds, the client reconnects quickly.
func TestHandshakeTimeout(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	s := zookeeper.New(zookeeper.Config{Session: 10 * time.Second})
	defer s.Close()
	if _, err := s.Dial(t.Context(), host.Place{Name: "n1", Client: l.Addr().String()}, "test/", 1); err != nil {
		t.Fatal(err)
	}
	_ = l.(*net.TCPListener).SetDeadline(time.Now().Add(10 * time.Second))
	for i := range 2 {
		c, err := l.Accept()
		if err != nil {
			t.Fatalf("connection %d: %v", i+1, err)
		}
		defer c.Close()
	}
}
