package nodetest

import (
	"context"
	"net"
	"sync"
	"testing"
)

// Accept listens on a TCP address until the test ends, and returns the address that it got. It calls accepted for one
// connection after another, which starts its work in the group. When the test ends, the connections are closed, ctx is
// canceled, and the test waits for the group.
func Accept(t testing.TB, address string, accepted func(ctx context.Context, c net.Conn, group *sync.WaitGroup)) string {
	t.Helper()
	l, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var group sync.WaitGroup
	group.Go(func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			context.AfterFunc(ctx, func() { _ = c.Close() })
			accepted(ctx, c, &group)
		}
	})
	t.Cleanup(func() {
		cancel()
		_ = l.Close()
		group.Wait()
	})
	return l.Addr().String()
}
