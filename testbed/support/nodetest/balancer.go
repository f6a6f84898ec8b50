package nodetest

import (
	"context"
	"io"
	"net"
	"sync"
	"testing"
)

// Balancer returns a loopback address that relays each new connection to the next of the targets, until the test ends.
func Balancer(t testing.TB, targets ...string) string {
	t.Helper()
	relay := func(to, from net.Conn) {
		defer to.Close()
		_, _ = io.Copy(to, from)
	}
	accepted := 0
	return Accept(t, "127.0.0.1:0", func(ctx context.Context, client net.Conn, relays *sync.WaitGroup) {
		server, err := net.Dial("tcp", targets[accepted%len(targets)])
		accepted++
		if err != nil {
			_ = client.Close()
			return
		}
		context.AfterFunc(ctx, func() { _ = server.Close() })
		relays.Go(func() { relay(server, client) })
		relays.Go(func() { relay(client, server) })
	})
}
