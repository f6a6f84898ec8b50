package nats_test

import (
	"bufio"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server/nats"
)

// serveWithoutMetadataLeader acts as a NATS server whose streams work, while the account's information is unavailable
// once electing is set.
func serveWithoutMetadataLeader(conn net.Conn, electing *atomic.Bool) {
	defer conn.Close()
	fmt.Fprint(conn, `INFO {"version":"2.10.0","headers":true,"max_payload":1048576}`+"\r\n")
	var subscription string
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		switch f := strings.Fields(lines.Text() + " ."); f[0] {
		case "PING":
			fmt.Fprint(conn, "PONG\r\n")
		case "SUB":
			subscription = f[2]
		case "PUB", "HPUB":
			reply := `{"name":"nines","stream":"nines_test","config":{"name":"nines_test"}}`
			if f[1] == "$JS.API.INFO" && electing.Load() {
				reply = `{"error":{"code":503,"err_code":10008,"description":"JetStream system temporarily unavailable"}}`
			}
			fmt.Fprintf(conn, "MSG %s %s %d\r\n%s\r\n", f[2], subscription, len(reply), reply)
		}
	}
}

// A publisher that connects during the election of the metadata leader is served, so new connections are not down.
func TestNewConnectionNeedsNoMetadataLeader(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var electing atomic.Bool
	var serving sync.WaitGroup
	defer serving.Wait()
	defer listener.Close()
	serving.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			serving.Go(func() { serveWithoutMetadataLeader(conn, &electing) })
		}
	})
	site, err := endpoints.Parse(listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	at, s := site.Places()[0], nats.NewThere(nats.Config{}, nats.Access{}, 1)
	defer s.Close()
	if err := s.Attach(&host.World{Messages: true}); err != nil {
		t.Fatal(err)
	}
	if err := s.Prepare(t.Context(), at, "nines/test/"); err != nil {
		t.Fatal(err)
	}
	electing.Store(true)
	conn, err := s.NewConn(t.Context(), at, "nines/test/")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := conn.Probe(t.Context()); err != nil {
		t.Error(err)
	}
}
