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
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var relays sync.WaitGroup
	t.Cleanup(func() {
		cancel()
		_ = l.Close()
		relays.Wait()
	})
	relay := func(to, from net.Conn) {
		defer to.Close()
		defer context.AfterFunc(ctx, func() { _ = from.Close() })()
		_, _ = io.Copy(to, from)
	}
	relays.Go(func() {
		for i := 0; ; i++ {
			client, err := l.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("tcp", targets[i%len(targets)])
			if err != nil {
				_ = client.Close()
				continue
			}
			relays.Go(func() { relay(server, client) })
			relays.Go(func() { relay(client, server) })
		}
	})
	return l.Addr().String()
}
